name: ack-modes
about: >-
  Waiting for another region to acknowledge each write trades latency for durability. Local
  acknowledgment is fast, but loses the tail of the log when the primary's region is lost. Waiting
  for one other region, or for all regions, loses no acknowledged writes but adds a cross-region
  round trip to every write.
seed: 13
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
workload: {kind: set, keys: 2, clients-per-region: 16, rate: 100/s, mix: {insert: 90, read: 10}}
duration: 30s
faults:
  - {at: 10s, for: 15s, isolate: us-east-1}
strategy: {kind: async-primary, failover: automatic, acknowledge: local}
variants:
  - name: acknowledged locally
    expect: {no-lost-writes: violated, converged: holds, rpo: "> 0s", rto: "< 30s"}
  - name: one other region
    strategy: {kind: async-primary, failover: automatic, acknowledge: one}
    expect: {no-lost-writes: holds, set: holds, converged: holds, rto: "< 30s"}
  - name: all regions
    strategy: {kind: async-primary, failover: automatic, acknowledge: all}
    expect: {no-lost-writes: holds, set: holds, converged: holds, rto: "> 10s"}
