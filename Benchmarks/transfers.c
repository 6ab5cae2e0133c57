// The statements of COUNT transfers on three bare SQLite databases in memory: the limit that
// bare_sqlite.py compares a simulation with. Each transfer runs in one database, and the others
// apply its two row changes.

#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>

enum { REGIONS = 3, ACCOUNTS = 1000 };
enum { BEGIN, DEBIT, CREDIT, COMMIT, STATEMENTS };

static const char *const texts[STATEMENTS] = {
    "BEGIN",
    "UPDATE accounts SET balance = balance - ?1 WHERE id = ?2 RETURNING balance",
    "UPDATE accounts SET balance = balance + ?1 WHERE id = ?2",
    "COMMIT",
};

static void require(int condition) {
  if (condition) return;
  fputs("SQLite failed\n", stderr);
  exit(1);
}

static void run(sqlite3_stmt *statement, int amount, int account) {
  if (sqlite3_bind_parameter_count(statement) > 0) {
    sqlite3_bind_int(statement, 1, amount);
    sqlite3_bind_int(statement, 2, account);
  }
  int code;
  while ((code = sqlite3_step(statement)) == SQLITE_ROW) continue;
  require(code == SQLITE_DONE);
  sqlite3_reset(statement);
}

int main(int count, char **arguments) {
  require(count == 2);
  sqlite3_stmt *statements[REGIONS][STATEMENTS];
  for (int region = 0; region < REGIONS; region++) {
    sqlite3 *database;
    require(sqlite3_open(":memory:", &database) == SQLITE_OK);
    require(sqlite3_exec(database,
                         "CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL);"
                         "WITH RECURSIVE ids(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids "
                         "WHERE id < 1000) INSERT INTO accounts SELECT id, 1000000 FROM ids",
                         NULL, NULL, NULL) == SQLITE_OK);
    for (int kind = 0; kind < STATEMENTS; kind++) {
      require(sqlite3_prepare_v2(database, texts[kind], -1, &statements[region][kind], NULL) ==
              SQLITE_OK);
    }
  }
  for (int left = atoi(arguments[1]); left > 0; left--) {
    int amount = 20 + rand() % 71, payer = 1 + rand() % ACCOUNTS, payee = 1 + rand() % ACCOUNTS;
    for (int region = 0; region < REGIONS; region++) {
      sqlite3_stmt **own = statements[region];
      int isOrigin = region == left % REGIONS;
      run(own[BEGIN], 0, 0);
      run(own[isOrigin ? DEBIT : CREDIT], isOrigin ? amount : -amount, payer);
      run(own[CREDIT], amount, payee);
      run(own[COMMIT], 0, 0);
    }
  }
  return 0;
}
