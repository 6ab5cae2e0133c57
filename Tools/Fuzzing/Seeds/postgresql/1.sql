CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy');
CREATE DOMAIN price AS numeric(6,2) CHECK (VALUE >= 0);
CREATE TABLE sample (
  id integer PRIMARY KEY, small smallint, whole integer, big bigint, money numeric(12,2),
  exact numeric, single real, float double precision, words text, name varchar(12), code char(4),
  flag boolean, day date, clock time, local timestamp, moment timestamptz, span interval,
  token uuid, state mood, doc jsonb, numbers integer[], tags text[], raw bytea);
CREATE TABLE parents (
  id serial PRIMARY KEY, name varchar(4) UNIQUE, total price NOT NULL DEFAULT 1,
  twice numeric GENERATED ALWAYS AS (total * 2) STORED, changes integer NOT NULL DEFAULT 0);
CREATE TABLE children (
  id integer PRIMARY KEY, owner integer REFERENCES parents ON DELETE CASCADE ON UPDATE CASCADE,
  friend integer REFERENCES parents ON DELETE SET NULL DEFERRABLE INITIALLY DEFERRED,
  label text, amount smallint CHECK (amount <> 3));
CREATE UNIQUE INDEX ON children (lower(label)) WHERE amount > 0;
CREATE TABLE log (entry text);
CREATE FUNCTION track() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE siblings integer;
BEGIN
  SELECT count(*) INTO siblings FROM children WHERE owner = coalesce(NEW.owner, OLD.owner);
  IF TG_OP = 'INSERT' AND siblings > 3 THEN RAISE EXCEPTION 'too many'; END IF;
  INSERT INTO log VALUES (concat(TG_OP, OLD.id, '>', NEW.id, ':', siblings));
  RETURN NULL;
END $$;
CREATE TRIGGER track AFTER INSERT OR DELETE ON children FOR EACH ROW EXECUTE FUNCTION track();
CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF NEW.total = 7 THEN RETURN NULL; END IF;
  NEW.changes := OLD.changes + 1;
  RETURN NEW;
END $$;
CREATE TRIGGER bump BEFORE UPDATE OF total ON parents FOR EACH ROW EXECUTE FUNCTION bump();
CREATE TABLE results (number integer, id integer, value text, PRIMARY KEY (number, id));
