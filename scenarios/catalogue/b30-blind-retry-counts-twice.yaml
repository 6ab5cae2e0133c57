name: b30-blind-retry-counts-twice
bug:
  id: B30
  title: A retry without a request ID is applied twice
  source: >-
    Kingsbury, "Jepsen: MongoDB 4.2.6", 2020 (retried transactions); "Jepsen: jetcd 0.8.2", 2024 (a
    client that retries requests that may have taken effect)
about: >-
  An increment is counted twice when a Paxos coordinator retries it blindly. A proposal that lost
  its ballot may still have been accepted, and then completed by another coordinator. The first
  coordinator resubmits the increment without checking whether the value already includes it.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: quorum, linearizable: true, compare-and-set: paxos, resubmit: blind}
workload:
  {kind: counter, keys: 1, clients-per-region: 1, think: 20ms, timeout: 5s, mix: {read: 10, add: 90}}
duration: 80s
# The regions agree on a total that the increments cannot produce. `converged` is unknown, because it
# requires a value that clients wrote.
expect: {counter: violated, converged: unknown}
twin:
  strategy: {kind: quorum, linearizable: true, compare-and-set: paxos}
  expect: {counter: holds}
