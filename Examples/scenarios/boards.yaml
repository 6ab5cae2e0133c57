name: boards
about: >-
  A message board runs on Viewstamped Replication, using only extensions from outside Splitbrain.
  The package supplies a strategy, a workload, a fault, a checker and a metric. Clients in three
  regions post to boards. The primary is isolated, and later a region's outgoing messages stall for
  2 s.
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
