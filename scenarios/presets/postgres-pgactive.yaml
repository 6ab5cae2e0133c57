name: postgres-pgactive
preset:
  product: "PostgreSQL with pgactive (Amazon RDS)"
  claim: >-
    rows converge to the change with the latest commit timestamp; conflicts are logged
  source: >-
    Amazon RDS User Guide, "Handling conflicts in active-active replication" (pgactive)
  date: 2026-11
about: >-
  PostgreSQL with pgactive stays available during a partition, but discards concurrent updates to
  the same row. Each node commits locally and replicates its changes. The whole row with the later
  commit timestamp wins, so even a concurrent update to a different column is lost.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, clock: wall, conflict-unit: row, counter: none}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 5s, isolate: any}]
    expect: {converged: holds, availability: "== 100%"}
  - name: beyond
    faults: [{at: 3s, for: 5s, isolate: any}]
    expect: {linearizable: violated, conflicts: "> 0"}
