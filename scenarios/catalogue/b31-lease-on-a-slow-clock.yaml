name: b31-lease-on-a-slow-clock
bug:
  id: B31
  title: A leader lease on a slow clock allows stale reads
  source: >-
    Kingsbury, "Jepsen: Aerospike 3.99.0.3", 2018 (pauses and skew beyond 27 s); etcd documentation
    (lease-based reads are unsafe under clock drift); etcd issue 20418
about: >-
  A deposed leader serves stale reads because its slow clock says that its lease is still valid. The
  leader serves reads from its local state during the lease, which it measures on its own clock.
  Meanwhile the other regions elect a new leader and commit new writes.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy: {kind: raft, reads: lease, preferred: us-east-1}
workload: {kind: register, keys: 2, clients-per-region: 4, think: 30ms, mix: {read: 50, write: 50}}
duration: 16s
faults:
  - {at: 1s, for: 14s, clock-drift: us-east-1, rate: -80%}
  - {at: 4s, for: 7s, isolate: us-east-1}
expect: {linearizable: violated}
twin:
  strategy: {kind: raft, reads: index, preferred: us-east-1}
  expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
