name: uniqueness
about: >-
  Check-then-write cannot enforce a unique constraint, but compare-and-set can. Several users try to
  claim the same name. Checking first and then writing can give the name to two users, even with
  linearizable registers.
seed: 32
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: uniqueness, names: 60, contenders: 6, clients-per-region: 4, think: 100ms}
duration: 10s
strategy: {kind: crdt}
variants:
  - name: look, then write
    expect: {uniqueness: violated, converged: holds}
  - name: compare-and-set
    strategy: {kind: async-primary}
    expect: {uniqueness: holds, linearizable: holds, converged: holds}
