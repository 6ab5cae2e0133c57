name: b06-stopped-clock
bug:
  id: B06
  title: A logical clock never advances
  source: "sphere-sdk issue 356"
about: >-
  Replicas never converge when every write has logical time 0. No region ever finds a newer value in
  another region's state, so merges have no effect in either direction.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt, exchange: state, clock: wall, flaw: stopped-clock}
workload: {kind: register, keys: 5, clients-per-region: 2, think: 100ms}
duration: 6s
expect: {converged: violated}
twin:
  strategy: {kind: crdt, exchange: state, clock: wall}
  expect: {converged: holds}
