name: monotonic
about: >-
  An increment-only counter appears to decrease when clients read it from different replicas. With
  reads at the nearest replica, each client sees the counter grow, but a later reader can see a
  lower value than an earlier reader. A CRDT counter has the same anomaly, although its final value
  is correct. With reads at the primary, the counter never decreases. Based on Jepsen's workload for
  FaunaDB (Kingsbury, "Jepsen: FaunaDB 2.5.4", 2019).
seed: 42
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: monotonic, clients-per-region: 3, think: 50ms}
duration: 4s
strategy: {kind: async-primary}
variants:
  - name: at the primary
    expect: {monotonic: holds, counter: holds}
  - name: at the nearest replica
    strategy: {kind: async-primary, reads: local}
    expect: {monotonic: violated, counter: holds}
  - name: a counter that merges
    strategy: {kind: crdt}
    expect: {monotonic: violated, counter: holds, converged: holds}
  - name: consensus
    strategy: {kind: raft}
    expect: {monotonic: holds, counter: holds}
