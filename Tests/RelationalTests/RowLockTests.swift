// Which transactions get an ID only from their row locks.

import SQLSyntax
import Testing

@Suite struct RowLockTests {
  @Test(arguments: [
    (
      [
        "BEGIN", "SET LOCAL work_mem = '8MB'", "SELECT * FROM t WHERE id = $1 FOR UPDATE -- one",
        "COMMIT",
      ], true
    ),
    (
      ["/* job */ WITH j AS (SELECT id FROM t FOR NO KEY UPDATE SKIP LOCKED) SELECT * FROM j;"],
      true
    ),
    (["SELECT 1 FROM t FOR SHARE; DELETE FROM t"], false),
    (["WITH d AS (DELETE FROM u RETURNING id) SELECT 1 FROM t FOR UPDATE"], false),
    (["SELECT note('marked for update')"], false),
    (["SELECT * INTO copy FROM t FOR UPDATE"], false),
    (["SELECT 1 FROM t FOR UPDATE", "CALL tidy()"], false),
  ])
  func theParserDecides(requests: [String], onlyLocks: Bool) {
    #expect(SQLParser.onlyLocksRows(requests) == onlyLocks)
  }
}
