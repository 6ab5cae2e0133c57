name: directory
about: >-
  One region deletes a team while another adds a user to it, and then both register the same e-mail
  address. PostgreSQL's logical replication leaves an orphan and stops. pglogical leaves the orphan
  and discards one registration. With a single primary, the constraints refuse the later transaction.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
workload: {kind: sql, schema: directory.sql, data: directory-data.sql, clients-per-region: 1}
duration: 3s
script:
  - {at: 1s, client: us-east-1/0, sql: "DELETE FROM teams WHERE id = 2"}
  - {at: 1s, client: eu-west-1/0, sql: "INSERT INTO users (email, team) VALUES ('cy@example.com', 2)"}
  - {at: 2s, client: us-east-1/0, sql: "INSERT INTO users (email) VALUES ('di@example.com')"}
  - {at: 2s, client: eu-west-1/0, sql: "INSERT INTO users (email) VALUES ('di@example.com')"}
variants:
  - name: logical-replication
    strategy: {preset: postgres-logical}
    expect: {foreign-keys: violated, no-stopped-links: violated, converged: violated}
  - name: last-writer-wins
    strategy: {preset: pglogical}
    expect: {foreign-keys: violated, discarded-writes: "> 0"}
  - name: single-primary
    strategy: {kind: async-primary}
    expect: {no-lost-writes: holds}
