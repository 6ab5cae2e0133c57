name: b45-retry-storm-outlives-its-cause
bug:
  id: B45
  title: A retry storm outlasts its cause
  source: >-
    TigerBeetle, note on metastable lag, June 2025; AWS, summary of the October 2025 disruption in us-east-1
    (congestive collapse in EC2). The mechanism: Bronson et al., "Metastable Failures in Distributed Systems",
    HotOS 2021; Huang et al., "Metastable Failures in the Wild", OSDI 2022
about: >-
  A retry storm keeps two regions overloaded after the outage that caused it has ended. Each region
  runs at 70 % utilisation. One fails for 20 s, and its clients move to the other. Each read that
  times out is retried up to three times. After the region recovers, the client load is unchanged.
  However, retries and abandoned requests keep the wait in both queues above the client timeout (a
  metastable failure).
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt}
places:
  - {name: new-york, near: us-east-1, clients: 80, access: 8ms}
  - {name: london, near: eu-west-2, clients: 80, access: 8ms}
traffic:
  provider: custom
  policy: latency
  ttl: 5s
  health-check: {interval: 2s, timeout: 2s}
capacity: {replicas: 4, rate: 5/s}
workload:
  {kind: register, keys: 10, rate: 28/s, timeout: 1s, mix: {read: 95, write: 5}, retries: {attempts: 4}}
duration: 80s
faults:
  - {at: 15s, for: 20s, outage: us-east-1}
expect: {final-availability: "< 50%"}
twin:
  capacity: {replicas: 4, rate: 5/s, shed: queue, queue: 8}
  workload:
    kind: register
    keys: 10
    rate: 28/s
    timeout: 1s
    mix: {read: 95, write: 5}
    retries: {attempts: 4, budget: 10%}
  expect: {final-availability: "> 80%", converged: holds}
