name: b35-applied-index-before-its-effects
bug:
  id: B35
  title: The applied index is not atomic with the data
  source: >-
    etcd, "v3.5 data inconsistency postmortem", 2022 (3.5.0 to 3.5.2, pull request 13967)
about: >-
  A replica diverges permanently when it crashes between saving its applied index and saving the
  data. The region records how far it has applied the log in one transaction, and the effects in a
  later one. A crash between the two skips those effects in that region only.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy: {kind: raft, variant: index-before-effects}
workload: {kind: set, keys: 2, clients-per-region: 3, think: 60ms, mix: {insert: 80, read: 20}}
duration: 14s
faults:
  - {every: 2s, for: 700ms, crash: any}
expect: {converged: violated, set: violated}
twin:
  strategy: {kind: raft}
  expect: {converged: holds, set: holds, no-lost-writes: holds}
