name: cockroachdb-region-survival
preset:
  product: "CockroachDB, SURVIVE REGION FAILURE"
  claim: >-
    serializable; survives the loss of one region without losing a write
  source: >-
    CockroachDB documentation, "Multi-Region Survival Goals" and "Transaction Layer" (max clock offset)
  date: 2026-11
about: >-
  CockroachDB with region survival stays serializable and loses no writes when one region fails.
  Each range has five voters in three regions: two in the home region, two in a second and one in a
  third. Every write waits for another region. Transactions across ranges use hybrid logical clocks.
  The maximum clock offset (500 ms by default) sets a read's uncertainty interval, and there is no
  commit wait. This model resolves conflicts with locks, not by pushing timestamps.
seed: 1
regions: [home-a, home-b, near-a, near-b, far]
network:
  latency: 15ms
  links:
    - {between: [home-a, home-b], latency: 1ms}
    - {between: [near-a, near-b], latency: 1ms}
strategy: {kind: commit-wait, clock: hybrid, clock-uncertainty: 500ms, leaders: home-a}
workload: {kind: list-append, keys: 6, max-steps: 3, clients-per-region: 2, think: 120ms}
duration: 25s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, crash: [home-a, home-b]}]
    expect: {serializable: holds, no-lost-writes: holds, rto: "< 20s"}
  - name: beyond
    faults: [{at: 3s, for: 6s, crash: [home-a, home-b, far]}]
    expect: {serializable: holds, availability: "< 80%"}
