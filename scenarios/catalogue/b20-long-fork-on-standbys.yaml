name: b20-long-fork-on-standbys
bug:
  id: B20
  title: Standbys and the primary order transactions differently
  source: >-
    Kingsbury, "Jepsen: Amazon RDS for PostgreSQL 17.4", 2025
about: >-
  Readers see a long fork when the primary and a standby make transactions visible in different
  orders. The standby uses log order, and the primary uses completion order. Given two concurrent
  transactions, a reader at the primary sees only one, and a reader at the standby sees only the
  other.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, reads: local, variant: completion-order}
workload: {kind: rw-register, keys: 6, max-steps: 4, clients-per-region: 5, think: 30ms, mix: {read: 60, write: 40}}
duration: 2s
expect: {snapshot-isolation: violated, parallel-snapshot-isolation: holds}
twin:
  strategy: {kind: async-primary, reads: local}
  expect: {snapshot-isolation: holds, parallel-snapshot-isolation: holds}
