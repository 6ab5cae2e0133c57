name: b19-duplicate-ids-after-failover
bug:
  id: B19
  title: Duplicate IDs after a failover
  source: >-
    Razorpay, on a failover of RDS Multi-AZ that broke replicas with duplicate keys (the mechanism is inferred)
about: >-
  A promoted replica issues IDs that the old primary has already issued. The ID sequence is
  replicated asynchronously like any other data, and the promoted region lags behind.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, lease: 2s}
workload: {kind: unique-ids, clients-per-region: 3, think: 100ms}
duration: 14s
faults:
  - {at: 4s, for: 6s, isolate: primary}
expect: {unique-ids: violated}
twin:
  strategy: {kind: async-primary, failover: automatic, lease: 2s, acknowledge: one}
  expect: {unique-ids: holds, converged: holds}
