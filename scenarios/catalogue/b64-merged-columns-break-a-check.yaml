name: b64-merged-columns-break-a-check
bug:
  id: B64
  title: Merged columns violate a CHECK and stop replication
  source: >-
    EDB Postgres Distributed 5 documentation, overview of column-level conflict resolution, 2024
    (enterprisedb.com/docs/pgd/5/consistency/column-level-conflicts/01_overview_clcd)
about: >-
  Replication stops in both directions although every transaction was valid. Two regions update
  different columns of one row, and each result satisfies CHECK (a > b). The merged row does not.
  The fixed configuration resolves the whole row, which discards one of the updates.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: multi-writer, granularity: column}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE limits (id INTEGER PRIMARY KEY, a INTEGER, b INTEGER, CHECK (a > b));
  data: |
    INSERT INTO limits VALUES (1, 1000, 1);
duration: 3s
script:
  - {at: 1s, client: us-east-1/0, sql: "UPDATE limits SET a = 100 WHERE id = 1"}
  - {at: 1s, client: eu-west-1/0, sql: "UPDATE limits SET b = 500 WHERE id = 1"}
expect: {no-stopped-links: violated, converged: violated}
twin:
  strategy: {kind: multi-writer, granularity: row}
  expect: {no-stopped-links: holds, converged: holds}
