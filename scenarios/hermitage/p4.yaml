name: hermitage-p4
about: >-
  A lost update (P4) occurs when two transactions read the same value of a row and both update it.
  With autocommit, one update overwrites the other. The anomaly also occurs when transactions read a
  snapshot but write to the latest state (Kingsbury and Alvaro, "Jepsen: MySQL 8.0.34", 2023), and
  with last-writer-wins across regions. P4 is defined in Berenson et al., "A Critique of ANSI SQL
  Isolation Levels", 1995. Based on Kleppmann, "Hermitage: Testing the 'I' in ACID", 2014.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
workload: {kind: hermitage, probe: P4, clients-per-region: 3, think: 20ms}
duration: 2s
strategy: {kind: raft}
variants:
  - name: statement by statement
    workload: {kind: hermitage, probe: P4, clients-per-region: 3, think: 20ms, autocommit: true}
    expect: {snapshot-isolation: violated, read-committed: holds}
  - name: old reads, new writes
    strategy: {kind: async-primary, acknowledge: one, variant: old-reads-new-writes}
    expect: {snapshot-isolation: violated, read-committed: holds}
  - name: the last writer wins
    strategy: {kind: crdt}
    expect: {snapshot-isolation: violated, converged: holds}
  - name: snapshot isolation
    strategy: {kind: certification}
    expect: {snapshot-isolation: holds, no-dirty-reads: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {serializable: holds, no-dirty-reads: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {strict-serializable: holds, no-dirty-reads: holds}
