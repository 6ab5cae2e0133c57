name: postgres-patroni-sync
preset:
  product: "PostgreSQL streaming replication with Patroni, synchronous_mode"
  pricing: {database: self-hosted}
  claim: >-
    a transaction is acknowledged when the synchronous standby has it, and only that standby is
    promoted, so a failover loses no write that a standby has confirmed
  source: >-
    Patroni documentation, "Replication modes" and "Dynamic configuration" (ttl, 30 s by default;
    synchronous_node_count, 1 by default)
  date: 2026-12
  limits: >-
    a separate configuration store, for which a majority of the regions stands in; the phase of
    loop_wait, so a failover always takes the whole ttl and an isolated primary serves for 25 s;
    failsafe_mode; or TCP back-off. A silent synchronous standby is replaced after the whole ttl,
    which is the documented worst case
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
      at-most: 0s
      says: >-
        A commit waits for the synchronous standby. Without synchronous_mode_strict, the primary continues
        alone when no standby is available.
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
  PostgreSQL with Patroni in synchronous_mode loses no acknowledged writes in an automatic failover.
  The primary names one synchronous standby, and no other standby is promoted. Without any standby,
  the primary continues alone and there is no failover. An operator who forces a failover to another
  standby can lose writes.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy:
  kind: async-primary
  failover: automatic
  lease: 30s
  demote-after: 25s
  acknowledge: one
  fallback: 30s
  promote-only-synchronous: true
  switch-over-only-synchronous: true
  row-locks: true
  commit-visibility: acknowledged
workload: {kind: set, keys: 2, clients-per-region: 2, think: 500ms, mix: {insert: 70, read: 30}}
duration: 50s
variants:
  - name: within
    faults: [{at: 3s, for: 40s, isolate: primary}]
    expect: {no-lost-writes: holds, set: holds, converged: holds, rpo: "== 0s"}
  - name: beyond
    duration: 15s
    faults:
      - {at: 2s, for: 6s, isolate: ap-southeast-1}
      - {at: 7s, for: 5s, crash: us-east-1}
      - {at: 9s, fail-over: ap-southeast-1}
    expect: {no-lost-writes: violated, converged: holds}
