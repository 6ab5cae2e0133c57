name: hermitage-g0
about: >-
  A write cycle (G0) occurs when two transactions write the same two rows in conflicting orders.
  With autocommit, each transaction can append first to one row and last to the other, so no serial
  order explains both rows. Every design with transactions prevents the anomaly. The rows are lists,
  because a register does not record the order of its writes. Based on Kleppmann, "Hermitage:
  Testing the 'I' in ACID", 2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: G0, clients-per-region: 3, think: 20ms}
duration: 2s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: G0, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {read-uncommitted: violated}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
