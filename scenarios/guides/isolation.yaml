name: isolation
about: >-
  Four designs provide different transaction isolation during the same 6 s partition. One fenced
  primary is strictly serializable. Reads at the nearest replica are serializable, but violate
  real-time order. Split brain breaks even the order of writes. Clients that run each step
  separately on last-writer-wins registers read each other's uncommitted writes.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: list-append, clients-per-region: 3, think: 60ms}
duration: 15s
faults:
  - {at: 4s, for: 6s, isolate: primary}
strategy: {kind: async-primary, failover: automatic, acknowledge: one}
variants:
  - name: fenced primary
    expect: {strict-serializable: holds, no-lost-writes: holds}
  - name: local reads
    strategy: {kind: async-primary, reads: local}
    expect: {serializable: holds, strict-serializable: violated, no-lost-writes: holds}
  - name: split brain
    strategy: {kind: async-primary, failover: automatic, fencing: false}
    expect: {strict-serializable: violated, no-lost-writes: violated, converged: holds}
  - name: by hand
    strategy: {kind: crdt}
    workload: {kind: rw-register, clients-per-region: 3, think: 60ms}
    expect: {read-committed: violated, converged: holds}
