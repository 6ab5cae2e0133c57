name: b52-agreed-in-one-data-center
bug:
  id: B52
  title: A compare-and-set is serialized in only one data center
  source: >-
    Apache Cassandra, documentation of LOCAL_SERIAL; CASSANDRA-5797
about: >-
  Two conflicting compare-and-set operations both succeed when each data center runs Paxos
  separately. Each data center decides the conditional write with its own majority, and both find
  that the condition holds. Both clients are told that they succeeded, but one update is lost.
seed: 1
regions: [us-east-1, us-east-2, us-west-2, eu-west-1, eu-west-2, eu-central-1]
network: {preset: aws}
strategy:
  kind: quorum
  datacenters: [[us-east-1, us-east-2, us-west-2], [eu-west-1, eu-west-2, eu-central-1]]
  n: 3
  compare-and-set: paxos
  serial-level: local-serial
workload: {kind: register, keys: 2, clients-per-region: 2, think: 50ms, mix: {read: 30, write: 10, cas: 60}}
duration: 12s
expect: {no-lost-updates: violated}
twin:
  strategy: {kind: quorum, linearizable: true, compare-and-set: paxos}
  expect: {no-lost-updates: holds, linearizable: holds}
