name: shop
about: >-
  Under last-writer-wins, a shop sells more than its stock and accepts a coupon twice. Each side of
  a partition checks its own copy of the rows. Consensus refuses orders in the isolated region, and
  loses nothing.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload:
  kind: sql
  schema: shop.sql
  data: shop-data.sql
  clients-per-region: 2
  think: 150ms
  transactions:
    - name: checkout
      weight: 5
      params:
        order: uuid
        customer: {from: customers.id}
        item: {from: stock.id, distribution: zipf}
        quantity: {range: [1, 3]}
      sql: |
        SELECT available FROM stock WHERE id = :item;
        ABORT IF :available < :quantity;
        UPDATE stock SET available = available - :quantity WHERE id = :item;
        INSERT INTO orders VALUES (:order, :customer, :item, :quantity, NULL);
    - name: redeem
      weight: 3
      params:
        order: uuid
        customer: {from: customers.id}
        code: {from: coupons.code}
      sql: |
        SELECT used FROM coupons WHERE code = :code;
        ABORT IF :used;
        UPDATE coupons SET used = 1 WHERE code = :code;
        UPDATE stock SET available = available - 1 WHERE id = 4;
        INSERT INTO orders VALUES (:order, :customer, 4, 1, :code);
    - name: browse
      params: {item: {from: stock.id}}
      sql: SELECT available FROM stock WHERE id = :item
duration: 8s
faults:
  - {at: 500ms, for: 5s, isolate: ap-southeast-1}
invariants:
  - name: not oversold
    sql: |
      SELECT stock.id, received, sum(quantity) AS sold
      FROM stock JOIN orders ON item = stock.id
      GROUP BY stock.id HAVING sold > received
  - name: coupon used once
    sql: |
      SELECT code, count(*) AS uses
      FROM coupons JOIN orders ON coupon = code
      GROUP BY code HAVING uses > 1
variants:
  - name: last-writer-wins
    strategy: {preset: pglogical}
    expect: {not oversold: violated, coupon used once: violated, availability: "== 100%"}
  - name: consensus
    strategy: {kind: raft}
    expect: {no-lost-writes: holds, no-lost-updates: holds, availability: "< 100%"}
