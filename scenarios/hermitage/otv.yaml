name: hermitage-otv
about: >-
  An observed transaction vanishes (OTV) when a reader sees one of its writes and then misses
  another. The transaction writes x and then y. The reader sees the new x but the old y. With
  autocommit, the anomaly occurs between the two statements. It also occurs with real transactions
  when each shard ships its own replication stream (yugabyte-db issues 14442 and 15275). The name is
  from Bailis et al., "Highly Available Transactions", 2013, section 5.1. Based on Kleppmann,
  "Hermitage: Testing the 'I' in ACID", 2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: OTV, clients-per-region: 3, think: 20ms}
duration: 4s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: OTV, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {monotonic-atomic-view: violated, read-committed: holds}
  - name: shards that ship apart
    strategy: {kind: async-primary, reads: local, variant: shard-streams}
    expect: {read-atomic: violated, read-committed: holds}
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
