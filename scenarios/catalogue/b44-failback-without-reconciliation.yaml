name: b44-failback-without-reconciliation
bug:
  id: B44
  title: Failback without reconciliation loses writes
  source: >-
    GitHub, "October 21 post-incident analysis", 2018
about: >-
  Failing back before the logs are reconciled discards the writes made on the new primary. An
  operator fails over from an isolated region, and then fails back to it. The old primary resumes
  from its own log, and the writes accepted elsewhere in the meantime are rolled back.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: manual, fencing: false}
workload: {kind: set, keys: 1, clients-per-region: 3, think: 100ms, mix: {insert: 80, read: 20}}
duration: 10s
faults:
  - {at: 2s, for: 4s, isolate: us-east-1}
  - {at: 3s, fail-over: us-west-2}
  - {at: 5s, fail-over: us-east-1}
expect: {no-lost-writes: violated, rpo: "> 0s"}
twin:
  strategy: {kind: async-primary, failover: manual, fencing: false, failback: reapply}
  expect: {no-lost-writes: holds, converged: holds, rpo: "== 0s"}
