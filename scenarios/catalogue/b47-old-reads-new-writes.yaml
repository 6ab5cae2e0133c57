name: b47-old-reads-new-writes
bug:
  id: B47
  title: A transaction reads a snapshot but writes the latest rows
  source: >-
    Kingsbury and Alvaro, "Jepsen: MySQL 8.0.34", 2023 (repeatable read is neither snapshot isolation nor
    repeatable read)
about: >-
  A transaction's reads contradict each other when it reads from a snapshot but writes to the latest
  rows. Reads use the snapshot taken when the transaction began. After writing a row, the
  transaction sees its own write together with changes that other transactions have committed since
  the snapshot.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, acknowledge: one, variant: old-reads-new-writes}
workload: {kind: list-append, keys: 3, max-steps: 6, clients-per-region: 3, think: 40ms}
duration: 5s
expect: {snapshot-isolation: violated, read-atomic: violated}
twin:
  strategy: {kind: async-primary, acknowledge: one}
  expect: {snapshot-isolation: holds, serializable: holds}
