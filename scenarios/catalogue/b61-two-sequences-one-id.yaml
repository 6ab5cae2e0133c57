name: b61-two-sequences-one-id
bug:
  id: B61
  title: Two sequences issue the same ID
  source: >-
    pglogical issue 389, 2022 (github.com/2ndQuadrant/pglogical/issues/389)
about: >-
  An insert overwrites an unrelated row. Sequences are not replicated, so two regions give the same
  ID to different orders. Last-writer-wins treats them as one row. The fixed configuration
  interleaves the sequences.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {preset: pglogical}
workload:
  kind: sql
  isolation: serial
  clients-per-region: 1
  schema: |
    CREATE TABLE orders (id INTEGER PRIMARY KEY, customer TEXT);
duration: 3s
script:
  - {at: 1s, client: us-east-1/0, sql: "INSERT INTO orders VALUES (nextval('orders'), 'ada')"}
  - {at: 1s, client: eu-west-1/0, sql: "INSERT INTO orders VALUES (nextval('orders'), 'bob')"}
invariants:
  - name: both orders exist
    sql: SELECT id, customer FROM orders WHERE (SELECT count(*) FROM orders) < 2
    when: at-end
expect: {both orders exist: violated, converged: holds}
twin:
  strategy: {preset: pglogical, sequences: interleaved}
  expect: {both orders exist: holds, converged: holds}
