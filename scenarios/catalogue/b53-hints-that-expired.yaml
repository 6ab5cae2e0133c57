name: b53-hints-that-expired
bug:
  id: B53
  title: Hints expire before a region returns
  source: >-
    Apache Cassandra, documentation of hints (max_hint_window) and of repair
about: >-
  A replica misses writes permanently when it is unreachable for longer than the hint window. Other
  regions store hints for the unreachable region, but only for a limited time. No error reports the
  expired hints, and only a repair can deliver the missing writes.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: quorum, r: 1, w: 1, read-repair: false, hint-ttl: 1s}
workload: {kind: register, keys: 200, clients-per-region: 3, think: 40ms, mix: {read: 30, write: 70}}
duration: 10s
faults: [{at: 2s, for: 6s, isolate: eu-west-1}]
expect: {converged: violated}
twin:
  strategy: {kind: quorum, r: 1, w: 1, read-repair: false, hint-ttl: 1s, anti-entropy: 1s}
  expect: {converged: holds}
