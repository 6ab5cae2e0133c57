name: redis-active-active
preset:
  product: "Redis Enterprise Active-Active (CRDB)"
  claim: >-
    strong eventual consistency; counters, sets and hashes merge without losing updates; plain
    strings use last-writer-wins by the system clock
  source: >-
    Redis documentation, "Active-Active geo-distributed Redis" and "Strings and bitfields in Active-Active databases"
  date: 2026-11
about: >-
  Redis Active-Active merges sets and counters without loss, but clock skew loses writes to strings.
  Sets use observed-remove semantics and counters add up, even across a partition. A plain string
  takes its timestamp from the system clock. If one clock is ahead, later writes from other regions
  are ignored.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, clock: wall}
workload: {kind: set, keys: 2, clients-per-region: 3, think: 100ms, mix: {insert: 70, read: 30}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 5s, isolate: any}, {at: 2s, for: 6s, lose: 3%}]
    expect: {converged: holds, set: holds, no-lost-writes: holds, availability: "== 100%"}
  - name: beyond
    workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms, mix: {read: 50, write: 50}}
    faults: [{at: 2s, for: 8s, clock-step: us-east-1, by: 5s}]
    expect: {converged: holds, no-lost-writes: violated}
