name: b32-reads-bypass-the-log
bug:
  id: B32
  title: Reads bypass the log
  source: >-
    Kingsbury, "Jepsen: VoltDB 6.3", 2016; Kingsbury, "Jepsen: etcd and Consul", 2014 (reads without
    quorum); "Jepsen: Redis-Raft 1b3fbf6", 2020
about: >-
  An isolated leader serves stale reads when reads bypass the Raft log. Any node that considers
  itself the leader answers reads immediately. The isolated leader does not know that a new leader
  has been elected.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy: {kind: raft, reads: leader, check-quorum: false}
workload: {kind: register, keys: 2, clients-per-region: 4, think: 60ms, mix: {read: 50, write: 50}}
duration: 14s
faults:
  - {at: 4s, for: 6s, isolate: primary}
expect: {linearizable: violated}
twin:
  strategy: {kind: raft, reads: index, check-quorum: false}
  expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
