name: b08-remove-wins-by-surprise
bug:
  id: B08
  title: A remove-wins set where the application expects add-wins
  source: >-
    Azure Cosmos DB documentation, "Conflict types and resolution policies" (a delete always wins); Redis
    Enterprise documentation, "Active-Active sets" (an add wins)
about: >-
  A remove-wins set loses inserts that an application written for add-wins sets relies on. With
  add-wins, an insert beats a concurrent remove. With remove-wins, an insert can be missing even
  though it was acknowledged after every remove had completed.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, set: remove-wins}
workload: {kind: shared-set, keys: 2, elements: 20, clients-per-region: 3, think: 80ms}
duration: 8s
faults:
  - {at: 2s, for: 4s, isolate: ap-southeast-1}
expect: {no-lost-writes: violated, converged: holds}
twin:
  strategy: {kind: crdt, set: add-wins}
  expect: {no-lost-writes: holds, converged: holds}
