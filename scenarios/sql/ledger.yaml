name: ledger
about: >-
  Under last-writer-wins, balances no longer match the journal. Delta columns count every transfer,
  but two regions can spend the same money. Certification aborts one of two concurrent transfers,
  and both rules hold.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload:
  kind: sql
  isolation: serial   # The schema has triggers for SQLite, which runs each transaction whole.
  schema: ledger.sql
  data: ledger-data.sql
  clients-per-region: 2
  think: 200ms
  transactions:
    - name: transfer
      params: {id: uuid, payer: {choice: [1, 2]}, payee: {choice: [3, 4]}, amount: {range: [10, 30]}}
      sql: |
        SELECT balance FROM accounts WHERE id = :payer;
        ABORT UNLESS :balance >= :amount;
        INSERT INTO transfers VALUES (:id, :payer, :payee, :amount);
duration: 6s
faults:
  - {at: 500ms, for: 3s, isolate: ap-southeast-1}
invariants:
  - name: balances match the journal
    sql: |
      SELECT id, balance FROM accounts
      WHERE balance <> opening
        + (SELECT total(amount) FROM transfers WHERE payee = accounts.id)
        - (SELECT total(amount) FROM transfers WHERE payer = accounts.id)
  - name: no overdraft
    sql: SELECT id, balance FROM accounts WHERE balance < 0
variants:
  - name: last-writer-wins
    strategy: {preset: spock}
    expect: {balances match the journal: violated}
  - name: delta-columns
    strategy: {preset: spock, delta-columns: [accounts.balance]}
    expect: {balances match the journal: holds, no overdraft: violated}
  - name: certification
    strategy: {preset: galera}
    expect: {no-lost-writes: holds}
