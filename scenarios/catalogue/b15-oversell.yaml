name: b15-oversell
bug:
  id: B15
  title: Local stock checks oversell after a merge
  source: >-
    Balegas et al., "Extending Eventually Consistent Cloud Databases for Enforcing Numeric Invariants", 2015,
    section 1 (why AntidoteDB has a bounded counter)
about: >-
  Stock goes negative when each region checks and decrements its own copy of a counter. Concurrent
  decrements from different regions add up when they are merged. With escrow (a bounded counter), a
  region can sell only its own share of the stock.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, counter: plain}
workload: {kind: stock, keys: 2, stock: 40, clients-per-region: 3, think: 60ms}
duration: 6s
faults:
  - {at: 1s, for: 3s, isolate: ap-southeast-1}
expect: {stock: violated, converged: holds}
twin:
  strategy: {kind: crdt, counter: bounded}
  expect: {stock: holds, counter: holds, converged: holds}
