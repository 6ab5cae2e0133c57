name: b26-sloppy-quorums-do-not-meet
bug:
  id: B26
  title: Sloppy quorums with hinted handoff do not overlap
  source: >-
    DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", 2007, section 4.6; Kingsbury,
    "Call me maybe: Riak", 2013
about: >-
  Sloppy quorums break linearizability during a partition, even with R + W > N. When a key's home
  replicas do not respond, other regions stand in for them and store hints. Read and write quorums
  then need not overlap, so each side of the partition forms its own quorum.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1, ap-southeast-1, sa-east-1]
network: {preset: aws}
strategy: {kind: quorum, linearizable: true, n: 3, sloppy: true, retry: 300ms}
workload: {kind: register, keys: 5, clients-per-region: 2, think: 100ms, timeout: 3s}
duration: 12s
faults:
  - {at: 3s, for: 6s, partition: [[us-east-1, us-west-2], [eu-west-1, ap-southeast-1, sa-east-1]]}
expect: {linearizable: violated}
twin:
  strategy: {kind: quorum, linearizable: true, n: 3, retry: 300ms}
  expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
