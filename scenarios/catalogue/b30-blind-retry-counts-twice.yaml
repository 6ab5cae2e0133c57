name: b30-blind-retry-counts-twice
bug:
  id: B30
  title: An update sent again without an identity happens twice
  source: >-
    Kingsbury, "Jepsen: MongoDB 4.2.6", 2020 (retried transactions); "Jepsen: jetcd 0.8.2", 2024 (a client
    that retries what may have happened)
about: >-
  A proposal that lost its ballot may have been accepted and carried on by somebody else. A coordinator
  that sends the increment again without looking whether the value includes it counts it twice.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: quorum, linearizable: true, compare-and-set: paxos, resubmit: blind}
workload:
  {kind: counter, keys: 1, clients-per-region: 1, think: 20ms, timeout: 5s, mix: {read: 10, add: 90}}
duration: 80s
# The regions agree, but on a sum that no increments make: `converged` asks for a value that somebody wrote.
expect: {counter: violated, converged: unknown}
twin:
  strategy: {kind: quorum, linearizable: true, compare-and-set: paxos}
  expect: {counter: holds}
