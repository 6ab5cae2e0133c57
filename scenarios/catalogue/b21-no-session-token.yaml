name: b21-no-session-token
bug:
  id: B21
  title: Reads go back in time when a client changes replica
  source: >-
    Kingsbury, "Jepsen: MongoDB 3.6.4", 2018 (causal sessions at weak concerns); Galera Cluster 12.1.2 (stale reads)
about: >-
  Without a session token, a client that changes replica loses read-your-writes and monotonic reads.
  Every replica serves reads from its local state, and the client carries no record of what it has
  seen. The next replica may not yet have the client's own write, or a value that the client has
  already read.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: async-primary, reads: local}
workload: {kind: register, keys: 4, clients-per-region: 3, think: 40ms, roam: 50%, mix: {read: 60, write: 40}}
duration: 6s
expect: {read-your-writes: violated, monotonic-reads: violated}
twin:
  strategy: {kind: async-primary, reads: global}
  expect: {read-your-writes: holds, monotonic-reads: holds}
