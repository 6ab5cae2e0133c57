name: b27-partial-quorums-read-stale
bug:
  id: B27
  title: Partial quorums (R + W <= N) return stale reads
  source: >-
    Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums", VLDB 2012
about: >-
  Reads return stale values when read and write quorums do not overlap. With R = W = 1, the nearest
  replica acknowledges a write and the nearest replica serves a read. Reads in other regions return
  the old value until the write reaches them.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: quorum, r: 1, w: 1}
workload: {kind: register, keys: 3, clients-per-region: 3, think: 60ms, mix: {read: 70, write: 30}}
duration: 10s
expect: {linearizable: violated, staleness: "> 20ms"}
twin:
  strategy: {kind: quorum, r: 2, w: 2, linearizable: true}
  expect: {linearizable: holds, staleness: "== 0ms"}
