# The servers run this SQL as it is written. Every region must end with the predicted rows.
name: shop
regions: [a, b]
network: {latency: 10ms}
workload:
  kind: sql
  dialect: postgresql
  clients-per-region: 1
  timeout: 10s
  schema: shop.sql
  data: |
    INSERT INTO stock (name, price, available) VALUES ('tea', 2.50, 5), ('caffè', 0.10, 1);
    INSERT INTO sales."Order" (item, "Quantity", price, placed) VALUES (1, 1, 2.50, '2020-02-02');
  transactions:
    - name: checkout
      params: {item: {choice: [1]}, quantity: {choice: [2]}, gift: {choice: [true]}}
      sql: |
        BEGIN ISOLATION LEVEL REPEATABLE READ;
        SELECT * FROM stock WHERE id = :item FOR UPDATE;
        ABORT UNLESS :available >= :quantity AND 'new' = ANY (:tags);
        WITH sold AS (UPDATE stock SET available = available - :quantity WHERE id = :id RETURNING id)
        INSERT INTO sales."Order" (item, "Quantity", price, gift)
        SELECT id, :quantity, :price, :gift FROM sold RETURNING id, state;
        INSERT INTO events VALUES (upper('é') || :id / 3, to_jsonb(:state < 'paid'));
        COMMIT;
duration: 3s
script:
  - {at: 200ms, client: a/0}
  - {at: 600ms, client: b/0}
  - {at: 1s, client: a/0}
  - at: 1400ms
    client: b/0
    sql: |
      SAVEPOINT s;
      INSERT INTO stock VALUES (DEFAULT, 'jam', 1, 1) RETURNING id;
      UPDATE stock SET available = -1;
      DELETE FROM stock;
      ROLLBACK TO s;
      SET CONSTRAINTS sales.item DEFERRED;
      INSERT INTO sales."Order" (item, "Quantity", price) VALUES (:id, 3, 0.10);
      INSERT INTO stock VALUES (:id, 'it''s \restrict', 0.10, 0, NULL, NULL);
  - at: 1800ms
    client: a/0
    sql: SAVEPOINT s; ABORT IF true; ROLLBACK TO s; DELETE FROM sales."Order"
invariants:
  - {name: exact totals, sql: 'SELECT id FROM sales."Order" WHERE total NOT IN (2.50, 5, 0.30)'}
variants:
  - {name: streaming, strategy: {preset: postgres-streaming}}
  - {name: logical, strategy: {preset: postgres-logical, sequences: interleaved}}
  - {name: pglogical, strategy: {preset: pglogical, sequences: interleaved}}
