name: mongodb-w1
preset:
  product: "MongoDB replica set across regions, w: 1"
  claim: >-
    a write is acknowledged by the primary alone, and may be rolled back after a failover
  source: >-
    MongoDB documentation, "Rollbacks During Replica Set Failover"
  date: 2026-11
about: >-
  MongoDB with w: 1 rolls back acknowledged writes after a failover. The primary acknowledges a
  write before any secondary has it. No write is lost while the primary stays the same. After a
  failover, the old primary's unreplicated writes are rolled back.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, lease: 2s}
workload: {kind: set, keys: 2, clients-per-region: 3, think: 100ms, mix: {insert: 70, read: 30}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: ap-southeast-1}]
    expect: {no-lost-writes: holds, converged: holds}
  - name: beyond
    faults: [{at: 3s, for: 6s, isolate: primary}]
    expect: {no-lost-writes: violated, converged: holds}
