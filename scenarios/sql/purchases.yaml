name: purchases
about: >-
  A purchase reads a balance and writes it back. One PostgreSQL server at read committed loses some of the charges. A row lock or a
  stricter level prevents that, but neither reaches another region that accepts writes.
seed: 1
regions: [us-east-1, us-west-2]
network: {preset: aws}
strategy: {preset: postgres-streaming}
workload: &workload
  kind: sql
  dialect: postgresql
  schema: |
    CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL);
    CREATE TABLE purchases (id uuid PRIMARY KEY, account integer NOT NULL);
  data: INSERT INTO accounts SELECT id, 1000 FROM generate_series(1, 5) AS id
  clients-per-region: 2
  think: 100ms
  transactions:
    - name: purchase
      params: {account: {range: [1, 5]}, id: uuid}
      sql: |
        SELECT balance FROM accounts WHERE id = :account;
        UPDATE accounts SET balance = :balance - 1 WHERE id = :account;
        INSERT INTO purchases VALUES (:id, :account);
duration: 5s
invariants:
  - name: every purchase is charged
    sql: SELECT id, balance FROM accounts WHERE balance <> 1000 - (SELECT count(*) FROM purchases WHERE account = accounts.id)
variants:
  - name: read-committed
    expect: {no-lost-updates: violated, every purchase is charged: violated}
  - name: for-update
    workload: &locking
      <<: *workload
      transactions:
        - name: purchase
          params: {account: {range: [1, 5]}, id: uuid}
          sql: |
            SELECT balance FROM accounts WHERE id = :account FOR UPDATE;
            UPDATE accounts SET balance = :balance - 1 WHERE id = :account;
            INSERT INTO purchases VALUES (:id, :account);
    expect: {every purchase is charged: holds}
  - name: repeatable-read
    workload: {<<: *workload, isolation: repeatable-read, transaction-retries: 5, statement-delay: 5ms}
    expect: {every purchase is charged: holds}
  - name: for-update-active-active
    strategy: {preset: pglogical}
    workload: *locking
    expect: {no-lost-updates: violated, every purchase is charged: violated}
