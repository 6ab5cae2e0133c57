-- A user directory, in PostgreSQL's dialect. Splitbrain translates it to SQLite's.

CREATE TABLE teams (
  id serial PRIMARY KEY,
  name varchar(80) NOT NULL
);

CREATE TABLE users (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  email varchar(255) NOT NULL UNIQUE,
  team integer REFERENCES teams (id) ON DELETE CASCADE,
  created_at timestamptz NOT NULL DEFAULT now()
);
