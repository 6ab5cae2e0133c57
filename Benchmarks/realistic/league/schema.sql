-- A game's server, written by hand for SQLite: natural keys of several columns, triggers and no ORM.
CREATE TABLE player (name text PRIMARY KEY, gold integer NOT NULL CHECK (gold >= 0), wins integer NOT NULL DEFAULT 0) WITHOUT ROWID;
CREATE TABLE item (code integer PRIMARY KEY, price integer NOT NULL);
CREATE TABLE inventory (
  player text NOT NULL REFERENCES player, item integer NOT NULL REFERENCES item, amount integer NOT NULL CHECK (amount > 0),
  PRIMARY KEY (player, item)) WITHOUT ROWID;
CREATE TABLE guild (number integer PRIMARY KEY, places integer NOT NULL);
CREATE TABLE member (player text PRIMARY KEY REFERENCES player, guild integer NOT NULL REFERENCES guild) WITHOUT ROWID;
CREATE INDEX member_by_guild ON member (guild);
CREATE TABLE game (id text PRIMARY KEY, winner text NOT NULL REFERENCES player, score integer NOT NULL) WITHOUT ROWID;
CREATE INDEX game_by_winner ON game (winner, score);
CREATE TRIGGER count_win AFTER INSERT ON game BEGIN UPDATE player SET wins = wins + 1 WHERE name = NEW.winner; END;
