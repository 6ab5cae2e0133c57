name: b07-tombstone-too-early
bug:
  id: B07
  title: Tombstones are collected before every region has them
  source: >-
    Apache Cassandra documentation, "Compaction: tombstones, gc_grace and zombies"
about: >-
  Deleted elements survive when a partition outlasts the tombstone retention period. When the
  isolated region reconnects, the other regions no longer have a record of the deletes that it
  missed.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, exchange: delta, anti-entropy: 500ms, tombstones: 2s}
workload: {kind: set, keys: 1, clients-per-region: 2, think: 100ms, mix: {insert: 50, remove: 40, read: 10}}
duration: 12s
faults:
  - {at: 2s, for: 8s, isolate: ap-southeast-1}
expect: {set: violated, converged: violated}
twin:
  strategy: {kind: crdt, exchange: delta, anti-entropy: 500ms, tombstones: causal-stability}
  expect: {set: holds, converged: holds}
