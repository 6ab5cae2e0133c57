-- 200 rows for each unit of :scale.
WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40 * :scale)
INSERT INTO player SELECT 'player' || i, 500, 0 FROM n;
INSERT INTO item SELECT substr(name, 7), 10 + substr(name, 7) % 90 FROM player WHERE substr(name, 7) + 0 <= 5 * :scale;
INSERT INTO guild SELECT code, 6 FROM item;
INSERT INTO inventory SELECT name, 1 + substr(name, 7) % (5 * :scale), 1 FROM player;
INSERT INTO member SELECT name, (substr(name, 7) + 3) / 4 FROM player WHERE substr(name, 7) + 0 <= 20 * :scale;
INSERT INTO game SELECT name || '/' || column1, name, 100 * column1 FROM player, (VALUES (1), (2), (3))
WHERE column1 < 3 OR substr(name, 7) % 4 = 0;
