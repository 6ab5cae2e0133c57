name: b09-replica-id-collision
bug:
  id: B09
  title: Counter replicas share a replica ID
  source: "nurl issue 169"
about: >-
  A CRDT counter undercounts when its replicas use the same replica ID. Each region numbers the
  regions in the order in which it discovers them, so each assigns itself ID 0. All regions
  increment the same entry, and a merge keeps the maximum. The regions converge on a total that is
  too low.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, exchange: state, flaw: shared-replica-ids}
workload: {kind: counter, keys: 2, clients-per-region: 2, think: 100ms}
duration: 6s
expect: {counter: violated, converged: holds}
twin:
  strategy: {kind: crdt, exchange: state}
  expect: {counter: holds, converged: holds}
