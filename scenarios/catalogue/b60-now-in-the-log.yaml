name: b60-now-in-the-log
bug:
  id: B60
  title: Statement replication evaluates now() on every node
  source: >-
    rqlite issue 536, 2018 (github.com/rqlite/rqlite/issues/536)
about: >-
  Regions with the same Raft log store different rows. The log carries the text of each statement,
  and each region evaluates now() and random() when it applies the entry. The fixed configuration
  determines both values before the statement is logged.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: raft, pin-functions: false}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE sessions (id INTEGER PRIMARY KEY, token INTEGER, created TEXT);
duration: 4s
script:
  - {at: 2s, client: us-east-1/0, sql: "INSERT INTO sessions VALUES (1, random(), now())"}
  - {at: 2s, client: eu-west-1/0, sql: "INSERT INTO sessions VALUES (2, random(), now())"}
expect: {converged: violated}
twin:
  strategy: {kind: raft}
  expect: {converged: holds, no-lost-writes: holds}
