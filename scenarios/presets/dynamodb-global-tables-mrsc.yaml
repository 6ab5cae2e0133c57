name: dynamodb-global-tables-mrsc
preset:
  product: "Amazon DynamoDB global tables, multi-Region strong consistency"
  claim: >-
    strongly consistent reads in any of three Regions return the latest version; RPO is zero
  source: >-
    Amazon DynamoDB Developer Guide, "Multi-Region strong consistency (MRSC)"
  date: 2026-11
about: >-
  Strongly consistent DynamoDB global tables stay linearizable and survive the loss of one of three
  regions. Writes and strongly consistent reads need two regions. If all three regions are
  partitioned from each other, no region can serve them.
seed: 1
regions: [us-east-1, us-east-2, us-west-2]
network: {preset: aws}
strategy: {kind: quorum, linearizable: true}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms, mix: {read: 50, write: 50}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: any}, {every: 4s, for: 1s, crash: any}]
    expect: {linearizable: holds, no-lost-writes: holds, rpo: "== 0s"}
  - name: beyond
    faults: [{at: 3s, for: 6s, partition: [[us-east-1], [us-east-2], [us-west-2]]}]
    expect: {linearizable: holds, availability: "< 98%"}
