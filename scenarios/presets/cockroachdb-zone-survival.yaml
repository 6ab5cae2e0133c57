name: cockroachdb-zone-survival
preset:
  product: "CockroachDB, SURVIVE ZONE FAILURE"
  pricing: {database: managed}
  claim: >-
    serializable; rows survive the loss of one zone of their home region, but not the loss of the
    region
  source: >-
    CockroachDB documentation, "When to Use ZONE vs. REGION Survival Goals" and "Transaction Layer"
    (max clock offset); cockroachdb/cockroach, the Raft defaults in package base (heartbeat 1 s,
    election timeout 2 to 4 s)
  date: 2026-12
  limits: >-
    ranges, follower reads and clock uncertainty. One Raft log orders all
    transactions, so runs never show the causal reverse anomaly that the product allows. In a
    scenario with other regions, the first region is the home region, and its zones are one node.
    With homes, each region leads its own rows and votes alone for them
  with-homes: {kind: commit-wait, clock: hybrid, clock-uncertainty: 500ms, reads: lease, leaders: homes,
    voters: 1, parallel-commits: true, read-locks: rows, heartbeat: 1s, election-timeout: 2s}
  placement: {members: [first], preferred: first}
  vendor:
    topology:
      roles: quorum
      witness: never
      says: >-
        A range has three voters in its home region, and a non-voting replica in each other region.
      source: >-
        CockroachDB documentation, "When to Use ZONE vs. REGION Survival Goals"
    zone:
      by: service
      rpo: 0s
      rto: 9s
      says: >-
        With nodes in at least three zones, a zone failure loses no data. The vendor states an RTO of
        zero, with higher latency for 1 to 9 s.
      source: >-
        CockroachDB documentation, "Data Resilience"
    failover:
      by: unavailable
      says: >-
        This survival goal has no failover for the loss of the home region. An operator must wait for the
        region, restore a backup, or promote a standby cluster.
      source: >-
        CockroachDB documentation, "Multi-Region Survival Goals" and "Data Resilience"
    lag:
      says: >-
        A write does not wait for other regions. No vendor figure was found for the lag.
      source: >-
        CockroachDB documentation, "Multi-Region Survival Goals"
    throughput:
      scales: nodes
      says: >-
        Ranges split and move to nodes with spare capacity. No vendor figure was found for the rate of one
        node.
      source: >-
        CockroachDB documentation, "CockroachDB FAQs"
about: >-
  CockroachDB with zone survival has fast writes, but is unavailable without a majority in its home
  region. Three voters run in the home region's zones, with a non-voting replica in another region.
  If the home region is isolated, clients elsewhere must wait.
seed: 1
regions: [home-a, home-b, home-c, eu]
network:
  latency: 1ms
  links:
    - {between: [home-a, eu], latency: 40ms}
    - {between: [home-b, eu], latency: 40ms}
    - {between: [home-c, eu], latency: 40ms}
strategy:
  kind: raft
  members: [home-a, home-b, home-c]
  preferred: home-a
  executed-by: leader
  reads: lease
  heartbeat: 1s
  election-timeout: 2s
  promises: [serializable, linearizable, read-your-writes, monotonic-reads, converged, no-lost-writes,
    no-dirty-reads, set, set-full, list, counter, counter-bounds, bank]
workload:
  kind: list-append
  keys: 6
  max-steps: 3
  clients-per-region: 2
  think: 300ms
  retries: {attempts: 3, next-region: true}
duration: 22s
variants:
  - name: within
    faults: [{at: 3s, for: 16s, crash: home-a}]
    expect: {serializable: holds, no-lost-writes: holds, rto: "< 10s"}
  - name: beyond
    faults: [{at: 3s, for: 12s, crash: [home-a, home-b]}]
    expect: {serializable: holds, availability: "< 80%"}
