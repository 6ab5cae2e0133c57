name: b39-snapshot-over-newer-state
bug:
  id: B39
  title: A stale snapshot overwrites newer data
  source: >-
    Kingsbury, "Jepsen: Redis-Raft 1b3fbf6", 2020 (total data loss on failover)
about: >-
  A delayed duplicate of a snapshot erases writes that a follower has acknowledged. A region
  restarts, installs a snapshot and continues to replicate. The duplicate arrives after the leader
  has crashed, and rolls the region back. The third region was isolated, so it cannot supply the
  missing writes.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy:
  kind: raft
  variant: snapshot-over-newer
  retain: 5
  election-timeout: 3s
  preferred: us-east-1
workload: {kind: set, keys: 1, clients-per-region: 3, think: 60ms, mix: {insert: 80, read: 20}}
duration: 26s
faults:
  - {at: 2s, for: 3s, crash: eu-west-1}
  - {at: 4800ms, for: 1s, duplicate: 100%, within: 12s}
  - {at: 6s, for: 4s, isolate: us-west-2}
  - {at: 9500ms, for: 10s, crash: us-east-1}
expect: {no-lost-writes: violated}
twin:
  strategy: {kind: raft, retain: 5, election-timeout: 3s, preferred: us-east-1}
  expect: {no-lost-writes: holds, set: holds, converged: holds}
