# Run it with `splitbrain run FILE --html report.html`. Then put in your own
# tables, transactions and invariants. `splitbrain explain KEY` describes any key.
name: balance
about: >-
  Transfers between eight accounts, while one region is cut off. Last-writer-wins
  creates and destroys money. Counters preserve the total, but allow overdrafts.
  Consensus prevents both, at the cost of latency and availability.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}

workload:
  kind: sql
  dialect: postgresql
  clients-per-region: 2
  think: 400ms
  schema: |
    CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL);
  data: |
    INSERT INTO accounts SELECT id, 100 FROM generate_series(1, 8) id;
  transactions:
    - name: transfer
      params:
        payer: {from: accounts.id, distribution: zipf}
        payee: {from: accounts.id}
        amount: {range: [1, 80]}
      sql: |
        SELECT balance FROM accounts WHERE id = :payer;
        ABORT IF :balance < :amount;
        UPDATE accounts SET balance = balance - :amount WHERE id = :payer;
        UPDATE accounts SET balance = balance + :amount WHERE id = :payee;

duration: 15s
faults:
  - {at: 4s, for: 7s, isolate: us-east-1}

# Each query runs in every region at the end. In a message, {} is its value.
invariants:
  - name: total
    sql: SELECT sum(balance) FROM accounts
    expect: "== 800"
    message: the accounts hold {} of 800
  - name: no overdraft
    sql: SELECT min(balance) FROM accounts
    expect: ">= 0"
    message: the lowest balance is {}

# A violation fails the run, unless the variant's `expect:` predicts it.
variants:
  # A failover rolls back whole transactions, although they were acknowledged.
  - name: primary
    strategy: {kind: async-primary, failover: automatic, fencing: false}
  # Of two concurrent changes of a balance, only the later one remains.
  - name: crdt
    strategy: {kind: crdt}
    expect: {total: violated}
  # Two transfers can read the same balance, even without a partition.
  - name: quorum
    strategy: {kind: quorum}
    expect: {total: violated}
  # Every change counts, but both sides of the partition spend the same money.
  - name: crdt counters
    strategy: {kind: crdt, delta-columns: [accounts.balance]}
    expect: {no overdraft: judged}
  # The fix: one order for all transactions. Each one waits for a second region,
  # and the clients of the isolated region get no service.
  - name: raft
    strategy: {kind: raft}
    expect: {no-lost-writes: holds}
