name: bad-disks
about: >-
  Raft in three regions survives disk faults, but a single region with a disk that ignores fsync
  loses writes. With three regions, one disk at a time is slow, is full, fails to sync or misdirects
  a write, and no data is lost. The single region's disk reports syncs that it did not perform, so a
  power failure loses acknowledged writes.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
machine: {cpu: 50us, sync: 1ms}
workload: {kind: register, keys: 4, clients-per-region: 4, think: 50ms}
duration: 20s
strategy: {kind: raft}
variants:
  - name: three regions, one bad disk after another
    faults:
      - {at: 2s, for: 3s, slow-disk: any, by: 200ms}
      - {at: 6s, for: 3s, full-disk: any}
      - {at: 10s, for: 3s, fail-syncs: any}
      - {at: 14s, for: 2s, misdirected-write: any}
    expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
  - name: one region, a disk that lies
    regions: [us-east-1]
    strategy: {kind: async-primary}
    workload: {kind: set}
    faults:
      - {at: 5s, for: 10s, lose-syncs: us-east-1}
      - {every: 4s, from: 6s, until: 15s, for: 1s, crash: us-east-1}
    expect: {no-lost-writes: violated}
