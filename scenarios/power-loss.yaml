name: power-loss
about: >-
  Power failures lose acknowledged writes unless servers sync to disk before they reply. All regions
  repeatedly lose power at the same time, under load. A server that replies after fsync loses
  nothing. A server that replies first, as databases tuned for speed do, loses the writes
  acknowledged since its last flush.
seed: 21
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
workload: {kind: set, keys: 2, clients-per-region: 4, think: 20ms, mix: {insert: 90, read: 10}}
duration: 20s
faults:
  - {every: 3s, for: 500ms, crash: all}
strategy: {kind: quorum, linearizable: true}
variants:
  - name: durable before sent
    expect: {no-lost-writes: holds, set: holds, converged: holds}
  - name: sent before durable
    machine: {durability: before-sync, flush-every: 10s}
    expect: {no-lost-writes: violated, set: violated}
