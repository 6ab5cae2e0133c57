name: b01-lww-loses-increments
bug:
  id: B01
  title: Last-writer-wins loses read-modify-write increments
  source: >-
    Kingsbury, "Call me maybe: Riak", 2013 (sets kept in registers: most acknowledged adds lost), and
    "Call me maybe: Cassandra", 2013
about: >-
  Concurrent increments are lost when a counter is stored in a last-writer-wins register. Without a
  counter type, a client reads the register, adds to it and writes it back. Two concurrent clients
  read the same value. The write with the lower timestamp is discarded, along with its increment.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt, counter: none}
workload: {kind: counter, keys: 1, clients-per-region: 2, think: 100ms}
duration: 6s
expect: {counter: violated, converged: holds}
twin:
  strategy: {kind: crdt}
  expect: {counter: holds, converged: holds}
