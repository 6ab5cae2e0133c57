// The DDL that lets PostgreSQL run SQL in SQLite's dialect.

/// SQLite's functions that PostgreSQL lacks or defines differently, and its conversions between truth values and integers.
enum SQLiteFunctions {
  /// `next_key` gives an INTEGER PRIMARY KEY without a value the largest key plus one.
  static let ddl: String = """
    CREATE FUNCTION splitbrain.truth(bigint) RETURNS boolean IMMUTABLE RETURN $1 <> 0;
    CREATE FUNCTION splitbrain.number(boolean) RETURNS bigint IMMUTABLE RETURN $1::integer;
    CREATE CAST (bigint AS boolean) WITH FUNCTION splitbrain.truth AS ASSIGNMENT;
    CREATE CAST (boolean AS bigint) WITH FUNCTION splitbrain.number AS ASSIGNMENT;
    UPDATE pg_cast SET castcontext = 'a' WHERE castsource = 'int4'::regtype AND casttarget = 'bool'::regtype;
    CREATE FUNCTION splitbrain.add(bigint, boolean) RETURNS bigint IMMUTABLE RETURN $1 + $2::integer;
    CREATE FUNCTION splitbrain.add(boolean, boolean) RETURNS bigint IMMUTABLE RETURN $1::integer + $2::integer;
    CREATE OPERATOR + (FUNCTION = splitbrain.add, LEFTARG = bigint, RIGHTARG = boolean);
    CREATE OPERATOR + (FUNCTION = splitbrain.add, LEFTARG = boolean, RIGHTARG = boolean);
    CREATE FUNCTION splitbrain.datetime(text DEFAULT 'now', text DEFAULT '0 days') RETURNS text
      RETURN to_char($1::timestamp + $2::interval, 'YYYY-MM-DD HH24:MI:SS');
    CREATE FUNCTION splitbrain.date(text DEFAULT 'now', text DEFAULT '0 days') RETURNS text
      RETURN left(splitbrain.datetime($1, $2), 10);
    CREATE FUNCTION splitbrain.now() RETURNS text RETURN to_char(now(), 'YYYY-MM-DD HH24:MI:SS.MS');
    CREATE FUNCTION splitbrain.uuid() RETURNS text RETURN gen_random_uuid()::text;
    CREATE FUNCTION splitbrain.random() RETURNS bigint RETURN ((random() - 0.5) * 1.8e19)::bigint;
    CREATE FUNCTION splitbrain.substr(text, bigint, bigint DEFAULT 1000000000) RETURNS text IMMUTABLE
      RETURN substr($1, CASE WHEN $2 < 0 THEN length($1) + $2 + 1 ELSE $2 END::integer, $3::integer);
    CREATE FUNCTION splitbrain.iif(boolean, anycompatible, anycompatible) RETURNS anycompatible
      LANGUAGE sql IMMUTABLE AS 'SELECT CASE WHEN $1 THEN $2 ELSE $3 END';
    CREATE FUNCTION splitbrain.raise(text) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''%'', $1; END';
    CREATE FUNCTION splitbrain.clock() RETURNS text RETURN right(splitbrain.datetime(), 8);
    CREATE FUNCTION splitbrain.next_key(relation text, key text, OUT next bigint) LANGUAGE plpgsql AS $$ BEGIN
      PERFORM pg_advisory_xact_lock(hashtext(relation));
      EXECUTE format('SELECT coalesce(max(t.%s), 0) + 1 FROM %s t', key, relation) INTO next;
    END $$;
    """
}
