# Run it with `splitbrain run FILE`. `splitbrain explain KEY` describes any key.
name: tickets
about: A theatre sells eight seats from three regions, while one region is cut off.
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload:
  kind: sql
  dialect: postgresql
  clients-per-region: 3
  think: 300ms  # between a client's requests
  schema: |
    CREATE TABLE tickets (id uuid PRIMARY KEY, seat integer);
    CREATE TABLE reviews (id uuid PRIMARY KEY);
  transactions:
    - name: book
      weight: 3  # three bookings for each review
      params: {id: uuid, seat: {range: [1, 8]}}
      sql: |
        SELECT count(*) AS taken FROM tickets WHERE seat = :seat;
        ABORT IF :taken > 0;
        INSERT INTO tickets VALUES (:id, :seat);
    - name: review
      params: {id: uuid}
      sql: INSERT INTO reviews VALUES (:id)
duration: 12s
faults: [{at: 500ms, for: 6s, isolate: us-east-1}]
invariants:  # rules: each query must return no rows
  - name: sold once
    sql: SELECT seat FROM book GROUP BY seat HAVING count(*) > 1
    over: responses
    message: "it confirmed {} of the seats twice"
variants:  # the designs to test
  - {name: primary, strategy: {kind: async-primary, failover: automatic, fencing: false}}
  - {name: crdt, strategy: {kind: crdt}}
  - {name: quorum, strategy: {kind: quorum}}
