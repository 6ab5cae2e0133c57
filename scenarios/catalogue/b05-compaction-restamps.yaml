name: b05-compaction-restamps
bug:
  id: B05
  title: Compaction stamps a row with its oldest timestamp
  source: "yugabyte-db issue 32545"
about: >-
  Replicas diverge when compaction gives a row the timestamp of its first version. A delayed write
  that is older than the newest version then wins, but only in regions that have compacted the row.
  Two values end up with the same version, so versions cannot identify the lost write. The bug
  appears as divergence instead.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, clock: wall, tombstones: 1s, flaw: birth-stamps}
workload: {kind: register, keys: 5, clients-per-region: 2, think: 100ms, mix: {read: 20, write: 80}}
duration: 8s
faults:
  - {at: 3s, for: 5s, isolate: ap-southeast-1}
expect: {converged: violated}
twin:
  strategy: {kind: crdt, clock: wall, tombstones: 1s}
  expect: {no-lost-writes: holds, converged: holds}
