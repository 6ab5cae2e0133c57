name: b67-a-cascade-is-not-certified
bug:
  id: B67
  title: Certification misses a conflict with a cascading delete
  source: >-
    MySQL Reference Manual on multi-primary Group Replication and cascading foreign keys, as quoted
    in Roundcube issue 7393, 2020 (github.com/roundcube/roundcubemail/issues/7393)
about: >-
  Two transactions that conflict through a cascading foreign key both commit. One region deletes a
  user while another inserts a contact of that user. Their write sets share no row, so both pass
  certification. The model leaves an orphan in every region, whereas the manual warns of members
  that differ. The fixed configuration also certifies foreign keys.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: certification, certify-foreign-keys: false}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TABLE users (id INTEGER PRIMARY KEY);
    CREATE TABLE contacts (id INTEGER PRIMARY KEY, owner INTEGER REFERENCES users ON DELETE CASCADE);
  data: |
    INSERT INTO users VALUES (1);
duration: 4s
script:
  - {at: 2s, client: us-east-1/0, sql: "DELETE FROM users WHERE id = 1"}
  - {at: 2s, client: eu-west-1/0, sql: "INSERT INTO contacts VALUES (1, 1)"}
expect: {foreign-keys: violated}
twin:
  strategy: {kind: certification}
  expect: {foreign-keys: holds, converged: holds}
