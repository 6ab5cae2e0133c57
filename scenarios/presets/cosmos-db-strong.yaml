name: cosmos-db-strong
preset:
  product: "Azure Cosmos DB, strong consistency, one write region"
  claim: >-
    reads return the most recent committed write (linearizable); RPO is zero
  source: >-
    Azure Cosmos DB documentation, "Consistency levels in Azure Cosmos DB"
  date: 2026-11
about: >-
  Cosmos DB with strong consistency is linearizable and loses no writes, because each write waits
  for every region. In this model, no write succeeds while a region is isolated. With three or more
  regions, the real product can remove an unresponsive region from the quorum.
seed: 1
regions: [eastus, westeurope, southeastasia]
network: {preset: azure}
strategy: {kind: async-primary, acknowledge: all}
workload: {kind: register, keys: 8, clients-per-region: 6, think: 80ms, mix: {read: 50, write: 50}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 2s, isolate: any}, {every: 5s, for: 500ms, crash: any}]
    expect: {linearizable: holds, no-lost-writes: holds}
  - name: beyond
    faults: [{at: 2s, for: 8s, isolate: southeastasia}]
    expect: {linearizable: holds, availability: "< 80%"}
