name: b48-causal-order-lost-at-failover
bug:
  id: B48
  title: A session loses causal order during a failover
  source: >-
    Kingsbury, "Jepsen: MongoDB 3.6.4", 2018 (causal sessions without majority concern)
about: >-
  A client's writes are reordered when it moves between primaries during a failover. Both the old
  and the new primary accept writes while the failover is in progress. The client carries no session
  token for what it has written or read, so its next write can be ordered before its previous write.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, fencing: false, lease: 1s, heartbeat: 200ms}
workload: {kind: register, keys: 4, clients-per-region: 3, think: 40ms, roam: 40%, mix: {read: 50, write: 50}}
duration: 7s
faults:
  - {at: 2s, for: 3s, isolate: us-east-1}
expect: {monotonic-writes: violated, writes-follow-reads: violated}
twin:
  strategy: {kind: async-primary, failover: automatic, lease: 1s, heartbeat: 200ms, acknowledge: one}
  expect: {monotonic-writes: holds, writes-follow-reads: holds}
