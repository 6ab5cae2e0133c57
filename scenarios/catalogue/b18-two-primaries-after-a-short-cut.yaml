name: b18-two-primaries-after-a-short-cut
bug:
  id: B18
  title: Split brain after a short partition
  source: >-
    GitHub, "October 21 post-incident analysis", 2018 (a 43-second partition, and a day of repair)
about: >-
  A short partition causes split brain when automatic failover has no fencing. A region that cannot
  reach the primary for one lease period promotes itself, and the old primary keeps running. Both
  acknowledge writes during the partition. After the partition heals, one history is retained and
  the other is discarded.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, fencing: false, lease: 5s}
workload: {kind: set, keys: 1, clients-per-region: 1, think: 300ms, mix: {insert: 80, read: 20}}
duration: 52s
faults:
  - {at: 3s, for: 43s, isolate: us-east-1}
expect: {no-lost-writes: violated, set: violated}
twin:
  strategy: {kind: async-primary, failover: automatic, lease: 5s, acknowledge: one}
  expect: {no-lost-writes: holds, set: holds, converged: holds}
