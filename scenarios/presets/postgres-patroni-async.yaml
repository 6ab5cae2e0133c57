name: postgres-patroni-async
preset:
  product: "PostgreSQL streaming replication with Patroni, asynchronous"
  claim: >-
    a lease allows one primary at a time; a failover loses writes that no standby has (up to
    maximum_lag_on_failover)
  source: >-
    PostgreSQL documentation, "High Availability, Load Balancing, and Replication"; Patroni documentation, "Replication modes"
  date: 2026-11
about: >-
  PostgreSQL with Patroni and asynchronous replication loses acknowledged writes in a failover. The
  primary acknowledges a write before any standby has it. A lease prevents split brain. The old
  primary's unreplicated writes are rewound when it rejoins.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, lease: 2s}
workload: {kind: set, keys: 2, clients-per-region: 3, think: 100ms, mix: {insert: 70, read: 30}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: ap-southeast-1}]
    expect: {no-lost-writes: holds, converged: holds}
  - name: beyond
    faults: [{at: 3s, for: 6s, isolate: primary}]
    expect: {no-lost-writes: violated, rpo: "> 0s", converged: holds}
