name: yugabytedb
preset:
  product: "YugabyteDB, transactions across nearby regions"
  pricing: {database: self-hosted}
  claim: >-
    serializable, and linearizable for each row, while clock skew is below max_clock_skew_usec
  source: >-
    YugabyteDB documentation, "Distributed transactions", "Fundamentals of distributed transactions:
    hybrid logical clocks" (max_clock_skew_usec, 500 ms by default; read restarts) and the server
    flags raft_heartbeat_interval_ms (500) and leader_failure_max_missed_heartbeat_periods (6)
  date: 2026-12
  isolation: read-committed
  limits: >-
    the master service, tablet splitting and repeatable read. SQL runs at read committed.
    Each region has one replica of every tablet.
    Nodes do not crash on clock skew, so a run with a skew of 500 ms or more is inconclusive.
    With homes, a tablet votes in its home and the two nearest regions
  with-homes: {leaders: homes, voters: 3}
  vendor:
    topology: {roles: quorum}
    zone:
      by: nodes
      says: >-
        With replicas in three zones, the vendor states an RPO of zero and an RTO of 3 s for a zone
        failure.
      source: >-
        YugabyteDB documentation, "Synchronous replication"
    failover:
      by: service
      takes: 3s
      says: >-
        The remaining regions elect new tablet leaders, typically in about 3 s. Clients need a smart
        driver or a load balancer to follow.
      source: >-
        YugabyteDB documentation, "Handling region failures"
    lag:
      at-most: 0s
      says: >-
        A majority of the replicas stores a write before it is acknowledged. The loss of one region loses
        no data.
      source: >-
        YugabyteDB documentation, "Synchronous replication" and "Handling region failures"
    throughput:
      scales: nodes
      says: >-
        Throughput grows linearly with added nodes in the vendor's TPC-C benchmark. No vendor figure was
        found for records of 1 kB.
      source: >-
        YugabyteDB documentation, "TPC-C Benchmark on YugabyteDB"
    clocks:
      says: >-
        A node crashes when it finds a clock skew above max_clock_skew_usec. One fast clock can crash the
        other nodes.
      source: >-
        yugabyte/yugabyte-db#31160 and yugabyte/yugabyte-db#24315
about: >-
  YugabyteDB stays serializable when regions fail, and is unavailable without a majority of
  them. Each tablet is a Raft group. Transactions across tablets use two-phase commit and are
  ordered by hybrid logical clocks. A read that finds a value within the allowed skew restarts at a
  later timestamp. There is no commit wait, so writes to two different rows can appear out of causal
  order.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
clocks: {skew: 50ms}
strategy: {kind: commit-wait, clock: hybrid, reads: lease, clock-uncertainty: 500ms, heartbeat: 500ms, election-timeout: 3s}
workload: {kind: list-append, keys: 6, max-steps: 3, clients-per-region: 2, think: 120ms}
duration: 16s
variants:
  - name: within
    faults: [{at: 3s, for: 10s, isolate: us-east-1}]
    expect: {serializable: holds, no-lost-writes: holds, converged: holds}
  - name: beyond
    faults: [{at: 3s, for: 10s, crash: [us-east-1, us-east-2]}]
    expect: {serializable: holds, availability: "< 80%"}
