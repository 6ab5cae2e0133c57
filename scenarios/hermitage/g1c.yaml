name: hermitage-g1c
about: >-
  Circular information flow (G1c) occurs when two transactions each read the other's write. Each
  transaction writes one row and reads the other's row. With autocommit, each can see the other's
  write. With transactions, at most one does. If only write sets are certified, both may miss the
  other's write, which is write skew. Based on Kleppmann, "Hermitage: Testing the 'I' in ACID",
  2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: G1c, clients-per-region: 3, think: 20ms}
duration: 2s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: G1c, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {read-committed: violated, read-uncommitted: holds}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {serializable: violated, snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
