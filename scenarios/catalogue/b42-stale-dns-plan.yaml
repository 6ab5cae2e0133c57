name: b42-stale-dns-plan
bug:
  id: B42
  title: A stale DNS plan is applied, then deleted
  source: >-
    Amazon Web Services, "Summary of the Amazon DynamoDB Service Disruption in the Northern Virginia
    (US-EAST-1) Region", 2025
about: >-
  A race between two DNS enactors leaves an endpoint with an empty DNS record. The enactors apply
  numbered plans, and each checks the plan number only when it picks up a plan. One enactor is
  delayed and overwrites a newer plan with an old one. The other then deletes the old plan as
  obsolete. The record is now empty, and the enactors can no longer determine which plan is newer.
seed: 1
regions: [us-east-1, us-west-2]
network: {preset: aws}
strategy: {kind: crdt}
workload: {kind: register, keys: 5, clients-per-region: 5, think: 400ms}
duration: 45s
traffic:
  provider: route53
  policy: latency
  ttl: 2s
  negative-ttl: 2s
  plans: {every: 1s, enactors: 2, applying: 1s, cleanup: 2s, keeps: 2, check: at-start}
faults:
  - {every: 9s, from: 2s, for: 8s, stale-plan: true}
expect: {record-regressions: "> 0", availability: "< 99%"}
twin:
  traffic:
    provider: route53
    policy: latency
    ttl: 2s
    negative-ttl: 2s
    plans: {every: 1s, enactors: 2, applying: 1s, cleanup: 2s, keeps: 2, check: at-apply}
  expect: {record-regressions: "== 0", availability: ">= 99%", converged: holds}
