name: hermitage-g1a
about: >-
  An aborted read (G1a) returns a write that is later rolled back. A client writes a row and then
  undoes the write. With autocommit there is no rollback, so the client restores the old value, like
  a compensating step in a saga. Other clients may have read the undone value by then. The writes of
  an aborted transaction are never visible. Based on Kleppmann, "Hermitage: Testing the 'I' in
  ACID", 2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: G1a, clients-per-region: 3, think: 20ms}
duration: 2s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: G1a, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {read-committed: violated, read-uncommitted: holds, no-dirty-reads: violated}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
