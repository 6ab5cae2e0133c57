# A failover that loses writes, beside a quorum that does not. Tests depend on this content.
name: quickstart
about: >-
  The same clients, the same 10 s cut around the first region, two designs. A primary that answers
  before it has replicated loses acknowledged inserts when another region takes over; a quorum does
  not.
seed: 42
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: set, keys: 2, clients-per-region: 10, rate: 40/s, mix: {insert: 80, read: 20}}
duration: 25s
faults:
  - {at: 5s, for: 10s, isolate: us-east-1}

strategy: {kind: async-primary, failover: automatic, fencing: false}
variants:
  - name: failover without fencing
    expect: {no-lost-writes: violated, set: violated, converged: holds, lost-acknowledged-writes: "> 0"}
  - name: quorum
    strategy: {kind: quorum, linearizable: true}
    expect: {no-lost-writes: holds, set: holds, converged: holds, lost-acknowledged-writes: "== 0"}
