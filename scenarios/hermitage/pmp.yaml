name: hermitage-pmp
about: >-
  Predicate-many-preceders (PMP) occurs when a transaction repeats a query and finds a newly
  inserted row. With autocommit, the row is absent in the first read and present in the second. The
  original test queries by a predicate on values. Requests here address rows by key, so this
  simplified test looks up one row twice. Based on Kleppmann, "Hermitage: Testing the 'I' in ACID",
  2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: PMP, clients-per-region: 3, think: 20ms}
duration: 2s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: PMP, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {read-atomic: violated, read-committed: holds}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
