name: cosmos-db-bounded-staleness
preset:
  product: "Azure Cosmos DB, bounded staleness, one write region"
  claim: >-
    reads lag behind writes by at most K versions or time T; writes are throttled when a region lags
    further
  source: >-
    Azure Cosmos DB documentation, "Consistency levels in Azure Cosmos DB" (bounded staleness)
  date: 2026-11
about: >-
  Cosmos DB with bounded staleness limits how stale reads can be, at the cost of availability in a
  long partition. A region serves reads while its replication lag is within the bound. An isolated
  region stops serving reads after time T, and the write region rejects writes until that region
  catches up. T and K are scaled down here. The product requires at least 300 s and 100,000
  versions.
seed: 1
regions: [eastus, westeurope, southeastasia]
network: {preset: azure}
strategy: {kind: async-primary, reads: bounded, max-age: 3s, max-lag: 100}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms, mix: {read: 50, write: 50}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 2s, isolate: southeastasia}]
    expect: {bounded-staleness: holds, converged: holds, no-lost-writes: holds, consistent-prefix: holds}
  - name: beyond
    faults: [{at: 2s, for: 9s, isolate: southeastasia}]
    expect: {bounded-staleness: holds, availability: "< 80%"}
