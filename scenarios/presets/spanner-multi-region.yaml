name: spanner-multi-region
preset:
  product: "Google Cloud Spanner, multi-region"
  pricing:
    database: managed
    product: spanner
    global: true
    size-step: 0.1
    units: {read: {1KiB: 1}, write: {1KiB: 1}}
    says: >-
      An instance pays for its nodes, from a tenth of one, for its storage, and for the data that it
      replicates between regions. Read-only replicas cost extra. No price was found for them.
    source: >-
      Google Cloud, "Spanner pricing"
  claim: >-
    external consistency (transactions are strictly serializable); survives the loss of a region
  source: >-
    Google Cloud documentation, "Spanner: TrueTime and external consistency"; Corbett et al.,
    "Spanner", OSDI 2012, section 4.1.1 (leader leases of 10 s)
  date: 2026-12
  limits: >-
    splits, stale reads and planned leader changes. Each voting region has one replica with data, so
    the witness also serves clients and can lead after a failure. Regions outside strategy.members
    are read-only. The election timeout stands for the leader lease
  with-homes: {leaders: homes}
  placement: {leaders: first}
  min-regions: 3
  region-rule: >-
    a majority of the voting regions must survive the loss of one region
  vendor:
    own-time:
      says: The preset has no figure for the time that the product adds to a request.
      source: >-
        Google Cloud documentation, "Replication" of Spanner
    topology:
      roles: quorum
      min-voters: 3
      max-voters: 3
      configurations:
        - {name: nam3, read-write: [us-east4, us-east1], witness: us-central1}
        - {name: nam6, read-write: [us-central1, us-east1], witness: us-central2,
           read-only: [us-west1, us-west2]}
        - {name: nam7, read-write: [us-central1, us-east4], witness: us-central2}
        - {name: nam8, read-write: [us-west2, us-west1], witness: us-west3}
        - {name: nam9, read-write: [us-east4, us-central1], witness: us-east1,
           read-only: [us-west1]}
        - {name: nam10, read-write: [us-central1, us-west3], witness: us-central2}
        - {name: nam11, read-write: [us-central1, us-east1], witness: us-central2}
        - {name: nam12, read-write: [us-central1, us-east4], witness: us-central2,
           read-only: [us-west1]}
        - {name: nam13, read-write: [us-central2, us-central1], witness: us-west3}
        - {name: nam14, read-write: [us-east4, northamerica-northeast1], witness: us-east1}
        - {name: nam15, read-write: [us-south1, us-east4], witness: us-central1}
        - {name: nam16, read-write: [us-central1, us-east4], witness: us-east5}
        - {name: nam22, read-write: [us-east5, us-east1], witness: us-east4}
        - {name: nam23, read-write: [us-central1, us-west4], witness: us-south1}
        - {name: nam24, read-write: [us-east4, us-west1], witness: us-central1}
        - {name: eur3, read-write: [europe-west1, europe-west4], witness: europe-north1}
        - {name: eur5, read-write: [europe-west2, europe-west1], witness: europe-west4}
        - {name: eur6, read-write: [europe-west4, europe-west3], witness: europe-west6}
        - {name: eur7, read-write: [europe-west8, europe-west3], witness: europe-west12}
        - {name: asia1, read-write: [asia-northeast1, asia-northeast2], witness: asia-northeast3}
        - {name: asia2, read-write: [asia-south1, asia-south2, asia-southeast1]}
        - {name: nam-eur-asia1, read-write: [us-central1, us-central2], witness: us-east1,
           read-only: [europe-west1, asia-east1]}
        - {name: nam-eur-asia3, read-write: [us-central1, us-east1], witness: us-central2,
           read-only: [europe-west1, europe-west4, asia-east1]}
      says: >-
        A multi-region instance has one of a fixed list of configurations, each with three voting
        regions. The leader is in a read-write region. Optional read-only replicas can be added in
        other regions. The configurations nam24 and asia2 need an allowlist.
      source: >-
        Google Cloud documentation, "Regional, dual-region, and multi-region configurations"
    zone:
      by: service
      rpo: 0s
      says: >-
        Each read-write region has two replicas, and replication is synchronous. If the leader fails, the
        other replica in its region becomes the leader. No vendor figure was found for the recovery time.
      source: >-
        Google Cloud documentation, "Spanner region types" and "Spanner replication"
    failover:
      by: service
      says: >-
        The replicas of the second read-write region can become leaders when the default leader region
        fails. No vendor figure was found for the failover time.
      source: >-
        Google Cloud documentation, "Spanner region types"
    lag:
      at-most: 0s
      says: >-
        Replication is synchronous. The voting replicas vote on each write before it commits.
      source: >-
        Google Cloud documentation, "Spanner replication"
    throughput:
      scales: nodes
      reads: 15000/s
      writes: 2700/s
      says: >-
        One node of a multi-region instance serves about 15,000 reads per second in each region, or 2,700
        writes per second in total. These are peak rates for single rows of 1 kB on SSD, and they vary by
        configuration.
      source: >-
        Google Cloud documentation, "Spanner performance overview"
about: >-
  Multi-region Spanner stays strictly serializable and survives the loss of one region. Shards are
  replicated by consensus across nearby regions, with their leaders in one region. Transactions use
  two-phase locking and two-phase commit, and are acknowledged after commit wait. Reads run at a
  timestamp, without locks.
seed: 1
regions: [us-east1, us-east4, us-central1]
network: {preset: gcp}
clocks: {skew: 4ms}
strategy: {kind: commit-wait, leaders: us-east1, reads: lease, heartbeat: 500ms, election-timeout: 10s, election-jitter: 2s}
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
