name: b17-async-failover-loses-the-tail
bug:
  id: B17
  title: Asynchronous failover loses the tail of the log
  source: >-
    Kingsbury, "Call me maybe: Redis", 2013 (Sentinel, 56 % of acknowledged writes lost); MongoDB
    documentation, "Rollbacks During Replica Set Failover" (w:1)
about: >-
  A failover under asynchronous replication loses acknowledged writes. The primary acknowledges
  writes before any replica has them. When the primary is isolated, a lagging replica is promoted.
  The unreplicated writes are discarded after the partition heals.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, lease: 2s}
workload: {kind: set, keys: 1, clients-per-region: 3, think: 60ms, mix: {insert: 80, read: 20}}
duration: 14s
faults:
  - {at: 4s, for: 6s, isolate: primary}
expect: {no-lost-writes: violated, rpo: "> 0s"}
twin:
  strategy: {kind: async-primary, failover: automatic, lease: 2s, acknowledge: one}
  expect: {no-lost-writes: holds, converged: holds, rpo: "== 0s"}
