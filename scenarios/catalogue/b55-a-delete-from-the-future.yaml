name: b55-a-delete-from-the-future
bug:
  id: B55
  title: A tombstone with a future timestamp hides later inserts
  source: >-
    Kingsbury, "The trouble with timestamps", 2013 (doomstones)
about: >-
  A delete from a region with a fast clock suppresses later inserts of the same element. The element
  stays deleted until the other regions' clocks reach the tombstone's timestamp. Until then, their
  inserts are acknowledged but have no effect.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: quorum, clock: wall}
workload: {kind: shared-set, keys: 1, clients-per-region: 3, think: 60ms}
duration: 8s
faults: [{at: 1s, for: 6s, clock-step: us-east-1, by: 20s}]
expect: {no-lost-writes: violated}
twin:
  strategy: {kind: quorum, clock: hybrid}
  expect: {converged: holds}
