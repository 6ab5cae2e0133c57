SET lock_timeout = '3s';
CREATE TABLE t (id int PRIMARY KEY);
CREATE PUBLICATION p FOR TABLE ONLY t (id) WHERE (id > 0), TABLES IN SCHEMA s WITH (publish = 'insert');
ALTER PUBLICATION p ADD TABLE t;
SELECT pglogical.replication_set_add_table('default', 't');
DO $$ BEGIN CREATE TYPE e AS ENUM ('a'); EXCEPTION WHEN duplicate_object THEN NULL; END $$;
DO $$ BEGIN IF NOT EXISTS (SELECT 1 FROM pg_constraint WHERE conname = 'c') THEN ALTER TABLE t ADD CONSTRAINT c CHECK (id > 0); END IF; END $$;
CREATE FUNCTION f(v int) RETURNS boolean LANGUAGE sql BEGIN ATOMIC SELECT v < 10; END;
REINDEX TABLE t;
