name: b24-torn-transaction-on-the-target
bug:
  id: B24
  title: A cross-shard transaction is replicated in two halves
  source: "yugabyte-db issues 14442 and 15275"
about: >-
  Readers at a replica see half of a transaction that spans two shards. Each shard ships its own
  replication stream, and the target region does not wait for the other half. While one stream lags,
  readers see money that has left one account but has not reached the other.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, reads: local, variant: shard-streams}
workload: {kind: bank, clients-per-region: 3, think: 60ms}
duration: 5s
expect: {bank: violated}
twin:
  strategy: {kind: async-primary, reads: local}
  expect: {bank: holds, converged: holds}
