name: b36-clocks-beyond-their-bound
bug:
  id: B36
  title: Clock skew exceeds the maximum offset
  source: >-
    Kingsbury, "Jepsen: CockroachDB beta-20160829", 2017 (causal reverse); "Jepsen: YugaByte DB 1.1.9", 2019
    (stale reads and read skew under clock skew)
about: >-
  Reads miss acknowledged writes when clock skew exceeds the configured maximum offset. Hybrid
  logical clocks order the transactions. A read treats a value as possibly earlier if its timestamp
  is ahead by less than the maximum offset. With more skew, a write acknowledged before the read
  began falls outside this uncertainty interval. The read misses that write but sees a later one
  (causal reverse). A commit wait that covers the real skew prevents the anomaly.
seed: 1
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
clocks: {skew: 100ms}
workload: {kind: causal-reverse, sets: 4, clients-per-region: 2, think: 15ms, timeout: 3s}
duration: 2s
strategy: {kind: commit-wait, clock: hybrid, clock-uncertainty: 5ms}
expect: {causal-reverse: violated}
twin:
  strategy: {kind: commit-wait, clock-uncertainty: 100ms}
  expect: {causal-reverse: holds}
