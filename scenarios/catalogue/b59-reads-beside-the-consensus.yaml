name: b59-reads-beside-the-consensus
bug:
  id: B59
  title: Non-serial reads miss Paxos writes
  source: >-
    Apache Cassandra, documentation of SERIAL consistency
about: >-
  A read from one replica misses increments that consensus has already committed. Increments go
  through Paxos, but reads do not. An increment acknowledged before the read began may not have
  reached that replica, so the count is too low.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: quorum, compare-and-set: paxos, r: 1, w: 1}
workload: {kind: counter, keys: 6, clients-per-region: 5, think: 50ms, timeout: 5s}
duration: 20s
faults:
  - {at: 1s, for: 18s, delay: {min: 100ms, max: 900ms}, share: 40%}
expect: {counter-bounds: violated}
twin:
  strategy: {kind: quorum, compare-and-set: paxos, r: serial, w: 1}
  expect: {counter-bounds: holds, counter: holds}
