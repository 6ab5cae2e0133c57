name: b57-replayed-over-newer-writes
bug:
  id: B57
  title: Replayed offline writes overwrite newer writes
  source: >-
    Turso documentation, "Conflict Resolution" (rollback and replay, last push wins), 2026
about: >-
  Replaying an isolated region's writes after a partition overwrites newer updates. The region rolls
  back its own writes, applies the other regions' writes, and then replays its own on top. An older
  write can therefore overwrite a read-modify-write update that a client made in the meantime.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, fencing: false, lease: 1s, heartbeat: 200ms, failback: reapply}
workload: {kind: register, keys: 2, clients-per-region: 4, think: 30ms, mix: {read: 20, write: 10, update: 70}}
duration: 12s
faults: [{at: 3s, for: 4s, isolate: us-east-1}]
expect: {no-lost-updates: violated}
twin:
  strategy: {kind: async-primary, failover: automatic, lease: 1s, heartbeat: 200ms, acknowledge: one}
  expect: {no-lost-updates: holds}
