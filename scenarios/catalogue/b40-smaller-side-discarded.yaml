name: b40-smaller-side-discarded
bug:
  id: B40
  title: The smaller side of a partition is discarded
  source: >-
    Kingsbury, "Jepsen: Hazelcast 3.8.3", 2017 (merge policies)
about: >-
  A merge policy that prefers the larger side of a partition loses the smaller side's writes. Both
  sides accept updates during the partition. When it heals, the smaller side discards its state and
  copies the state of the larger side.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, exchange: state, anti-entropy: 300ms, flaw: bigger-side-wins}
workload: {kind: set, keys: 1, clients-per-region: 2, think: 100ms, mix: {insert: 80, read: 20}}
duration: 10s
faults:
  - {at: 2s, for: 5s, isolate: ap-southeast-1}
expect: {no-lost-writes: violated, set: violated}
twin:
  strategy: {kind: crdt, exchange: state, anti-entropy: 300ms}
  expect: {no-lost-writes: holds, set: holds, converged: holds}
