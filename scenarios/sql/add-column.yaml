name: add-column
about: >-
  A column is added to one region, and ten seconds later to the other. Meanwhile each row from the
  first region has a column that the second lacks, so its link stops. With replicated DDL, the column
  arrives before those rows.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {preset: pglogical}
workload:
  kind: sql
  dialect: postgresql
  schema: items.sql
  clients-per-region: 1
  rate: 50/s
  transactions:
    - name: add item
      params: {id: uuid}
      sql: INSERT INTO items (id, name) VALUES (:id, 'lamp')
duration: 16s
variants:
  - name: region by region
    script:
      - {at: 2s, client: us-east-1/0, sql: "ALTER TABLE items ADD COLUMN colour text"}
      - {at: 12s, client: eu-west-1/0, sql: "ALTER TABLE items ADD COLUMN colour text"}
    expect: {link-stops: "== 1", converged: holds}
  - name: replicated DDL
    script:
      - at: 2s
        client: us-east-1/0
        sql: SELECT pglogical.replicate_ddl_command('ALTER TABLE public.items ADD COLUMN colour text')
    expect: {link-stops: "== 0", converged: holds}
