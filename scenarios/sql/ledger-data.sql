-- Accounts 1 and 2 pay, and accounts 3 and 4 receive.
INSERT INTO accounts VALUES (1, 400, 400), (2, 400, 400), (3, 0, 0), (4, 0, 0);
