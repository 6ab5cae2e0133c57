CREATE TABLE items (
  id uuid PRIMARY KEY,
  name text NOT NULL,
  sku text UNIQUE
);
