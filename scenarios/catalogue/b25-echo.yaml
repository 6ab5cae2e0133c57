name: b25-echo
bug:
  id: B25
  title: Bidirectional replication loops
  source: >-
    Oracle GoldenGate documentation, "Preventing data looping" (bidirectional replication without a filter on
    the origin)
about: >-
  Increments are counted repeatedly when bidirectional replication sends changes back to their
  origin. Change data capture does not distinguish replicated writes from client writes. Each
  increment loops between the two regions and is applied on every pass.
seed: 1
regions: [us-east-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, resync: false, flaw: echo}
workload: {kind: counter, keys: 1, clients-per-region: 4, think: 200ms}
duration: 3s
settle: 5s
expect: {counter: violated}
twin:
  strategy: {kind: crdt, resync: false}
  expect: {counter: holds, converged: holds}
