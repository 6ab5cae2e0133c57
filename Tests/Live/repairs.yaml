# Each action on links, as a step of a runbook. Region a goes on writing.
regions: [a, b, c]
network: {latency: 10ms}
strategy: {preset: postgres-logical}
workload:
  kind: sql
  dialect: postgresql
  clients-per-region: 1
  timeout: 60s
  schema: |
    CREATE TABLE teams (id integer PRIMARY KEY, name text);
    CREATE TABLE players (id serial PRIMARY KEY, team integer REFERENCES teams ON DELETE CASCADE);
  data: INSERT INTO teams VALUES (1, 'red'), (2, 'blue'); INSERT INTO players (team) VALUES (1), (2);
duration: 18s
script:
  - {at: 100ms, client: a/0, sql: CREATE TABLE notes (id integer PRIMARY KEY)}
  - {at: 100ms, client: b/0, sql: CREATE TABLE notes (id integer PRIMARY KEY)}
  - {at: 100ms, client: c/0, sql: CREATE TABLE notes (id integer PRIMARY KEY)}
  - {at: 200ms, client: b/0, sql: ALTER TABLE teams ADD CONSTRAINT small CHECK (id < 9)}
  - {at: 1500ms, client: a/0, sql: "INSERT INTO teams VALUES (9, 'skipped')"}
  - {at: 6500ms, client: b/0, sql: ALTER TABLE teams DROP CONSTRAINT small}
  - {at: 7300ms, client: a/0, sql: "INSERT INTO teams VALUES (3, 'during the copy')"}
  - {at: 7400ms, client: a/0, sql: INSERT INTO players (team) VALUES (3)}
  - {at: 7500ms, client: a/0, sql: DELETE FROM teams WHERE id = 2}
  - {at: 17s, client: a/0, sql: "INSERT INTO notes VALUES (1); INSERT INTO players (team) VALUES (9)"}
runbook:
  level: automatic
  when: {at: 0s}
  detect: 0s
  decide: 0s
  steps:
    - {do: wait, for: 1s}
    - {do: skip-transaction, takes: 1s, errors: 0%, link: &link {from: a, to: b}, then: {drained: *link}}
    - {do: wait, for: 3s}
    - {do: resync, table: teams, takes: 1s, errors: 0%, link: *link, then: {drained: *link}}
    - {do: remove-member, region: c, takes: 1s, errors: 0%, then: {removed: c}}
    - {do: refresh-subscription, takes: 100ms, errors: 0%, link: *link, then: {drained: *link}}
    - {do: invalidate-slot, takes: 100ms, errors: 0%, link: *link, then: {stopped: *link}}
    - {do: subscribe, copy-data: false, takes: 100ms, errors: 0%, link: *link, then: {drained: *link}}
