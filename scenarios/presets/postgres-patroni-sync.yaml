name: postgres-patroni-sync
preset:
  product: "PostgreSQL streaming replication with Patroni, synchronous_mode"
  claim: >-
    a transaction is acknowledged when a standby has it, and only such a standby is promoted, so no
    acknowledged write is lost
  source: >-
    PostgreSQL documentation, synchronous_standby_names (ANY 1); Patroni documentation, "Replication modes"
  date: 2026-11
about: >-
  PostgreSQL with Patroni and synchronous replication loses no acknowledged writes in a failover.
  One standby has every acknowledged write, and elections prefer the most up-to-date standby. If
  writes are acknowledged before they are durable (synchronous_commit = remote_write), a power
  failure on all machines loses them.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: automatic, lease: 2s, acknowledge: one}
workload: {kind: set, keys: 2, clients-per-region: 3, think: 100ms, mix: {insert: 70, read: 30}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 6s, isolate: primary}]
    expect: {no-lost-writes: holds, set: holds, converged: holds, rpo: "== 0s"}
  - name: beyond
    strategy: {kind: async-primary, failover: automatic, lease: 2s, acknowledge: one, durability: before-sync}
    machine: {flush-every: 60s, durability: before-sync}
    duration: 30s
    faults: [{every: 4s, for: 500ms, crash: all}]
    expect: {no-lost-writes: violated}
