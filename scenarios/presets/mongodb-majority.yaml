name: mongodb-majority
preset:
  product: "MongoDB replica set across regions, w: majority, linearizable reads"
  claim: >-
    majority-acknowledged writes survive a failover; linearizable reads reflect all of them
  source: >-
    MongoDB documentation, "Write Concern" and "Read Concern linearizable"
  date: 2026-11
about: >-
  MongoDB with majority writes and linearizable reads loses no writes and serves no stale reads in a
  failover. A majority stores every acknowledged write, and only an up-to-date member can be
  elected. The primary confirms that it is still the primary before it answers a read. Reads that
  skip this check can be stale.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: raft, reads: index}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms, mix: {read: 50, write: 50}}
duration: 16s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: primary}]
    expect: {linearizable: holds, no-lost-writes: holds, rto: "< 12s"}
  - name: beyond
    strategy: {kind: raft, reads: local}
    faults: [{at: 3s, for: 4s, isolate: primary}]
    expect: {linearizable: violated, no-lost-writes: holds}
