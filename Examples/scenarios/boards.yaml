name: boards
about: >-
  Everybody posts to boards in three regions under viewstamped replication: a strategy, a workload, a fault, a checker
  and a figure from outside the testbed. The primary is cut off, then another region freezes for two seconds.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: viewstamped}
workload: {kind: boards, clients-per-region: 3, think: 200ms}
duration: 30s
faults:
  - {at: 8s, for: 6s, isolate: primary}
  - {at: 20s, for: 2s, stall: any}
expect: {no-rollback: holds, list: holds, converged: holds, longest-board: "> 10"}
