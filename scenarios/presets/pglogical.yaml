name: pglogical
preset:
  product: "PostgreSQL with pglogical, last_update_wins"
  pricing: {database: self-hosted}
  audit:
    database: postgres
    warns:
      [no-key, narrow-sequence, counter, partitions, inheritance, materialized-view, foreign-table,
       temporary-table, large-object, rule, row-security, event-trigger, notify,
       unindexed-foreign-key, generated-column, volatile-default, enum, extension, tablespace]
    interleaving: >-
      in region K of N, for each sequence with the increment I:
      ALTER SEQUENCE name INCREMENT I * N RESTART last + I * K
  claim: >-
    a conflicting insert or update is resolved in favor of the later commit timestamp
  source: >-
    pglogical 2.4 source, pglogical_conflict.c and pglogical_apply_heap.c
  date: 2026-12
  measured: "pglogical 2.4.2, last_update_wins"
  limits: >-
    sequence synchronization or equal commit timestamps. With three or more nodes, changes from
    two peers that arrive together race on real servers, and a run shows only one of the orders
  # Fitted to the CPU time of real servers (docs/validation.md). The number of cores is an assumption.
  machine: {cores: 8, read: 117us, write: 191us, apply: 67us, send: 115us, message: 20us}
  vendor:
    topology: {roles: peers}
    zone:
      by: nodes
      says: >-
        The user places the nodes. No vendor figure was found for the loss of a zone.
      source: >-
        pglogical 2 documentation, README.md
    failover:
      by: unneeded
      says: >-
        With subscriptions in both directions, every node accepts writes. The vendor says that pglogical
        has only some of the features that multi-master replication needs.
      source: >-
        pglogical 2 documentation, README.md
    lag:
      says: >-
        Replication is asynchronous by default. No vendor figure was found for the lag.
      source: >-
        pglogical 2 documentation, README.md
    throughput:
      scales: instance
      says: >-
        Every node applies every write, so one server limits the write rate. No vendor figure was found
        for throughput.
      source: >-
        pglogical 2 documentation, README.md
about: >-
  pglogical with last_update_wins stays available during a partition, but discards concurrent
  updates to the same row. The later commit wins the whole row, and a delete always wins. The
  product's default rule is apply_remote, which this preset does not use.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy:
  kind: multi-writer
  clock: wall
  tombstones: false
  update_missing: skip
  delete_origin_differs: apply
  insert-match: unique
  no-primary-key: inserts-only
  replica-identity-full: false
  send-unchanged-toast: false
  replica-triggers: except-update-of
  truncate-referenced-tables: false
  replicate-ddl-command: true
  binary-values: true
  drop-needs-cascade: true
  new-tables: origin
  atomic-copy: true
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
    expect: {no-lost-updates: violated, converged: holds}
