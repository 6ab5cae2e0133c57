name: b10-applied-twice
bug:
  id: B10
  title: Duplicated increments are applied twice
  source: >-
    FoundationDB documentation, "Transactions with unknown results" (commit_unknown_result: an
    increment that is applied twice)
about: >-
  A counter overcounts when replicated increments are not deduplicated. Increments are replicated as
  operations over a network that duplicates messages. No replica tracks which operations it has
  already applied.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, delivery: at-least-once}
workload: {kind: counter, keys: 2, clients-per-region: 2, think: 100ms}
duration: 6s
faults:
  - {at: 1s, for: 4s, duplicate: 20%, within: 200ms}
expect: {counter: violated}
twin:
  strategy: {kind: crdt, delivery: causal}
  expect: {counter: holds, converged: holds}
