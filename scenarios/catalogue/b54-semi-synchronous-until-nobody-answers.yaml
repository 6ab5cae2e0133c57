name: b54-semi-synchronous-until-nobody-answers
bug:
  id: B54
  title: Semi-synchronous replication falls back to asynchronous
  source: >-
    MySQL 8.0 Reference Manual, "Semisynchronous Replication" (rpl_semi_sync_source_timeout)
about: >-
  Semi-synchronous replication loses acknowledged writes after it times out and falls back to
  asynchronous. The primary waits until one other region has each write. After 1 s without a
  response it continues alone, as configured. Writes acknowledged after that point have no second
  copy, and are lost in the failover.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: manual, fencing: false, acknowledge: one, fallback: 1s}
workload: {kind: set, keys: 2, clients-per-region: 4, think: 40ms, mix: {insert: 80, read: 20}}
duration: 12s
faults:
  - {at: 3s, for: 6s, isolate: us-east-1}
  - {at: 7s, promote: us-west-2}
expect: {no-lost-writes: violated}
twin:
  strategy: {kind: async-primary, failover: manual, fencing: false, acknowledge: one}
  expect: {no-lost-writes: holds}
