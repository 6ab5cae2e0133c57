name: b43-ttl-ignored-after-failover
bug:
  id: B43
  title: Clients ignore the DNS TTL and write to the old primary
  source: >-
    AWS whitepaper "Disaster Recovery of Workloads on AWS" and Route 53 documentation (not all
    software honours a TTL); "Measuring TTL Violation of DNS Resolvers", PAM 2023 (share of
    resolvers that extend a TTL)
about: >-
  Clients that ignore the DNS TTL keep writing to the old primary after a failover, and lose those
  writes. The first region is isolated from the others. An operator promotes the second region and
  removes the first from DNS. Clients with a long-lived cache or an open connection stay with the
  old primary, which is not fenced and accepts their writes. The writes are discarded after the
  partition heals.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy: {kind: async-primary, failover: manual, fencing: false}
places:
  - {name: new-york, near: us-east-1, clients: 6, access: 8ms}
  - {name: london, near: eu-west-2, clients: 6, access: 8ms}
traffic:
  provider: route53
  policy: failover
  order: [us-east-1, eu-west-1, us-west-2]
  ttl: 5s
  health-check: {propagation: 1s}
  caches:
    - {share: 50%, kind: honours}
    - {share: 25%, kind: extends, floor: 300s}
    - {share: 25%, kind: kept-connection}
workload: {kind: set, keys: 1, think: 300ms, mix: {insert: 80, read: 20}}
duration: 30s
faults:
  - {at: 5s, for: 20s, isolate: us-east-1}
  - {at: 6s, promote: eu-west-1}
  - {at: 6s, for: 24s, route-away: us-east-1}
expect: {no-lost-writes: violated, failover-time: "< 10s", rpo: "> 10s"}
twin:
  strategy: {kind: async-primary, failover: manual, fencing: true, acknowledge: one}
  expect: {no-lost-writes: holds, converged: holds, rpo: "== 0s", failover-time: "< 10s"}
