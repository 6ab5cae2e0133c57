name: postgres-pgactive
preset:
  product: "PostgreSQL with pgactive (Amazon RDS)"
  pricing: {database: managed}
  claim: >-
    rows converge to the change with the latest commit timestamp; conflicts are logged
  source: >-
    Amazon RDS User Guide, "Handling conflicts in active-active replication" (pgactive)
  date: 2026-11
  isolation: read-committed
  limits: >-
    SQL, constraints and apply errors, for which there is the preset pgactive. Changes arrive in
    causal order and the regions always converge. In the product, clock skew can leave nodes with
    different rows
about: >-
  PostgreSQL with pgactive stays available during a partition, but discards concurrent updates to
  the same row. Each node commits a transaction locally, and the other nodes apply it atomically.
  The whole row with the later commit timestamp wins, so even a concurrent update to a different
  column is lost.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, clock: causal, conflict-unit: row, counter: none, transactions: true}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 5s, isolate: any}]
    expect: {converged: holds, availability: "== 100%"}
  - name: beyond
    faults: [{at: 3s, for: 5s, isolate: us-east-1}, {at: 2s, for: 8s, clock-step: us-east-1, by: 5s}]
    expect: {linearizable: violated, conflicts: "> 0"}
