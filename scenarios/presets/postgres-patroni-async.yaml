name: postgres-patroni-async
preset:
  product: "PostgreSQL streaming replication with Patroni, asynchronous"
  pricing: {database: self-hosted}
  claim: >-
    a lease allows one primary at a time; a failover loses up to maximum_lag_on_failover bytes of
    WAL, plus what was written in the last ttl seconds
  source: >-
    Patroni documentation, "Replication modes" and "Dynamic configuration" (ttl, 30 s by default;
    maximum_lag_on_failover, 1 MB by default)
  date: 2026-12
  limits: >-
    a separate configuration store, for which a majority of the regions stands in; the phase of
    loop_wait, so a failover always takes the whole ttl; failsafe_mode; or TCP back-off. An isolated
    primary serves for 25 s, where Patroni 4.1.5 was measured at 15.5 to 24.8 s. The lag limit
    assumes 200 bytes of WAL for each write
  # Fitted to the CPU time of real servers (docs/validation.md). The number of cores is an assumption.
  machine: {cores: 8, read: 120us, write: 195us, apply: 33us, send: 20us, message: 20us}
  vendor:
    topology: {roles: primary}
    zone:
      by: nodes
      says: >-
        The user places the nodes. Automatic recovery from a zone failure needs the configuration store in
        at least three zones.
      source: >-
        Patroni documentation, "HA multi datacenter"
    failover:
      by: service
      says: >-
        Failover starts when the leader lock expires, after ttl (30 s by default), and the promotion adds
        to that time. With only two data centers, an operator must promote a standby cluster.
      source: >-
        Patroni documentation, "Dynamic configuration" and "HA multi datacenter"
    lag:
      typical: 1s
      says: >-
        The lag is typically well under 1 s. A failover can lose maximum_lag_on_failover bytes of WAL,
        plus the writes of the last ttl seconds.
      source: >-
        Patroni documentation, "Replication modes"
    throughput:
      scales: instance
      says: >-
        The primary executes all writes, and standbys can serve reads. No vendor figure was found for
        throughput.
      source: >-
        PostgreSQL documentation, "Log-Shipping Standby Servers"
about: >-
  PostgreSQL with Patroni and asynchronous replication loses acknowledged writes in a failover. The
  primary acknowledges a write before any standby has it. A lease of 30 s prevents split brain. The
  old primary's unreplicated writes are rewound when it rejoins.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy:
  kind: async-primary
  failover: automatic
  lease: 30s
  demote-after: 25s
  promote-max-lag: 5000
  promote-empty: false
workload: {kind: set, keys: 2, clients-per-region: 2, think: 500ms, mix: {insert: 70, read: 30}}
duration: 50s
variants:
  - name: within
    faults: [{at: 3s, for: 40s, isolate: ap-southeast-1}]
    expect: {no-lost-writes: holds, converged: holds}
  - name: beyond
    faults: [{at: 3s, for: 40s, isolate: primary}]
    expect: {no-lost-writes: violated, rpo: "> 0s", converged: holds}
