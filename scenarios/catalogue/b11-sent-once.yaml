name: b11-sent-once
bug:
  id: B11
  title: Updates dropped by a partition are never resent
  source: "AntidoteDB issues 420 and 489"
about: >-
  Replicas diverge permanently when updates sent during a partition are never resent. Each update is
  sent once, when it is made. No anti-entropy process compares the replicas afterwards.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, resync: false}
workload: {kind: set, keys: 1, clients-per-region: 2, think: 100ms, mix: {insert: 80, read: 20}}
duration: 8s
faults:
  - {at: 2s, for: 3s, isolate: ap-southeast-1}
expect: {converged: violated, no-lost-writes: violated}
twin:
  strategy: {kind: crdt, resync: true}
  expect: {converged: holds, no-lost-writes: holds}
