name: postgres-streaming-sync
preset:
  product: "PostgreSQL streaming replication, synchronous_commit = on with ANY 1"
  pricing: {database: self-hosted}
  claim: >-
    a commit is acknowledged once one standby has flushed it, so promoting the most advanced standby
    loses no acknowledged write
  source: >-
    PostgreSQL documentation, "High Availability, Load Balancing, and Replication" and "Replication"
    (wal_sender_timeout and wal_receiver_timeout, 60 s by default); PostgreSQL source,
    RecordTransactionCommit in xact.c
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
      at-most: 0s
      says: >-
        A commit waits until a synchronous standby has stored it. The other standbys can lag.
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
  Synchronous streaming replication loses no acknowledged writes, unless the operator promotes a
  standby that lags. While a commit waits for a standby, it holds its row locks and reads on the
  primary do not see it. Set acknowledge: all for synchronous_commit = remote_apply on every
  standby.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy:
  kind: async-primary
  acknowledge: one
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
    faults:
      - {at: 3s, for: 3s, crash: us-east-1}
      - {at: 4s, promote: eu-west-1}
      - {at: 8s, switch-over: us-east-1}
    expect: {no-lost-writes: holds, converged: holds, rpo: "== 0s"}
  - name: beyond
    faults:
      - {at: 2s, for: 4s, isolate: ap-southeast-1}
      - {at: 5s, outage: us-east-1}
      - {at: 7s, promote: ap-southeast-1}
    expect: {no-lost-writes: violated, rpo: "> 0s"}
