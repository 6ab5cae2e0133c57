name: b28-reads-do-not-write-back
bug:
  id: B28
  title: Quorum reads without write-back go back in time
  source: >-
    Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", 1995, section 3;
    the blocking read repair that Cassandra 4.0 made an option (CASSANDRA-14635)
about: >-
  Without write-back, a quorum read can return an older value than an earlier read did. The first
  read sees a write that is still in flight to a majority, and returns the new value. A later read
  queries a different majority that does not have the write yet.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: quorum, linearizable: true, write-back: false}
workload: {kind: register, keys: 2, clients-per-region: 4, think: 30ms, mix: {read: 80, write: 20}}
duration: 12s
faults:
  - {at: 2s, for: 8s, delay: {min: 100ms, max: 900ms}, share: 40%}
expect: {linearizable: violated}
twin:
  strategy: {kind: quorum, linearizable: true}
  expect: {linearizable: holds, monotonic-reads: holds}
