name: b03-tie-keeps-local
bug:
  id: B03
  title: A timestamp tie keeps the local value
  source: "Truxify issue 13091"
about: >-
  Replicas diverge permanently when a merge has no tie-breaker for equal timestamps. The merge
  compares timestamps with >= and keeps the local value on a tie. Two regions that write during the
  same tick of a coarse clock each keep their own value.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt, exchange: state, clock: wall, clock-resolution: 100ms, flaw: keeps-local-on-tie}
workload: {kind: register, keys: 5, clients-per-region: 3, think: 60ms, mix: {read: 20, write: 80}}
duration: 6s
expect: {converged: violated}
twin:
  strategy: {kind: crdt, exchange: state, clock: wall, clock-resolution: 100ms}
  expect: {converged: holds}
