name: firestore-multi-region
preset:
  product: "Google Firestore, multi-region (nam5, eur3)"
  claim: >-
    strong consistency; survives the loss of a region
  source: >-
    Google Cloud documentation, "Understand reads and writes at scale" and "Firestore locations"
  date: 2026-11
about: >-
  Multi-region Firestore stays strictly serializable and survives the loss of one region. Like
  Spanner, on which it is built, it has two full regions and a witness, and every write waits for a
  majority. In this model, all three regions store data.
seed: 1
regions: [us-east1, us-east4, us-central1]
network: {preset: gcp}
strategy: {kind: raft, reads: index}
workload: {kind: list-append, keys: 6, max-steps: 3, clients-per-region: 2, think: 120ms}
duration: 12s
variants:
  - name: within
    faults: [{at: 3s, for: 4s, isolate: primary}]
    expect: {strict-serializable: holds, no-lost-writes: holds, rto: "< 6s"}
  - name: beyond
    faults: [{at: 3s, for: 6s, partition: [[us-east1], [us-east4], [us-central1]]}]
    expect: {strict-serializable: holds, availability: "< 98%"}
