name: b02-skewed-clock
bug:
  id: B02
  title: Clock skew makes last-writer-wins drop later writes
  source: >-
    Kingsbury, "The trouble with timestamps", 2013; Redis Enterprise documentation, "Active-Active
    strings" (conflicts are resolved by the operating system's clock)
about: >-
  A fast clock makes last-writer-wins discard acknowledged writes. One region's clock is 30 s ahead.
  After that region writes a key, later writes to the key from other regions have lower timestamps.
  They are acknowledged and then discarded.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, clock: wall}
workload: {kind: register, keys: 5, clients-per-region: 2, think: 100ms}
duration: 8s
faults:
  - {at: 1s, for: 6s, clock-step: us-east-1, by: 30s}
expect: {no-lost-writes: violated, monotonic-writes: violated, converged: holds}
twin:
  strategy: {kind: crdt, clock: hybrid}
  expect: {monotonic-writes: holds, converged: holds}
