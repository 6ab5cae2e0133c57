name: mysql-group-replication
preset:
  product: "MySQL Group Replication, multi-primary"
  claim: >-
    no committed transaction is lost while a majority survives; when two transactions write a row
    concurrently, the first to be certified commits
  source: >-
    MySQL 8.0 Reference Manual, "Group Replication", sections "Multi-Primary Mode" and "Transaction Consistency Guarantees" (EVENTUAL)
  date: 2026-11
about: >-
  Multi-primary MySQL Group Replication loses no writes, but allows write skew. Every member accepts
  transactions, and all members certify their write sets in the same order. Snapshots are always
  consistent. Read sets are not certified, so transactions with write skew commit.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: certification, certify: writes}
workload: {kind: list-append, keys: 4, max-steps: 3, clients-per-region: 2, think: 120ms}
duration: 24s
variants:
  - name: within
    faults: [{at: 3s, for: 3s, isolate: any}]
    expect: {snapshot-isolation: holds, no-lost-writes: holds, converged: holds}
  - name: beyond
    faults: [{at: 3s, for: 3s, isolate: any}]
    expect: {serializable: violated}
