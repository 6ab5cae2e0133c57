name: b51-a-command-that-is-sent-again
bug:
  id: B51
  title: A duplicated command is committed twice
  source: >-
    Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.3
about: >-
  Raft applies an increment twice when the leader does not deduplicate requests. Network duplication
  or a client retry can deliver a request to the leader twice. Both copies are logged and committed.
  Every replica has the same log, and the counter is too high.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: raft, deduplicate: false}
workload: {kind: counter, keys: 2, clients-per-region: 6, think: 20ms}
duration: 8s
faults: [{at: 2s, for: 4s, duplicate: 20%, within: 300ms}]
expect: {counter: violated}
twin:
  strategy: {kind: raft}
  expect: {counter: holds}
