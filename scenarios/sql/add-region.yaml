name: add-region
about: >-
  A third region copies the rows of us-east-1, and then subscribes to eu-west-1. It silently misses
  what eu-west-1 commits between the two. It misses nothing if eu-west-1 writes only before the copy
  and after the subscription.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {preset: postgres-logical, members: [us-east-1, eu-west-1]}
workload:
  kind: sql
  dialect: postgresql
  schema: items.sql
  clients-per-region: 1
duration: 22s
faults:
  - {at: 3s, subscribe: {from: us-east-1, to: ap-southeast-1}, copy-data: true}
  - {at: 12s, subscribe: {from: eu-west-1, to: ap-southeast-1}, copy-data: false}
  - {at: 13s, subscribe: {from: ap-southeast-1, to: us-east-1}, copy-data: false}
  - {at: 13s, subscribe: {from: ap-southeast-1, to: eu-west-1}, copy-data: false}
variants:
  - name: every region writes
    script:
      - {at: 1s, client: eu-west-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'chair')"}
      - {at: 9s, client: us-east-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'desk')"}
      - {at: 10s, client: eu-west-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'lamp')"}
      - {at: 20s, client: ap-southeast-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'rug')"}
    expect: {converged: violated, no-stopped-links: holds}
  - name: only the source writes
    script:
      - {at: 1s, client: eu-west-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'chair')"}
      - {at: 9s, client: us-east-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'desk')"}
      - {at: 19s, client: eu-west-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'lamp')"}
      - {at: 20s, client: ap-southeast-1/0, sql: "INSERT INTO items VALUES (gen_random_uuid(), 'rug')"}
    expect: {converged: holds}
