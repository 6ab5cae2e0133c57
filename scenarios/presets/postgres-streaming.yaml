name: postgres-streaming
preset:
  product: "PostgreSQL streaming replication, asynchronous"
  pricing: {database: self-hosted}
  claim: >-
    standbys converge to the primary; a promotion loses the commits that the standby has not
    received, and PostgreSQL does not stop the old primary
  source: >-
    PostgreSQL documentation, "High Availability, Load Balancing, and Replication" and "Replication"
    (wal_sender_timeout and wal_receiver_timeout, 60 s by default)
  date: 2026-12
  measured: "PostgreSQL 18.6"
  limits: >-
    replay delay, WAL retention, max_connections or TCP congestion control. After a promotion, the other standbys follow
    the new primary at once. Reconnecting takes three round trips, as with md5 passwords
    and without TLS
  # Fitted to the CPU time of real servers (docs/validation.md). The number of cores is an assumption.
  machine: {cores: 8, read: 120us, write: 195us, apply: 33us, send: 20us, message: 20us}
  vendor:
    topology: {roles: primary}
    zone:
      by: nodes
      says: >-
        The user places the primary and the standbys. Only a synchronous standby in another zone prevents
        data loss.
      source: >-
        PostgreSQL documentation, "Log-Shipping Standby Servers"
    failover:
      by: operator
      says: >-
        PostgreSQL does not detect a failed primary. An operator or an external tool must promote a
        standby. No vendor figure was found for the failover time.
      source: >-
        PostgreSQL documentation, "Failover"
    lag:
      typical: 1s
      says: >-
        Replication is asynchronous. The lag is typically under 1 s if the standby can sustain the load.
        This figure is not specific to distant regions.
      source: >-
        PostgreSQL documentation, "Log-Shipping Standby Servers"
    throughput:
      scales: instance
      says: >-
        The primary executes all writes, and standbys can serve reads. No vendor figure was found for
        throughput.
      source: >-
        PostgreSQL documentation, "Log-Shipping Standby Servers"
about: >-
  Asynchronous streaming replication loses acknowledged writes when a standby is promoted. Clients
  write on the primary and read in their own region. The old primary continues to accept writes
  after the partition heals, until an operator rewinds it with a switch-over.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy:
  kind: async-primary
  reads: local
  failover: manual
  fencing: false
  old-primary: stays
  row-locks: true
  commit-visibility: acknowledged
  transport: tcp
  tcp-timeout: 60s
  tcp-connect-round-trips: 3
workload: {kind: set, keys: 2, clients-per-region: 2, think: 200ms, mix: {insert: 70, read: 30}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: ap-southeast-1}]
    expect: {no-lost-writes: holds, converged: holds}
  - name: beyond
    faults: [{at: 3s, for: 6s, isolate: us-east-1}, {at: 5s, promote: eu-west-1}]
    expect: {no-lost-writes: violated, converged: violated, rpo: "> 0s"}
