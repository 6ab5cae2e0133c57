name: b50-a-follower-that-hears-no-leader
bug:
  id: B50
  title: One broken link causes repeated leader elections
  source: >-
    Cloudflare, "A Byzantine failure in the real world", 2020 (etcd without pre-vote)
about: >-
  Without pre-vote, one broken link disrupts a Raft cluster with repeated elections. The link
  between the leader and one follower fails, but both can still reach the third region. The follower
  receives no heartbeats and keeps starting elections. It cannot win, but each new term deposes the
  current leader and stalls requests.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
strategy: {kind: raft, pre-vote: false, check-quorum: false, preferred: us-east-1}
workload: {kind: register, keys: 5, clients-per-region: 3, think: 50ms, timeout: 1s}
duration: 20s
faults:
  - {at: 2s, for: 16s, one-way: {from: us-east-1, to: eu-west-1}}
  - {at: 2s, for: 16s, one-way: {from: eu-west-1, to: us-east-1}}
# The follower serves nobody in either design, which leaves 1 - 16 s / 20 s / 3 = 73 %.
expect: {availability: "< 70%", linearizable: holds}
twin:
  strategy: {kind: raft, preferred: us-east-1}
  expect: {availability: "> 72%", linearizable: holds}
