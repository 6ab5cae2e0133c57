name: postgres-logical
preset:
  product: "PostgreSQL logical replication in both directions"
  pricing: {database: self-hosted}
  audit:
    database: postgres
    refuses: [search-path]
    warns:
      [no-key, narrow-sequence, counter, partitions, inheritance, materialized-view, foreign-table,
       temporary-table, large-object, rule, row-security, event-trigger, notify,
       unindexed-foreign-key, generated-column, volatile-default, enum, extension, tablespace]
    interleaving: >-
      in region K of N, for each sequence with the increment I:
      ALTER SEQUENCE name INCREMENT I * N RESTART last + I * K
  claim: >-
    transactions are applied in commit order; a change that violates a constraint stops replication,
    and other conflicts are only logged
  source: >-
    PostgreSQL 18 documentation, "Logical Replication", section "Conflicts", and the apply worker's
    source
  date: 2026-12
  measured: "PostgreSQL 18.6"
  limits: >-
    row filters or publish_via_partition_root. With three or more nodes, changes from two peers
    that arrive together race on real servers, and a run shows only one of the orders
  # Fitted to the CPU time of real servers (docs/validation.md). The number of cores is an assumption.
  machine: {cores: 8, read: 117us, write: 191us, apply: 67us, send: 115us, message: 20us}
  vendor:
    topology: {roles: peers}
    zone:
      by: nodes
      says: >-
        The user places the nodes. No vendor figure was found for the loss of a zone.
      source: >-
        PostgreSQL documentation, "Logical Replication"
    failover:
      by: unneeded
      says: >-
        With subscriptions in both directions, every node accepts writes. The application must connect to
        another node.
      source: >-
        PostgreSQL documentation, "Logical Replication"
    lag:
      says: >-
        Replication is asynchronous by default. No vendor figure was found for the lag.
      source: >-
        PostgreSQL documentation, "Logical Replication"
    throughput:
      scales: instance
      says: >-
        Every node applies every write, so one server limits the write rate. No vendor figure was found
        for throughput.
      source: >-
        PostgreSQL documentation, "Logical Replication"
about: >-
  Two PostgreSQL nodes that subscribe to each other converge only if they never write the same row.
  The arriving row replaces the local row, so concurrent updates swap. A unique violation stops the
  link.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy:
  kind: multi-writer
  clock: wall
  tombstones: false
  insert_exists: error
  update_origin_differs: apply
  update_missing: skip
  delete_origin_differs: apply
  insert-match: primary-key
  no-primary-key: refuse-updates
  deferrable-keys-on-apply: false
  send-unchanged-toast: false
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE users (id INTEGER PRIMARY KEY, email TEXT UNIQUE, credit INTEGER);
    CREATE TABLE posts (id TEXT PRIMARY KEY, author INTEGER);
  data: |
    INSERT INTO users VALUES (1, 'ada@example.com', 100), (2, 'bob@example.com', 100);
  transactions:
    - name: post
      params: {post: uuid, author: {from: users.id}}
      sql: INSERT INTO posts VALUES (:post, :author)
duration: 5s
variants:
  - name: within
    faults: [{at: 1s, for: 2s, isolate: any}]
    expect: {converged: holds, no-lost-writes: holds, availability: "== 100%"}
  - name: beyond
    faults: [{at: 1s, for: 2s, isolate: eu-west-1}]
    script:
      - {at: 1500ms, client: us-east-1/0, sql: "UPDATE users SET credit = credit - 10 WHERE id = 1"}
      - {at: 2s, client: eu-west-1/0, sql: "UPDATE users SET credit = credit - 20 WHERE id = 1"}
      - {at: 2200ms, client: us-east-1/0, sql: "INSERT INTO users VALUES (3, 'cy@example.com', 0)"}
      - {at: 2400ms, client: eu-west-1/0, sql: "INSERT INTO users VALUES (4, 'cy@example.com', 0)"}
    expect: {converged: violated, no-stopped-links: violated}
