name: b23-acknowledged-before-synced
bug:
  id: B23
  title: Writes are acknowledged before fsync
  source: >-
    Kingsbury, "Jepsen: NATS 2.12.1", 2025 (synced every two minutes); Galera documentation
    (innodb_flush_log_at_trx_commit = 2); etcd issue 14370
about: >-
  A power failure in all regions loses writes that a majority acknowledged before syncing to disk.
  The majority holds each acknowledged write in memory and syncs only periodically. Writes that have
  reached no disk are lost.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy: {kind: raft}
machine: {durability: before-sync, flush-every: 5s}
workload: {kind: set, keys: 2, clients-per-region: 3, think: 60ms, mix: {insert: 80, read: 20}}
duration: 12s
faults:
  - {at: 4s, for: 500ms, crash: all}
  - {at: 8s, for: 500ms, crash: all}
expect:
  no-lost-writes: violated
  set: violated
  set-full: violated
  no-dirty-reads: violated
twin:
  machine: {durability: after-sync}
  expect: {no-lost-writes: holds, set: holds, set-full: holds, no-dirty-reads: holds, converged: holds}
