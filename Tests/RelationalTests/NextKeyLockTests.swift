// InnoDB's locks on the kinds of indexes and searches that the drawn schedules lack. MySQL 9.6 gives the same results.

import Analysis
import Testing

@Suite struct NextKeyLockTests {
  private static let newest = "SELECT k FROM t WHERE w = 2 ORDER BY k DESC LIMIT 1 FOR UPDATE"
  private static let range = "SELECT y FROM t WHERE x BETWEEN 15 AND 25 FOR UPDATE"
  private static let queue = "SELECT k FROM t WHERE w = 2 AND y = 1 ORDER BY k LIMIT 1 FOR UPDATE"
  private static let missing = "DELETE FROM t WHERE w = 1 AND k = 'b'"

  /// At repeatable read, the statement of an open transaction, a later statement, and whether that one waits.
  private static let cases: [(first: String, second: String, waits: Bool)] = [
    (newest, "INSERT INTO t VALUES (2, 'z', 90, 0)", true),
    (newest, "UPDATE t SET y = 5 WHERE w = 2 AND k = 'a'", false),
    (range, "INSERT INTO t VALUES (9, 'a', 11, 0)", true),
    (range, "INSERT INTO t VALUES (9, 'a', 9, 0)", false),
    (range, "UPDATE t SET x = 90 WHERE w = 2 AND k = 'a'", true),
    (range, "INSERT INTO t VALUES (9, 'a', NULL, 0)", false),
    (queue, "UPDATE t SET y = 5 WHERE w = 2 AND k = 'a'", true),
    (queue, "UPDATE t SET y = 5 WHERE w = 2 AND k = 'i'", false),
    (missing, "INSERT INTO t VALUES (1, 'c', 90, 0)", true),
    (missing, "INSERT INTO t VALUES (1, 'f', 90, 0)", false),
    (missing, missing, false),
  ]

  @Test(arguments: cases)
  func aSearchLocksWhatItExamines(first: String, second: String, waits: Bool) throws {
    let schedule = Schedule(
      strategy: "{preset: mysql-semi-sync}",
      schema: """
        CREATE TABLE t (w integer, k varchar(9), x integer, y integer, PRIMARY KEY (w, k));
        CREATE INDEX by_x ON t (x);
        """,
      data: """
        INSERT INTO t VALUES (1, 'a', 10, 0), (1, 'e', 20, 0), (2, 'a', 30, 0), (2, 'c', 40, 0),
          (2, 'e', 50, 0), (2, 'g', 60, 1), (2, 'i', 70, 1), (3, 'a', 80, 0);
        """, steps: [("a/0", "BEGIN; \(first)"), ("a/1", second), ("a/0", "COMMIT")])
    let run = try schedule.run().run
    #expect(run.committed == 2 && run["lock-waits"] == (waits ? 1 : 0))
  }

  @Test func insertsThatWaitForAnUndoneInsertDeadlock() throws {
    let insert = "BEGIN; INSERT INTO t VALUES (5, 0)"
    let steps = [
      ("a/0", insert), ("a/1", insert), ("a/2", insert), ("a/0", "ROLLBACK"), ("a/1", "COMMIT"),
      ("a/2", "COMMIT"),
    ]
    let run = try Schedule(strategy: "{preset: mysql-semi-sync}", steps: steps).run().run
    #expect(run.committed == 1 && run["deadlocks"] == 1)
  }
}
