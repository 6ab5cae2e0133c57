name: b63-the-later-row-undoes-a-column
bug:
  id: B63
  title: The later row undoes an update to another column
  source: >-
    EDB Postgres Distributed 5 documentation, overview of column-level conflict resolution, 2024
    (enterprisedb.com/docs/pgd/5/consistency/column-level-conflicts/01_overview_clcd)
about: >-
  An acknowledged update is undone by an update to a different column. Each region replicates the
  whole row, including the old value of the column that it did not change. The fixed configuration
  resolves each column separately.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: multi-writer, granularity: row}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE users (id INTEGER PRIMARY KEY, city TEXT, plan TEXT);
  data: |
    INSERT INTO users VALUES (1, 'Oslo', 'free');
duration: 3s
script:
  - {at: 1s, client: us-east-1/0, sql: "UPDATE users SET city = 'Rome' WHERE id = 1"}
  - {at: 1s, client: eu-west-1/0, sql: "UPDATE users SET plan = 'paid' WHERE id = 1"}
invariants:
  - name: both updates survive
    sql: SELECT id, city, plan FROM users WHERE city <> 'Rome' OR plan <> 'paid'
expect: {both updates survive: violated, converged: holds}
twin:
  strategy: {kind: multi-writer, granularity: column}
  expect: {both updates survive: holds, converged: holds}
