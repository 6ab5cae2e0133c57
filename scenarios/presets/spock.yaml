name: spock
preset:
  product: "pgEdge Spock 5"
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
    counters: >-
      Spock can add up their changes instead. To test that, set strategy.delta-columns.
  claim: >-
    the later commit wins a conflict on the primary key; a transaction that cannot be applied is
    logged and discarded, and replication continues
  source: >-
    pgEdge/spock v5.0.9, docs/models.md and src/spock_apply_heap.c
  date: 2026-12
  limits: >-
    DDL, Snowflake sequences, repeated lookups of a missing row, REPLICA IDENTITY FULL with delta
    columns, and frozen rows that have lost their timestamp
  vendor:
    topology: {roles: peers}
    zone:
      by: nodes
      says: >-
        The user places the nodes. No vendor figure was found for the loss of a zone.
      source: >-
        pgEdge/spock, README.md
    failover:
      by: unneeded
      says: >-
        Every node accepts writes. The application must connect to another node.
      source: >-
        pgEdge/spock, README.md
    lag:
      says: >-
        Replication is asynchronous by default. No vendor figure was found for the lag.
      source: >-
        pgEdge/spock, README.md
    throughput:
      scales: instance
      says: >-
        Every node applies every write, so one server limits the write rate. No vendor figure was found
        for throughput.
      source: >-
        pgEdge/spock, README.md
about: >-
  Spock keeps replicating after an apply error, but discards the whole transaction, so the nodes
  diverge. The later commit wins a conflict on the primary key. A conflict in another unique index
  is an error, and so is an update of a missing row.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy:
  kind: multi-writer
  ddl: unknown
  clock: wall
  tombstones: false
  update_missing: error
  delete_origin_differs: apply
  insert-match: primary-key
  on-error: skip-transaction
  no-primary-key: inserts-only
  deferrable-keys-on-apply: false
  replica-identity-full: false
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
      - {at: 1500ms, client: us-east-1/0, sql: "INSERT INTO users VALUES (3, 'cy@example.com', 0)"}
      - {at: 2s, client: eu-west-1/0, sql: "INSERT INTO users VALUES (4, 'cy@example.com', 0)"}
    expect: {converged: violated, no-stopped-links: holds}
