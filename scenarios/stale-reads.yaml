name: stale-reads
about: >-
  Reads from the nearest replica are fast but stale, and reads from the primary are slow but
  linearizable. Because of replication lag, a client that reads locally can miss its own write.
  Reading from the primary costs remote clients a cross-region round trip.
seed: 3
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: register, keys: 5, clients-per-region: 4, think: 50ms, mix: {read: 70, write: 30}}
duration: 20s
# Managed databases ship their log in batches, shortly after a write is acknowledged.
strategy: {kind: async-primary, reads: local, lag: 100ms}
variants:
  - name: nearest replica
    expect:
      linearizable: violated
      read-your-writes: violated
      monotonic-reads: holds
      no-lost-writes: holds
      converged: holds
      staleness: "> 0ms"
  - name: primary
    strategy: {kind: async-primary, reads: primary}
    expect: {linearizable: holds, read-your-writes: holds, staleness: "== 0ms", read-p99: "> 80ms"}
