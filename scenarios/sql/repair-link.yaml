name: repair-link
about: >-
  Both regions take the same SKU during a partition, so both links stop. Skipping the two transactions
  restarts the links, but the regions keep different rows. Renaming the SKU in one region lets the other's
  row in. That region then has every row, and a copy of its table repairs the other.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {preset: postgres-logical}
workload:
  kind: sql
  dialect: postgresql
  schema: items.sql
  clients-per-region: 1
duration: 40s
faults:
  - {at: 1s, for: 3s, isolate: eu-west-1}
variants:
  - name: skip on both sides
    script:
      - &lamp {at: 2s, client: us-east-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'lamp', 'A1')"}
      - &desk {at: 3s, client: eu-west-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'desk', 'A1')"}
    runbook:
      level: automatic
      decide: 5s
      when: {stopped: {from: us-east-1, to: eu-west-1}}
      steps:
        - name: Skip in eu-west-1
          do: skip-transaction
          takes: 3s
          errors: 0%
          link: &west {from: us-east-1, to: eu-west-1}
          then: {drained: *west}
        - name: Skip in us-east-1
          do: skip-transaction
          takes: 3s
          errors: 0%
          link: &east {from: eu-west-1, to: us-east-1}
          then: {drained: *east}
    expect: {converged: violated, no-stopped-links: holds}
  - name: rename and copy
    script:
      - *lamp
      - *desk
      - {at: 6s, client: us-east-1/0, sql: "UPDATE items SET sku = 'A2' WHERE name = 'lamp'"}
    runbook:
      level: automatic
      decide: 5s
      when: {stopped: *west}
      steps:
        - name: Wait until us-east-1 has every row of eu-west-1
          do: verify
          then: {drained: *east}
        - name: Replace the rows of eu-west-1
          do: resync
          takes: 3s
          errors: 0%
          link: *west
          table: items
          then: {drained: *west}
    expect: {converged: holds, no-lost-writes: holds}
