name: b04-row-conflict-unit
bug:
  id: B04
  title: Row-level last-writer-wins drops an update to another field
  source: >-
    Amazon DynamoDB Developer Guide, "Global tables: how it works" (last writer wins per item)
about: >-
  Row-level conflict resolution loses one of two concurrent updates to different fields. Each region
  replicates the whole row as the writer saw it, with one timestamp. When two regions update
  different fields of a row concurrently, only one update survives.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt, conflict-unit: row, fields-per-row: 4}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 60ms, mix: {read: 30, write: 70}}
duration: 6s
expect: {no-lost-writes: violated, converged: holds}
twin:
  strategy: {kind: crdt, conflict-unit: field}
  expect: {no-lost-writes: holds, converged: holds}
