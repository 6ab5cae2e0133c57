name: hermitage-g-single
about: >-
  Read skew (G-single) occurs when a reader sees one row before a transaction and another row after
  it. The transaction reads two rows and writes both, first y and then x. The reader sees the old x
  and then the new y. The anomaly occurs with autocommit, and when each shard ships its own
  replication stream. Stale reads at an ordinary replica come from one snapshot, so they have no
  read skew. Based on Kleppmann, "Hermitage: Testing the 'I' in ACID", 2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: G-single, clients-per-region: 3, think: 20ms}
duration: 4s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: G-single, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {read-atomic: violated, monotonic-atomic-view: holds}
  - name: shards that ship apart
    strategy: {kind: async-primary, reads: local, variant: shard-streams}
    expect: {snapshot-isolation: violated, read-committed: holds}
  - name: old reads at replicas
    strategy: {kind: async-primary, reads: local}
    expect: {serializable: holds}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
