name: b38-a-tablet-moves-undrained
bug:
  id: B38
  title: Writes are lost while a shard moves
  source: >-
    Kingsbury, "Jepsen: Dgraph 1.0.2", 2018, and "Jepsen: Dgraph 1.1.1", 2020 (tablet migration: lost inserts, read
    skew)
about: >-
  Acknowledged writes are lost when a tablet moves between shards without draining. The move does
  not wait for transactions that hold locks in the tablet. Those transactions commit on the old
  shard after the tablet has been copied.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
strategy: {kind: commit-wait, shards: 2, clock-uncertainty: 7ms, variant: cut-over-without-draining}
workload: {kind: list-append, keys: 8, max-steps: 3, clients-per-region: 3, think: 40ms, timeout: 3s}
duration: 4s
faults:
  - {every: 300ms, move-tablet: any}
expect: {no-lost-writes: violated}
twin:
  strategy: {kind: commit-wait, shards: 2, clock-uncertainty: 7ms}
  expect: {no-lost-writes: holds, strict-serializable: holds, converged: holds}
