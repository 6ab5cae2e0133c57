name: b66-an-update-before-its-insert
bug:
  id: B66
  title: A third node receives an update before the insert
  source: >-
    pgactive reference guide, "INSERT/UPDATE conflicts", 2026
    (github.com/aws/pgactive/blob/main/docs/referenceguide.md)
about: >-
  One region retains an old value for ever. The first region inserts a row, and the second updates
  it. The third receives the update first, finds no row and skips it. The insert arrives later. The
  fixed configuration turns the update of a missing row into an insert.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {preset: pgactive}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE orders (id INTEGER PRIMARY KEY, status TEXT);
duration: 4s
script:
  - {at: 1s, client: us-east-1/0, sql: "INSERT INTO orders VALUES (1, 'new')"}
  - {at: 1500ms, client: eu-west-1/0, sql: "UPDATE orders SET status = 'paid' WHERE id = 1"}
faults:
  - {at: 500ms, for: 2s, delay: 2s, share: 100%, between: [us-east-1, ap-southeast-1]}
expect: {converged: violated}
twin:
  strategy: {preset: pgactive, update_missing: apply}
  expect: {converged: holds}
