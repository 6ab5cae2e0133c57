name: cassandra-local-quorum
preset:
  product: "Apache Cassandra, LOCAL_QUORUM in two data centers"
  claim: >-
    consistent within a data center; other data centers are updated asynchronously
  source: >-
    Apache Cassandra documentation, "Dynamo", section "Tunable Consistency"; CASSANDRA-1337
  date: 2026-11
about: >-
  Cassandra at LOCAL_QUORUM stays fast and available during a partition, but the other data center
  serves stale reads. There are two data centers with three nodes each. A request waits only for a
  majority in the client's own data center, so it needs no transatlantic round trip.
seed: 1
regions: [us-a, us-b, us-c, eu-a, eu-b, eu-c]
network:
  latency: 40ms
  links:
    - {between: [us-a, us-b], latency: 1ms}
    - {between: [us-a, us-c], latency: 1ms}
    - {between: [us-b, us-c], latency: 1ms}
    - {between: [eu-a, eu-b], latency: 1ms}
    - {between: [eu-a, eu-c], latency: 1ms}
    - {between: [eu-b, eu-c], latency: 1ms}
strategy: {kind: quorum, datacenters: [[us-a, us-b, us-c], [eu-a, eu-b, eu-c]], r: local-quorum, w: local-quorum}
workload: {kind: register, keys: 8, clients-per-region: 2, think: 80ms}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, partition: [[us-a, us-b, us-c], [eu-a, eu-b, eu-c]]}]
    expect: {converged: holds, availability: "> 99%", write-p99: "< 30ms"}
  - name: beyond
    faults: [{at: 3s, for: 4s, partition: [[us-a, us-b, us-c], [eu-a, eu-b, eu-c]]}]
    expect: {linearizable: violated}
