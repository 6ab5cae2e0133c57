# TPC-C on three continents, while one region is cut off. These are no official TPC results.
#
#   splitbrain run tpcc
#   splitbrain curve tpcc --max-rate
#
# The scripts also run under pgbench.
name: tpcc
about: >-
  TPC-C's five transactions and twelve consistency conditions, with orders for each warehouse from all regions.
  Last-writer-wins breaks the conditions. Counters repair the payments, but orders and deliveries
  need coordination or a home for each warehouse.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws, ordered: true}

workload:
  kind: sql
  dialect: postgresql
  # `scale` is the number of warehouses. The specification has 10 districts, 3000 customers in each, and 100000 items.
  variables: {scale: 30, districts: 2, customers: 10, items: 50}
  schema: tpcc/schema.sql
  data: tpcc/data.sql
  clients-per-region: 3
  think: 500ms
  transactions:
    - {name: new_order, pgbench: tpcc/new_order.sql, weight: 45}
    - {name: payment, pgbench: tpcc/payment.sql, weight: 43}
    - {name: order_status, pgbench: tpcc/order_status.sql, weight: 4}
    - {name: delivery, pgbench: tpcc/delivery.sql, weight: 4}
    - {name: stock_level, pgbench: tpcc/stock_level.sql, weight: 4}

duration: 8s
faults:
  - {at: 2s, for: 4s, isolate: ap-southeast-1}

# The consistency conditions of clause 3.3.2. Each query returns the rows that break one.
invariants:
  - name: 1 warehouse sales
    sql: |
      SELECT w_id, w_ytd FROM warehouse
      WHERE w_ytd <> (SELECT sum(d_ytd) FROM district WHERE d_w_id = w_id)
  - name: 2 next order
    sql: |
      SELECT d_w_id, d_id, d_next_o_id FROM district
      WHERE d_next_o_id - 1 <> (SELECT max(o_id) FROM orders WHERE o_w_id = d_w_id AND o_d_id = d_id)
         OR d_next_o_id - 1 <> (SELECT max(no_o_id) FROM new_order WHERE no_w_id = d_w_id AND no_d_id = d_id)
  - name: 3 no gap in new orders
    sql: |
      SELECT no_w_id, no_d_id FROM new_order GROUP BY no_w_id, no_d_id
      HAVING max(no_o_id) - min(no_o_id) + 1 <> count(*)
  - name: 4 district lines
    sql: |
      SELECT d_w_id, d_id FROM district
      WHERE (SELECT sum(o_ol_cnt) FROM orders WHERE o_w_id = d_w_id AND o_d_id = d_id)
         <> (SELECT count(*) FROM order_line WHERE ol_w_id = d_w_id AND ol_d_id = d_id)
  - name: 5 new until delivered
    sql: |
      SELECT o_w_id, o_d_id, o_id FROM orders
      WHERE (o_carrier_id IS NULL)
         <> EXISTS (SELECT FROM new_order WHERE no_w_id = o_w_id AND no_d_id = o_d_id AND no_o_id = o_id)
  - name: 6 order lines
    sql: |
      SELECT o_w_id, o_d_id, o_id, o_ol_cnt FROM orders
      WHERE o_ol_cnt <> (SELECT count(*) FROM order_line WHERE ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id)
  - name: 7 lines delivered
    sql: |
      SELECT ol_w_id, ol_d_id, ol_o_id, ol_number
      FROM order_line JOIN orders ON o_w_id = ol_w_id AND o_d_id = ol_d_id AND o_id = ol_o_id
      WHERE (ol_delivery_d IS NULL) <> (o_carrier_id IS NULL)
  - name: 8 warehouse history
    sql: |
      SELECT w_id, w_ytd FROM warehouse
      WHERE w_ytd <> (SELECT sum(h_amount) FROM history WHERE h_w_id = w_id)
  - name: 9 district history
    sql: |
      SELECT d_w_id, d_id, d_ytd FROM district
      WHERE d_ytd <> (SELECT sum(h_amount) FROM history WHERE h_w_id = d_w_id AND h_d_id = d_id)
  - name: 10 customer balance
    sql: |
      SELECT c_w_id, c_d_id, c_id, c_balance FROM customer
      WHERE c_balance
        + (SELECT sum(h_amount) FROM history WHERE h_c_w_id = c_w_id AND h_c_d_id = c_d_id AND h_c_id = c_id)
        <> (SELECT coalesce(sum(ol_amount), 0)
            FROM orders JOIN order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
            WHERE o_w_id = c_w_id AND o_d_id = c_d_id AND o_c_id = c_id AND ol_delivery_d IS NOT NULL)
  # As printed, this condition holds only until the first Delivery. This form counts the deliveries.
  - name: 11 delivered orders
    sql: |
      SELECT d_w_id, d_id FROM district
      WHERE (SELECT count(*) FROM orders WHERE o_w_id = d_w_id AND o_d_id = d_id)
          - (SELECT count(*) FROM new_order WHERE no_w_id = d_w_id AND no_d_id = d_id)
         <> :customers * 7 / 10 + (SELECT sum(c_delivery_cnt) FROM customer WHERE c_w_id = d_w_id AND c_d_id = d_id)
  - name: 12 customer payments
    sql: |
      SELECT c_w_id, c_d_id, c_id, c_balance, c_ytd_payment FROM customer
      WHERE c_balance + c_ytd_payment
        <> (SELECT coalesce(sum(ol_amount), 0)
            FROM orders JOIN order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
            WHERE o_w_id = c_w_id AND o_d_id = c_d_id AND o_c_id = c_id AND ol_delivery_d IS NOT NULL)

variants:
  - {name: async primary, strategy: {kind: async-primary}}
  - name: crdt
    strategy: {kind: crdt}
    expect: &broken
      {1 warehouse sales: violated, 2 next order: judged, 3 no gap in new orders: judged, 4 district lines: judged,
       5 new until delivered: judged, 6 order lines: judged, 7 lines delivered: judged, 8 warehouse history: judged,
       9 district history: judged, 10 customer balance: judged, 11 delivered orders: judged, 12 customer payments: judged}
  - {name: quorum, strategy: {kind: quorum}, expect: {<<: *broken, foreign-keys: judged}}
  - {name: raft, strategy: {kind: raft, preferred: us-east-1}}
  - {name: commit-wait, strategy: {kind: commit-wait, leaders: us-east-1}}
  # The cheapest safe design in which every region serves every warehouse. Payments stay local.
  - name: coordinated
    strategy:
      kind: crdt
      delta-columns: [warehouse.w_ytd, district.d_ytd, customer.c_balance, customer.c_ytd_payment]
      coordinated: [new_order, delivery]
  # Each warehouse runs its transactions in one region. Remote payments still need the customers' counters.
  - name: homes
    strategy: {kind: crdt, delta-columns: [customer.c_balance, customer.c_ytd_payment]}
    homes: {by: {new_order: w, payment: w, delivery: w}}
  # Each warehouse's rows are led from its home, and only that region votes for them. Only remote orders and payments wait for another.
  - name: rows at home
    strategy: {kind: commit-wait, clock: hybrid, reads: lease, leaders: homes, voters: 1}
    homes:
      local: 100%   # Each region's clients use the warehouses there.
      by: {new_order: w, payment: w, delivery: w}
      rows: {warehouse: w_id, district: d_w_id, customer: c_w_id, history: h_w_id, stock: s_w_id, orders: o_w_id,
             new_order: no_w_id, order_line: ol_w_id}
