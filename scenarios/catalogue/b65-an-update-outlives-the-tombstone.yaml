name: b65-an-update-outlives-the-tombstone
bug:
  id: B65
  title: A late update restores a deleted row
  source: >-
    EDB Postgres Distributed documentation, "Types of conflict", 2024
    (enterprisedb.com/docs/pgd/latest/consistency/conflicts/02_types_of_conflict)
about: >-
  A deleted row returns in one region. An earlier update is delayed by a partition, and arrives
  after the tombstone has been removed, as by VACUUM. The region cannot distinguish the row from one
  that has not arrived yet, and inserts it. The fixed configuration retains tombstones for longer
  than the partition.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: multi-writer, update_missing: apply, tombstone-lifetime: 1s}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE users (id INTEGER PRIMARY KEY, plan TEXT);
  data: |
    INSERT INTO users VALUES (1, 'free');
duration: 4s
script:
  - {at: 1s, client: eu-west-1/0, sql: "UPDATE users SET plan = 'paid' WHERE id = 1"}
  - {at: 1200ms, client: us-east-1/0, sql: "DELETE FROM users WHERE id = 1"}
faults:
  - {at: 500ms, for: 3s, isolate: eu-west-1}
expect: {converged: violated}
twin:
  strategy: {kind: multi-writer, update_missing: apply, tombstone-lifetime: 1h}
  expect: {converged: holds}
