name: unique-ids
about: >-
  A CRDT counter used as a sequence issues duplicate IDs. The counter's total is correct, but two
  regions can issue the same number. A transaction at one primary issues each ID once.
seed: 31
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: unique-ids, clients-per-region: 3, think: 100ms}
duration: 10s
strategy: {kind: crdt}
variants:
  - name: counter that merges
    expect: {unique-ids: violated, converged: holds}
  - name: transaction at one primary
    strategy: {kind: async-primary}
    expect: {unique-ids: holds, converged: holds}
