name: spanner-multi-region
preset:
  product: "Google Cloud Spanner, multi-region"
  pricing: {database: managed}
  claim: >-
    external consistency (transactions are strictly serializable); survives the loss of a region
  source: >-
    Google Cloud documentation, "Spanner: TrueTime and external consistency"; Corbett et al.,
    "Spanner", OSDI 2012, section 4.1.1 (leader leases of 10 s)
  date: 2026-12
  limits: >-
    witness and read-only replicas, splits, stale reads and planned leader changes. Each region has
    one voting replica with data. The election timeout stands for the leader lease. A SQL range read
    locks its whole table
  placement: {leaders: first}
  min-regions: 3
  region-rule: >-
    a majority of the voting regions must survive the loss of one region
about: >-
  Multi-region Spanner stays strictly serializable and survives the loss of one region. Shards are
  replicated by consensus across nearby regions, with their leaders in one region. Transactions use
  two-phase locking and two-phase commit, and are acknowledged after commit wait. Reads run at a
  timestamp, without locks.
seed: 1
regions: [us-east1, us-east4, us-central1]
network: {preset: gcp}
clocks: {skew: 4ms}
strategy: {kind: commit-wait, leaders: us-east1, heartbeat: 500ms, election-timeout: 10s, election-jitter: 2s}
workload: {kind: list-append, keys: 6, max-steps: 3, clients-per-region: 2, think: 400ms}
duration: 40s
variants:
  - name: within
    duration: 70s
    faults: [{at: 3s, for: 62s, crash: us-east1}]
    expect: {strict-serializable: holds, no-lost-writes: holds, rto-p50: "< 56s"}
  - name: beyond
    faults: [{at: 3s, for: 20s, partition: [[us-east1], [us-east4], [us-central1]]}]
    expect: {strict-serializable: holds, availability: "< 80%"}
