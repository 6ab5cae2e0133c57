# SmallBank on three continents, while one region is cut off.
# The scripts also run under pgbench.
name: smallbank
about: >-
  SmallBank's five programs on saving and checking balances. Last-writer-wins creates and destroys
  money. Counters preserve it, but the two programs that take savings also need coordination.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws, ordered: true}

workload:
  kind: sql
  # The paper runs each program as a stored procedure.
  runs: beside-data
  dialect: postgresql
  # `scale` is the number of customers, and 90 % of the calls go to the first `hot`. Both are the paper's.
  variables: {scale: 18000, hot: 1000}
  schema: smallbank/schema.sql
  data: smallbank/data.sql
  clients-per-region: 4
  think: 400ms
  transactions:
    - {name: balance, pgbench: smallbank/balance.sql}
    - {name: deposit_checking, pgbench: smallbank/deposit_checking.sql}
    - {name: transact_saving, pgbench: smallbank/transact_saving.sql}
    - {name: amalgamate, pgbench: smallbank/amalgamate.sql}
    - {name: write_check, pgbench: smallbank/write_check.sql}

duration: 10s
faults:
  - {at: 3s, for: 4s, isolate: ap-southeast-1}

invariants:
  - name: money adds up
    sql: |
      SELECT (SELECT sum(balance) FROM saving) + (SELECT sum(balance) FROM checking)
        - (SELECT coalesce(sum(amount), 0) FROM ledger) - 200 * :scale
    expect: "== 0"
    message: the balances and the ledger differ by {}
  - name: savings not overdrawn
    sql: SELECT customer, balance FROM saving WHERE balance < 0

variants:
  - {name: async primary, strategy: {kind: async-primary}}
  - {name: crdt, strategy: {kind: crdt}, expect: {money adds up: violated}}
  - name: quorum
    strategy: {kind: quorum}
    expect: {money adds up: violated, savings not overdrawn: judged}
  - {name: raft, strategy: {kind: raft, preferred: us-east-1}}
  - {name: commit-wait, strategy: {kind: commit-wait, leaders: us-east-1}}
  # The cheapest safe design. Balances, deposits and checks stay local.
  - name: coordinated
    strategy: {kind: crdt, delta-columns: [checking.balance], coordinated: [transact_saving, amalgamate]}
