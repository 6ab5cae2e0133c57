name: b37-write-set-certification
bug:
  id: B37
  title: Certifying only write sets allows write skew
  source: >-
    Jepsen, "MariaDB Galera Cluster 12.1.2", 2025 (lost update, write skew in a healthy cluster);
    Galera Cluster documentation, "Certification-Based Replication"
about: >-
  Certification that checks only write sets allows write skew. Transactions run in every region, and
  commit if no concurrent transaction wrote the same rows. Read sets are not checked. Two
  transactions can each read a row that the other overwrites, and both commit.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: list-append, keys: 4, max-steps: 3, clients-per-region: 2, think: 150ms}
duration: 12s
strategy: {kind: certification}
expect: {serializable: violated, snapshot-isolation: holds}
twin:
  strategy: {kind: certification, certify: reads}
  expect: {serializable: holds}
