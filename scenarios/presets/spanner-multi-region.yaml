name: spanner-multi-region
preset:
  product: "Google Cloud Spanner, multi-region"
  claim: >-
    external consistency (transactions are strictly serializable); survives the loss of a region
  source: >-
    Google Cloud documentation, "Spanner: TrueTime and external consistency"; Corbett et al., OSDI 2012
  date: 2026-11
about: >-
  Multi-region Spanner stays strictly serializable and survives the loss of one region. Shards are
  replicated by consensus across nearby regions, with their leaders in one region. Transactions use
  two-phase locking and two-phase commit, and are acknowledged after commit wait. Reads run at a
  timestamp, without locks.
seed: 1
regions: [us-east1, us-east4, us-central1]
network: {preset: gcp}
clocks: {skew: 4ms}
strategy: {kind: commit-wait, leaders: us-east1}
workload: {kind: list-append, keys: 6, max-steps: 3, clients-per-region: 2, think: 120ms}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: any}, {every: 4s, for: 1s, crash: any}]
    expect: {strict-serializable: holds, no-lost-writes: holds}
  - name: beyond
    faults: [{at: 3s, for: 6s, partition: [[us-east1], [us-east4], [us-central1]]}]
    expect: {strict-serializable: holds, availability: "< 98%"}
