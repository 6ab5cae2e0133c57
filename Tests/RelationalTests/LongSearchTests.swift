// A query stops at its limit, and finds the rows that it would find if it read all of them.

import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct LongSearchTests {
  private static let schema = """
    CREATE TABLE owners (id integer PRIMARY KEY, name text);
    CREATE TABLE jobs (id integer PRIMARY KEY, owner integer, state text, n integer, body text);
    CREATE INDEX states ON jobs (state);
    """
  private static let data = """
    INSERT INTO owners VALUES (0, 'a'), (1, 'b');
    WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c WHERE i < 900)
    INSERT INTO jobs SELECT i, i % 3, CASE WHEN i % 4 = 0 THEN 'done' ELSE 'ready' END, i * 7 % 10, 'job ' || i FROM c;
    """

  /// `#` is the sort key.
  private static let ordered = [
    "SELECT id, body FROM jobs WHERE state = 'ready' ORDER BY # LIMIT 4",
    "SELECT id, body FROM jobs WHERE state = 'ready' AND n > 6 ORDER BY state, # LIMIT 2 OFFSET 4",
    """
    SELECT jobs.id, name AS body FROM jobs JOIN owners ON owners.id = owner
    WHERE state = 'ready' ORDER BY jobs.# LIMIT 4
    """,
  ]

  /// SQLite gives the independent answer.
  @Test(
    arguments: ordered.map { $0.replacing("#", with: "id") } + [
      "SELECT count(*) FROM (SELECT id FROM jobs WHERE n > 3 LIMIT 5) s",
      "SELECT id FROM owners WHERE EXISTS (SELECT 1 FROM jobs WHERE owner = owners.id)",
      "SELECT body FROM jobs JOIN (SELECT id + 7 AS n FROM owners) o ON jobs.id = o.n ORDER BY body",
    ])
  func aQueryReadsFewRows(sql: String) throws {
    let results = try [
      UserDatabase(schema: Self.schema, data: Self.data),
      UserDatabase(postgreSQL: Self.schema, files: [DataFile(Self.data)], startTime: nil),
    ].map { try FinalTables($0).query(sql, limit: 100) }
    #expect(results[0].rows == results[1].rows && !results[0].rows.isEmpty)
    #expect(results[1].work < 50)
  }

  /// No search has the order of `id + 0`, so that query reads and sorts all rows.
  @Test(arguments: [
    "SELECT 1", "DELETE FROM jobs WHERE id < 3",
    "UPDATE jobs SET body = 'own' WHERE id = 2; INSERT INTO jobs VALUES (0, 0, 'ready', 9, 'new')",
  ])
  func aTransactionSeesItsSnapshotAndItsOwnRows(ownWrite: String) throws {
    let reads = ["id", "id + 0"].flatMap { key in
      Self.ordered.enumerated().map {
        "INSERT INTO found SELECT '\(key)', \($0), id, body FROM (\($1.replacing("#", with: key))) s"
      }
    }
    let schedule = Schedule(
      schema: Self.schema + "CREATE TABLE found (key text, query integer, id integer, body text);",
      data: Self.data, workload: "isolation: repeatable-read",
      steps: [
        ("a/0", "BEGIN; \(ownWrite)"),
        (
          "a/1",
          "UPDATE jobs SET state = 'done' WHERE id IN (3, 6); UPDATE jobs SET state = 'ready' WHERE id = 4"
        ),
        ("a/0", reads.joined(separator: "; ") + "; COMMIT"),
      ])
    let rows = try schedule.run(
      ["id", "id + 0"].map { "SELECT query, id, body FROM found WHERE key = '\($0)'" }
    ).rows
    #expect(rows[0] == rows[1] && rows[0].count == 10)
    #expect(rows[0].contains("0|3|job 3") && !rows[0].contains("0|4|job 4"))
  }

  /// The second worker skips the first one's job, or waits for it and then finds it done.
  @Test(arguments: ["", " SKIP LOCKED"])
  func twoWorkersTakeTheFirstTwoJobs(policy: String) throws {
    func take(as name: String) -> String {
      """
      UPDATE jobs SET state = 'done', body = '\(name)'
      WHERE id = (SELECT id FROM jobs WHERE state = 'ready' ORDER BY id LIMIT 1 FOR UPDATE\(policy))
      """
    }
    let schedule = Schedule(
      schema: Self.schema, data: Self.data,
      steps: [("a/0", "BEGIN; " + take(as: "A")), ("a/1", take(as: "B")), ("a/0", "COMMIT")])
    let rows = try schedule.run(["SELECT id, body, n FROM jobs WHERE length(body) = 1"]).rows
    #expect(rows == [["1|A|7", "2|B|4"]])
  }

  @Test func twoWorkersTakeTheFirstTwoBatches() throws {
    func take(as name: String) -> String {
      """
      WITH taken AS (SELECT id FROM jobs WHERE state = 'ready' ORDER BY n, id LIMIT 2 FOR UPDATE SKIP LOCKED)
      UPDATE jobs SET state = 'done', body = '\(name)' FROM taken WHERE jobs.id = taken.id
      """
    }
    let schedule = Schedule(
      schema: Self.schema, data: Self.data,
      steps: [("a/0", "BEGIN; " + take(as: "A")), ("a/1", take(as: "B")), ("a/0", "COMMIT")])
    let rows = try schedule.run(["SELECT id, body FROM jobs WHERE length(body) = 1"]).rows
    #expect(rows == [["10|A", "30|A", "50|B", "70|B"]])
  }

  /// The second use of `n` is in another row of the same table.
  @Test func aJoinedRowHasTheColumnThatAnUpdateAddsTo() throws {
    let schedule = Schedule(
      schema: Self.schema, data: Self.data,
      steps: [
        ("a/0", "UPDATE jobs SET n = jobs.n + o.n FROM jobs o WHERE jobs.id = 1 AND o.id = 2")
      ])
    #expect(try schedule.run(["SELECT n, body FROM jobs WHERE id = 1"]).rows == [["11|job 1"]])
  }
}
