name: b14-readd-position
bug:
  id: B14
  title: The position of a re-added element is undefined
  source: "CRDT-Redis issue 1"
about: >-
  List replicas agree on the elements but not on their order after a removed element is added again.
  A region that still has the element's tombstone restores it at its old position. A region that has
  discarded the tombstone, or receives the remove later, appends the element at the end.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, flaw: undefined-readd}
workload: {kind: list, keys: 1, elements: 8, clients-per-region: 2, think: 120ms, mix: {append: 50, remove: 40, read: 10}}
duration: 6s
expect: {converged: violated}
twin:
  strategy: {kind: crdt}
  expect: {converged: holds}
