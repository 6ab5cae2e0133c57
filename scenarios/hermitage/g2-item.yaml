name: hermitage-g2-item
about: >-
  Write skew (G2-item) occurs when two transactions read the same two rows and each writes a
  different one. Neither sees the other's write. Snapshot isolation commits both, because their
  write sets do not overlap. With certified reads or row locks, one transaction aborts or waits.
  Based on Kleppmann, "Hermitage: Testing the 'I' in ACID", 2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: G2-item, clients-per-region: 3, think: 20ms}
duration: 2s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: G2-item, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {serializable: violated, read-committed: holds}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {serializable: violated, snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
