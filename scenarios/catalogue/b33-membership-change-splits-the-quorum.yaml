name: b33-membership-change-splits-the-quorum
bug:
  id: B33
  title: A forced membership change creates two quorums
  source: >-
    Kingsbury, "Jepsen: RethinkDB 2.2.3", 2016 (reconfiguration under partition); Scylla 4.2-rc3;
    MongoDB documentation, "rs.reconfig" with force
about: >-
  Forcing a membership change during a partition causes split brain. One region is isolated, and an
  operator forcibly removes the other two members to restore service there. The isolated region is
  now a quorum on its own, and the other two still form a quorum. Both sides acknowledge writes.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy: {kind: raft, variant: forced-member-change}
workload: {kind: register, keys: 2, clients-per-region: 3, think: 60ms, mix: {read: 50, write: 50}}
duration: 16s
faults:
  - {at: 3s, for: 9s, isolate: us-east-1}
  - {at: 5s, remove-member: eu-west-1, via: us-east-1}
  - {at: 5200ms, remove-member: us-west-2, via: us-east-1}
expect: {linearizable: violated}
twin:
  strategy: {kind: raft}
  expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
