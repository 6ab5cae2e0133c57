name: b49-state-transfer-forgets
bug:
  id: B49
  title: State transfer truncates the log too early
  source: >-
    Vanlightly, "Paper: VR Revisited - State Transfer", 2022, on Liskov and Cowling, "Viewstamped Replication Revisited", 2012,
    section 5.2
about: >-
  Viewstamped Replication loses committed writes when state transfer truncates the log before the
  new state arrives. The primary r0 commits its last writes with only r1 and r2, and is then
  isolated. r1 starts the next view, but r2 learns only that the view exists. r2 truncates its log
  to its commit number and requests the rest, but gets no reply. Then r1 becomes unreachable too,
  and the remaining three regions continue without the acknowledged writes.
seed: 1
regions: [r0, r1, r2, r3, r4]
network: {latency: 30ms}
strategy: {kind: viewstamped, truncate: at-once}
workload: {kind: set, keys: 5, clients-per-region: 20, think: 50ms, timeout: 1s}
duration: 10s
faults:
  - {at: 4400ms, one-way: {from: r0, to: r3}}
  - {at: 4400ms, one-way: {from: r0, to: r4}}
  - {at: 5s, isolate: r0}
  - {at: 5s, one-way: {from: r1, to: r3}}
  - {at: 5s, one-way: {from: r1, to: r4}}
  - {at: 5s, one-way: {from: r2, to: r1}}
  # r2 learns of the new view in the gap between the next two faults.
  - {at: 5s, for: 1050ms, one-way: {from: r1, to: r2}}
  - {at: 6350ms, one-way: {from: r1, to: r2}}
expect: {set: violated}
twin:
  strategy: {kind: viewstamped}
  expect: {set: holds}
