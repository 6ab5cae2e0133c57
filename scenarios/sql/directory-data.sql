INSERT INTO teams (name) VALUES ('sales'), ('support');
INSERT INTO users (email, team) VALUES ('ada@example.com', 1), ('bob@example.com', 2);
