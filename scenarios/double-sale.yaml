name: double-sale
about: >-
  Split brain lets two primaries sell the same seat, despite compare-and-set. With fencing and a
  synchronous copy in another region, each seat has one buyer, even across a failover.
seed: 17
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
workload: {kind: register, keys: 4, clients-per-region: 4, think: 80ms, mix: {read: 50, write: 10, cas: 40}}
duration: 25s
faults:
  - {at: 5s, for: 10s, isolate: primary}
strategy: {kind: async-primary, failover: automatic, fencing: false}
variants:
  - name: split brain
    expect: {linearizable: violated, converged: holds}
  - name: fenced, one copy elsewhere
    strategy: {kind: async-primary, failover: automatic, acknowledge: one}
    expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
