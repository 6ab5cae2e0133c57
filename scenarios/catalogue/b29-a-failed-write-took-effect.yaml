name: b29-a-failed-write-took-effect
bug:
  id: B29
  title: A write that is reported as failed takes effect
  source: >-
    Kingsbury, "Jepsen: Aerospike 3.99.0.3", 2018 (timeouts reported as failures, for writes that
    had taken effect)
about: >-
  Clients read the value of a write that was reported as failed. The coordinator's writes reach the
  replicas, but their acknowledgments are lost. The coordinator times out and reports a definite
  failure, although the replicas have stored the value.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: quorum, on-timeout: failed, patience: 1s}
workload: {kind: register, keys: 3, clients-per-region: 3, think: 80ms, timeout: 5s}
duration: 10s
faults:
  - {at: 3s, for: 4s, one-way: {from: eu-west-1, to: us-east-1}}
  - {at: 3s, for: 4s, one-way: {from: ap-southeast-1, to: us-east-1}}
expect: {no-dirty-reads: violated}
twin:
  strategy: {kind: quorum, patience: 1s}
  expect: {no-dirty-reads: holds, converged: holds}
