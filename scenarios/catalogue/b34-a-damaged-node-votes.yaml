name: b34-a-damaged-node-votes
bug:
  id: B34
  title: One corrupted disk loses writes that a majority stored
  source: >-
    Kingsbury, "Jepsen: NATS 2.12.1", 2025 (a bit flip on a minority of nodes loses acknowledged messages); Alagappan
    et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018 (DeleteRebuild)
about: >-
  Committed writes are lost when a node with a corrupted disk rejoins empty and votes. Three of five
  regions store writes that were acknowledged while the other two were partitioned away. One of the
  three suffers disk corruption and restarts with no data under its old identity. Together with the
  two stale regions, it elects a leader that has none of those writes.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2, us-east-2, ca-central-1]
network: {preset: aws}
strategy: {kind: raft, rebuild-before-voting: false}
workload: {kind: set, keys: 2, clients-per-region: 1, think: 60ms, mix: {insert: 80, read: 20}}
duration: 10s
faults:
  - {at: 1s, for: 2s, partition: [[us-east-1, eu-west-1, us-west-2], [us-east-2, ca-central-1]]}
  - {at: 3s, for: 300ms, bit-rot: us-west-2}
  - {at: 3s, for: 6s, partition: [[us-east-1, eu-west-1], [us-west-2, us-east-2, ca-central-1]]}
expect: {no-lost-writes: violated, set: violated}
twin:
  strategy: {kind: raft}
  expect: {no-lost-writes: holds, set: holds, converged: holds}
