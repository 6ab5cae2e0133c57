name: hermitage-g1b
about: >-
  An intermediate read (G1b) returns a value that its transaction later overwrites. A transaction
  writes a row twice. With autocommit, other clients can read the first value. With transactions,
  they see only the second. Based on Kleppmann, "Hermitage: Testing the 'I' in ACID", 2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: G1b, clients-per-region: 3, think: 20ms}
duration: 2s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: G1b, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {read-committed: violated, read-uncommitted: holds}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
