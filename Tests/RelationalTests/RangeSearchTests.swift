// Ranges and limits read only their rows, and find those that a scan of the whole table finds.

import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct RangeSearchTests {
  private static let columns =
    "d integer NOT NULL, o integer NOT NULL, x integer, at timestamptz NOT NULL, name text NOT NULL"
  /// `plain` has no index.
  private static let schema = """
    CREATE TABLE keyed (\(columns), PRIMARY KEY (d, o)); CREATE TABLE plain (\(columns));
    CREATE INDEX ON keyed (x); CREATE INDEX ON keyed (d, at); CREATE UNIQUE INDEX ON keyed (name);
    """

  private static func data(rows: Int) -> String {
    """
    INSERT INTO keyed SELECT i % 3, i / 3, nullif(i * 7 % 101, 5), now() + i * 13 % 400 * interval '250 ms', 'n' || i
      FROM generate_series(0, \(rows - 1)) i;
    INSERT INTO plain SELECT * FROM keyed;
    """
  }

  private static func queries(_ random: inout Random) -> [String] {
    let (o, x, limit) = (random.below(200), random.below(100), 1 + random.below(4))
    let (order, time) = (
      random.pick(["", " DESC"]), "now() + \(random.below(400)) * interval '250 ms'"
    )
    return [
      "d = 1 AND o BETWEEN \(o) - 5 AND \(o) ORDER BY o",
      "d IN (0, 2) AND \(o) < o AND o < \(o) + 3 ORDER BY d, o",
      "d = 2 ORDER BY o\(order) LIMIT \(limit) OFFSET 2",
      "d = 0 AND o > \(o) AND x % 4 = 0 ORDER BY d, o LIMIT \(limit)",
      "d = 0 AND o <= 3000000000 AND o <= \(o) ORDER BY o DESC LIMIT 1",
      "x >= \(x) AND x < \(x) + 2 ORDER BY d, o",
      "x > \(x) ORDER BY x\(order), d, o LIMIT \(limit)",
      "d = 1 ORDER BY at\(order), o LIMIT \(limit)",
      "d = 1 AND at < \(time) AND at >= \(time) - interval '1 s' ORDER BY o",
      "name >= 'n\(o)' ORDER BY name LIMIT \(limit)",
    ]
  }

  @Test(arguments: 1...SampleSize.of(quick: UInt64(1), full: 30)) func aQueryReadsOnlyItsRows(
    seed: UInt64
  ) throws {
    var random = Random(seed: seed)
    let tables = try FinalTables(
      UserDatabase(postgreSQL: Self.schema, files: [DataFile(Self.data(rows: 900))], startTime: nil)
    )
    func results(_ query: String) throws -> [FinalTables.QueryResult] {
      try ["keyed", "plain"].map {
        try tables.query("SELECT * FROM \($0) WHERE \(query)", limit: 100)
      }
    }
    for query in Self.queries(&random) {
      let both = try results(query)
      #expect(
        both[0].rows == both[1].rows && both[0].work < 120, "\(query) read \(both[0].work) rows")
    }
    // NULL sorts last, and no range has it.
    let nulls = try results("true ORDER BY x DESC, d, o LIMIT 3")
    #expect(nulls[0].rows == nulls[1].rows)
  }

  /// The reader sees its own writes, and not those that another client has committed since its snapshot.
  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(1), full: 10))
  func aTransactionSeesItsOwnRows(seed: UInt64) throws {
    var random = Random(seed: seed)
    func both(_ sql: String) -> String {
      ["keyed", "plain"].map { sql.replacing("@", with: $0) }.joined(separator: "; ")
    }
    let reads = Self.queries(&random).enumerated().map {
      both("INSERT INTO found SELECT '@', \($0), name FROM (SELECT * FROM @ WHERE \($1)) s")
    }
    let schedule = Schedule(
      schema: Self.schema + "CREATE TABLE found (source text, query integer, name text);",
      data: Self.data(rows: 600),
      workload: "isolation: repeatable-read",
      steps: [
        (
          "a/0",
          "BEGIN; "
            + both(
              "DELETE FROM @ WHERE o % 4 = 0; UPDATE @ SET o = 1000 - o, x = 100 - x WHERE o % 4 = 1"
            )
        ),
        (
          "a/1",
          both("DELETE FROM @ WHERE o % 4 = 2; INSERT INTO @ VALUES (2, -1, 50, now(), 'new')")
        ),
        ("a/0", reads.joined(separator: "; ") + "; COMMIT"),
      ])
    let rows = try schedule.run(
      ["keyed", "plain"].map { "SELECT query, name FROM found WHERE source = '\($0)'" }
    ).rows
    #expect(rows[0] == rows[1] && rows[0].count > 10)
  }
}
