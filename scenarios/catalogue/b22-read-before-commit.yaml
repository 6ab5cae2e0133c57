name: b22-read-before-commit
bug:
  id: B22
  title: Reads return writes that are later rolled back
  source: >-
    Kingsbury, "Jepsen: MongoDB 4.2.6", 2020; "Jepsen: VoltDB 6.3", 2016; "Jepsen: Redis-Raft 1b3fbf6", 2020
about: >-
  Clients read uncommitted writes that a failover later rolls back. Each region serves reads from
  its local state, including unacknowledged writes. An isolated primary returns such writes to its
  clients, and they are rolled back after the partition heals.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, lease: 2s, acknowledge: one, reads: local}
workload: {kind: set, keys: 1, clients-per-region: 3, think: 60ms, mix: {insert: 60, read: 40}}
duration: 14s
faults:
  - {at: 4s, for: 6s, isolate: primary}
expect: {no-dirty-reads: violated}
twin:
  strategy: {kind: async-primary, failover: automatic, lease: 2s, acknowledge: one}
  expect: {no-dirty-reads: holds, set: holds}
