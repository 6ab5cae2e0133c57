# SQLite's dialect. The servers run its translation, and must end with the rows that SQLite computes.
name: translated
regions: [a, b]
network: {latency: 10ms}
strategy: {preset: postgres-streaming}
workload:
  kind: sql
  clients-per-region: 1
  timeout: 10s
  schema: |
    CREATE TABLE Item (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, n INT DEFAULT -1 CHECK (n BETWEEN -1 AND 99),
      twice INT AS (n * 2), sold BOOLEAN DEFAULT false, code BLOB DEFAULT X'01ff');
    CREATE TABLE note (id INTEGER PRIMARY KEY, item INT REFERENCES Item ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED, value TEXT);
    CREATE UNIQUE INDEX names ON Item (lower(name) DESC, n) WHERE n IS NOT NULL;
    CREATE VIEW plenty (label) AS SELECT name FROM Item WHERE n > 1;
    CREATE TRIGGER noted AFTER UPDATE OF n ON Item WHEN new.n IS NOT old.n BEGIN
      SELECT RAISE(ABORT, 'too many') WHERE new.n > 50;
      INSERT INTO note (item, value) VALUES (new.id, 'was ' || ifnull(old.n, 0));
    END;
duration: 2s
script:
  - at: 200ms
    client: a/0
    sql: |
      INSERT INTO item VALUES (NULL, 'Tea', 2, true, NULL), (NULL, 'j_m', NULL, 0, X'00');
      INSERT OR IGNORE INTO item (name) VALUES ('Tea'), ('it''s');
      INSERT INTO item (id, name, n) VALUES (1, 'Tea', 3) ON CONFLICT (id) DO UPDATE SET n = n + excluded.n WHERE n < 9;
      UPDATE OR ABORT item SET n = max(coalesce(n, 1), 4) - (1 - 2) * -(-3) WHERE name LIKE 'J!_%' ESCAPE '!' OR id IN ();
      INSERT INTO note (value) SELECT label FROM plenty WHERE label GLOB '[A-Z]*' AND label NOT LIKE 'x' || '%';
      INSERT INTO note (item) SELECT 1 UNION SELECT 2 INTERSECT SELECT 2;
      WITH r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < 3)
      INSERT INTO note (value) SELECT 'n' || count(*) FILTER (WHERE i > 1) FROM r, (SELECT 1) LEFT JOIN item;
      INSERT INTO note (value) SELECT CASE WHEN item IS NULL THEN 'first' END FROM note ORDER BY item LIMIT 1;
      DELETE FROM note WHERE item IN (SELECT id FROM item WHERE n < 0);
  - {at: 900ms, client: a/0, sql: UPDATE item SET n = 60}
