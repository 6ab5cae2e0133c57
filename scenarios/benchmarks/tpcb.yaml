# TPC-B on three continents, while one region is cut off. These are no official TPC results.
# The script also runs under pgbench.
name: tpcb
about: >-
  TPC-B adds one amount to an account, a teller and a branch. Last-writer-wins loses some of these
  additions. With three counters, no transaction needs coordination.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws, ordered: true}

workload:
  kind: sql
  dialect: postgresql
  # `scale` is the number of branches. The specification has 100000 accounts in each.
  variables: {scale: 300, tellers: 10, accounts: 100}
  schema: tpcb/schema.sql
  data: tpcb/data.sql
  clients-per-region: 4
  think: 400ms
  transactions:
    - {name: post, pgbench: tpcb/post.sql}

duration: 10s
faults:
  - {at: 3s, for: 4s, isolate: ap-southeast-1}

# The consistency conditions of clause 2.3.2.
invariants:
  - name: accounts add up
    sql: SELECT sum(balance) - (SELECT sum(balance) FROM branches) FROM accounts
    expect: "== 0"
    message: the accounts and the branches differ by {}
  - name: tellers add up
    sql: |
      SELECT id, balance FROM branches
      WHERE balance <> (SELECT sum(balance) FROM tellers WHERE branch = branches.id)
  - name: history adds up
    sql: SELECT sum(balance) - (SELECT coalesce(sum(delta), 0) FROM history) FROM branches
    expect: "== 0"
    message: the branches and the history differ by {}

variants:
  - {name: async primary, strategy: {kind: async-primary}}
  - name: crdt
    strategy: {kind: crdt}
    expect: &broken {accounts add up: violated, tellers add up: violated, history adds up: violated}
  - {name: quorum, strategy: {kind: quorum}, expect: *broken}
  - {name: raft, strategy: {kind: raft, preferred: us-east-1}}
  - {name: commit-wait, strategy: {kind: commit-wait, leaders: us-east-1}}
  # The cheapest safe design. Nothing waits for another region.
  - name: counters
    strategy: {kind: crdt, delta-columns: [accounts.balance, tellers.balance, branches.balance]}
