name: cassandra-quorum
preset:
  product: "Apache Cassandra, QUORUM reads and writes"
  claim: >-
    a QUORUM read returns the QUORUM write with the newest timestamp; replicas converge
  source: >-
    Apache Cassandra documentation, "Dynamo", sections "Tunable Consistency" and "Data Versioning"
  date: 2026-11
about: >-
  Cassandra at QUORUM converges, but clock skew lets older writes overwrite acknowledged newer ones.
  Every region stores every key. Reads and writes wait for a majority, and the higher timestamp
  wins.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: quorum, r: quorum, w: quorum}
workload: {kind: register, keys: 8, clients-per-region: 3, think: 80ms, mix: {read: 50, write: 50}}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: any}, {at: 3s, for: 4s, lose: 10%}]
    expect: {converged: holds}
  - name: beyond
    faults: [{at: 2s, for: 8s, clock-step: us-east-1, by: 5s}]
    expect: {converged: holds, linearizable: violated}
