name: cockroachdb-zone-survival
preset:
  product: "CockroachDB, SURVIVE ZONE FAILURE"
  claim: >-
    serializable; rows survive the loss of one zone of their home region, but not the loss of the
    region
  source: >-
    CockroachDB documentation, "When to Use ZONE vs. REGION Survival Goals"
  date: 2026-11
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
strategy: {kind: raft, members: [home-a, home-b, home-c], preferred: home-a}
workload: {kind: list-append, keys: 6, max-steps: 3, clients-per-region: 2, think: 120ms}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, crash: home-a}]
    expect: {strict-serializable: holds, no-lost-writes: holds, rto: "< 6s"}
  - name: beyond
    faults: [{at: 3s, for: 6s, crash: [home-a, home-b]}]
    expect: {strict-serializable: holds, availability: "< 80%"}
