name: b16-unbounded-scan
bug:
  id: B16
  title: A sequence CRDT ignores the right origin
  source: "ygo issues 65 and 68"
about: >-
  List replicas diverge when an insert scans past its right boundary. A new element belongs after
  the concurrent inserts at the same position that sort before it. The scan for those inserts does
  not stop at the right origin, so the final position depends on which updates have arrived.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, flaw: unbounded-scan}
workload: {kind: list, keys: 2, clients-per-region: 2, think: 120ms, mix: {append: 60, read: 40}}
duration: 5s
expect: {converged: violated, list: violated}
twin:
  strategy: {kind: crdt}
  expect: {converged: holds}
