name: b62-one-withdrawal-vanishes
bug:
  id: B62
  title: One of two concurrent withdrawals vanishes
  source: >-
    pgEdge Spock 5.0.9, docs/models.md, 2026 (conflict-free delta-apply columns)
about: >-
  Two regions each withdraw 1,000 from one account, and the balance falls by only 1,000. Each region
  replicates the resulting balance, and the later row wins. The fixed configuration replicates the
  difference.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {preset: spock}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER NOT NULL);
  data: |
    INSERT INTO accounts VALUES (1, 5000);
duration: 3s
script:
  - {at: 1s, client: us-east-1/0, sql: "UPDATE accounts SET balance = balance - 1000 WHERE id = 1"}
  - {at: 1s, client: eu-west-1/0, sql: "UPDATE accounts SET balance = balance - 1000 WHERE id = 1"}
invariants:
  - name: both withdrawals count
    sql: SELECT id, balance FROM accounts WHERE balance <> 3000
expect: {both withdrawals count: violated, converged: holds}
twin:
  strategy: {preset: spock, delta-columns: [accounts.balance]}
  expect: {both withdrawals count: holds, converged: holds}
