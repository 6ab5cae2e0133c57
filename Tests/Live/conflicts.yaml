# Three regions write the same rows during a partition. The schema is in PostgreSQL's dialect, so it is translated twice.
name: conflicts
regions: [a, b, c]
network: {latency: 40ms}
strategy: {preset: pglogical}
workload:
  kind: sql
  clients-per-region: 1
  schema: |
    CREATE TYPE plan AS ENUM ('free', 'paid');
    CREATE TABLE public.accounts (
      id serial PRIMARY KEY,
      email varchar(80) NOT NULL,
      plan plan NOT NULL DEFAULT 'free',
      active boolean NOT NULL DEFAULT true,
      credit numeric(8, 2) NOT NULL DEFAULT 0 CHECK (credit >= 0),
      created timestamptz NOT NULL DEFAULT now()
    );
    CREATE UNIQUE INDEX active_emails ON public.accounts USING btree (lower(email)) WHERE active;
    CREATE TABLE notes (
      account integer REFERENCES accounts ON DELETE CASCADE,
      line integer,
      body text,
      PRIMARY KEY (account, line)
    );
    CREATE TABLE audit (account integer, credit numeric);
    CREATE FUNCTION log_credit() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN INSERT INTO audit VALUES (NEW.id, NEW.credit); RETURN NEW; END $$;
    CREATE TRIGGER log_credit AFTER UPDATE OF credit ON accounts FOR EACH ROW EXECUTE FUNCTION log_credit();
  data: |
    INSERT INTO accounts (email, credit) VALUES ('ada@example.com', 100), ('bob@example.com', 100);
    INSERT INTO notes VALUES (2, 1, 'a "quoted", \ note');
duration: 3s
faults: [{at: 1s, for: 1s, isolate: c}]
script:
  - {at: 1100ms, client: a/0, sql: "UPDATE accounts SET credit = credit - 10.5 WHERE id = 1"}
  - {at: 1300ms, client: c/0, sql: "UPDATE accounts SET credit = credit - 20 WHERE id = 1"}
  - {at: 1400ms, client: b/0, sql: "UPDATE accounts SET credit = -1 WHERE id = 1"}
  - {at: 1500ms, client: b/0, sql: "DELETE FROM accounts WHERE id = 2 AND active"}
  - {at: 1600ms, client: c/0, sql: "INSERT INTO notes VALUES (2, 2, 'an \"orphan\", \\ note')"}
  - {at: 1700ms, client: a/0, sql: "INSERT INTO accounts (email) VALUES ('cy@example.com')"}
expect: {converged: holds, foreign-keys: violated, no-lost-updates: violated}
