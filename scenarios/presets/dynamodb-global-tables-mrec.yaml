name: dynamodb-global-tables-mrec
preset:
  product: "Amazon DynamoDB global tables, multi-Region eventual consistency"
  claim: >-
    every replica converges to the last write of each item, typically within a second or less;
    conflicts are resolved silently by timestamp
  source: >-
    Amazon DynamoDB Developer Guide, "How DynamoDB global tables work" and "Multi-Region eventual consistency (MREC)"
  date: 2026-12
about: >-
  Eventually consistent DynamoDB global tables stay available during a partition and converge by
  last-writer-wins. Conflicts are resolved per item, using server timestamps. An isolated region
  keeps accepting writes, which become visible elsewhere when it reconnects. With clock skew, later
  writes can lose to earlier ones.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, clock: wall, counter: none, lag: {median: 300ms, p99: 1s}}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms, mix: {read: 50, write: 50}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 5s, isolate: any}]
    expect: {converged: holds, availability: "== 100%"}
  - name: beyond
    faults: [{at: 3s, for: 5s, isolate: any}, {at: 2s, for: 8s, clock-step: us-east-1, by: 5s}]
    expect: {converged: holds, linearizable: violated, no-lost-writes: violated}
