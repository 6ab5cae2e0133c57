name: leader-placement
about: >-
  The location of the Raft leader determines write latency. A write needs a round trip from the
  client to the leader, and another from the leader to the nearest majority. Clients near a central
  leader have the lowest latency. A leader in a remote region makes both round trips longer.
seed: 17
regions: [us-east-1, us-west-2, eu-west-1, ap-southeast-1, sa-east-1]
network: {preset: aws}
workload: {kind: register, keys: 50, clients-per-region: 3, think: 300ms, mix: {read: 50, write: 50}}
duration: 20s
faults: []
strategy: {kind: raft, preferred: us-east-1}
variants:
  - name: leader in us-east-1
    expect: {linearizable: holds, converged: holds, p50: "< 200ms"}
  - name: leader in us-west-2
    strategy: {kind: raft, preferred: us-west-2}
    expect: {linearizable: holds, converged: holds, p50: "< 300ms"}
  - name: leader in ap-southeast-1
    strategy: {kind: raft, preferred: ap-southeast-1}
    expect: {linearizable: holds, converged: holds, p50: "> 300ms"}
