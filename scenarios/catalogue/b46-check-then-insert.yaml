name: b46-check-then-insert
bug:
  id: B46
  title: Check-then-insert gives one name to two users
  source: >-
    Kingsbury, "Jepsen: Dgraph 1.0.2", 2018 (duplicate records under concurrent upserts)
about: >-
  Two users get the same unique name when each region checks availability locally. A client checks
  that the name is free in its own region, and then claims it. Concurrent clients in two regions
  both find the name free, and both claims succeed.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt}
workload: {kind: uniqueness, names: 50, clients-per-region: 3, think: 60ms}
duration: 6s
expect: {uniqueness: violated, converged: holds}
twin:
  strategy: {kind: quorum, linearizable: true, compare-and-set: paxos}
  expect: {uniqueness: holds, converged: holds}
