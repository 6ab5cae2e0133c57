name: b13-volatile-dots
bug:
  id: B13
  title: Dots are reused after a crash
  source: "rust-crdt, quickcheck findings on Orswot (two adds under one dot)"
about: >-
  A CRDT set loses inserts when a region reuses update IDs (dots) after a crash. The region keeps
  its update counter in memory, so the counter restarts after the crash. New inserts get dots that
  other regions have already seen, and the merge discards them.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, exchange: delta, flaw: volatile-dots}
workload: {kind: set, keys: 1, clients-per-region: 2, think: 100ms, mix: {insert: 80, read: 20}}
duration: 8s
faults:
  - {at: 3s, for: 500ms, crash: eu-west-1}
expect: {converged: violated, no-lost-writes: violated, set: violated}
twin:
  strategy: {kind: crdt, exchange: delta}
  expect: {converged: holds, no-lost-writes: holds, set: holds}
