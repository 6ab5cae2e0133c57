name: lost-increments
about: >-
  A CRDT counter and a single primary count correctly, but read-modify-write loses increments. The
  CRDT counter stays correct and available during a partition. Reading and writing back, on a store
  without atomic increments, loses updates even without a fault. The single primary is correct, but
  remote clients must cross regions to reach it.
seed: 5
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: counter, keys: 2, clients-per-region: 4, think: 50ms}
duration: 20s
faults:
  - {at: 5s, for: 5s, partition: [[us-east-1, eu-west-1], [ap-southeast-1]]}
strategy: {kind: crdt}
variants:
  - name: counter that merges
    expect: {counter: holds, converged: holds, availability: "== 100%"}
  - name: read and write back
    strategy: {kind: quorum, linearizable: true}
    expect: {counter: violated, converged: holds}
  - name: one primary
    strategy: {kind: async-primary, acknowledge: all}
    expect: {counter: holds, converged: holds}
