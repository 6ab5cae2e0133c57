name: b12-no-causal-delivery
bug:
  id: B12
  title: Updates are delivered before their dependencies
  source: "AntidoteDB issue 458; Galera issue 609"
about: >-
  Without causal delivery, a reader sees an effect but not its cause. Operations are applied in
  arrival order. A client reads one value and then writes another that depends on it. The second
  write overtakes the first on the way to another region.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, delivery: any-order}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 25ms, mix: {read: 80, write: 20}}
duration: 5s
faults:
  - {at: 1s, for: 4s, delay: {min: 300ms, max: 1500ms}, share: 40%}
expect: {weak-causal: violated}
twin:
  strategy: {kind: crdt, delivery: causal}
  expect: {weak-causal: holds, converged: holds}
