name: etcd
preset:
  product: "etcd 3.4"
  pricing: {database: self-hosted}
  claim: >-
    reads and writes are linearizable, and the cluster is available while a majority of its members
    can communicate
  source: >-
    etcd documentation, "Tuning" (heartbeat 100 ms, election timeout 1 s); etcd source,
    linearizableReadLoop in v3_server.go, ReqTimeout and PeerDialTimeout in config.go, and
    ConnReadTimeout in rafthttp
  date: 2026-12
  concurrency: autocommit
  measured: "etcd 3.4.16"
  limits: >-
    leases, watches, compaction, learners, or clients that move to another member. The model
    deduplicates a client's retries, and etcd does not. Recovery probes are writes too, so
    an isolated leader logs them and takes a round trip longer to recover for each
  # Fitted to the CPU time of real servers (docs/validation.md). The number of cores is an assumption.
  machine: {cores: 8, read: 230us, write: 193us, apply: 100us, send: 28us, message: 20us}
  vendor:
    topology: {roles: quorum}
    zone:
      by: nodes
      says: >-
        The user places the members. The cluster is available while a majority of them can communicate.
      source: >-
        etcd documentation, "Failure modes"
    failover:
      by: service
      takes: 1s
      says: >-
        The majority elects a new leader in about one election timeout, which is 1 s by default. Distant
        regions can need a longer timeout.
      source: >-
        etcd documentation, "Failure modes" and "Tuning"
    lag:
      at-most: 0s
      says: >-
        A write commits when a majority of the members has it. The other members can lag.
      source: >-
        etcd documentation, "Failure modes"
    throughput:
      scales: instance
      says: >-
        Added members reduce write throughput. The vendor's benchmark reaches about 50,000 writes per
        second for values of 256 bytes, with three members and 1,000 clients.
      source: >-
        etcd documentation, "Performance" and "FAQ"
about: >-
  etcd stays linearizable when its leader is isolated, and elects a new leader in about 2 s.
  Requests in flight fail or time out. The preset follows etcd 3.4.16, where pre-vote is off by
  default, so a member that rejoins forces another election. Set drop-early-reads: false for 3.4.20
  and later, and also pre-vote: true and backtrack-by-entry: false for 3.5 and later. Serializable
  reads (reads: local) can be stale.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy:
  kind: raft
  heartbeat: 100ms
  election-timeout: 1s
  pre-vote: false
  request-timeout: 7s
  batch-reads: true
  resend-requests: false
  drop-early-reads: true
  backtrack-by-entry: true
  etcd-timers: true
  transport: tcp
  tcp-timeout: 5s
  tcp-connect-timeout: 2s
workload: {kind: register, keys: 5, clients-per-region: 2, think: 100ms, mix: {read: 50, write: 50}}
duration: 20s
faults: [{at: 3s, for: 10s, isolate: primary}]
variants:
  - name: within
    expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
  - name: beyond
    strategy: {preset: etcd, reads: local}
    expect: {linearizable: violated, no-lost-writes: holds, converged: holds}
