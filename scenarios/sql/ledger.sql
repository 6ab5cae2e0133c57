-- Accounts, and a journal of the transfers between them.

CREATE TABLE accounts (
  id INTEGER PRIMARY KEY,
  opening INTEGER NOT NULL,
  balance INTEGER NOT NULL
);

CREATE TABLE transfers (
  id TEXT PRIMARY KEY,
  payer INTEGER NOT NULL REFERENCES accounts (id),
  payee INTEGER NOT NULL REFERENCES accounts (id),
  amount INTEGER NOT NULL CHECK (amount > 0)
);

-- The trigger runs at the origin. Its updates replicate as ordinary row changes.
CREATE TRIGGER post AFTER INSERT ON transfers BEGIN
  UPDATE accounts SET balance = balance - NEW.amount WHERE id = NEW.payer;
  UPDATE accounts SET balance = balance + NEW.amount WHERE id = NEW.payee;
END;
