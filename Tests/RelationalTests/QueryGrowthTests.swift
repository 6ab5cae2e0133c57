// Drawn joins, subqueries and windows in PostgreSQL's dialect. SQLite gives the independent answer,
// and the work must not grow with the square of the rows.

import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct QueryGrowthTests {
  private static let rowCount = 100
  private static let schema =
    ["a", "b", "c"].map { "CREATE TABLE \($0) (id integer PRIMARY KEY, x integer, s text);" }
    .joined(separator: "\n") + "CREATE VIEW v AS SELECT * FROM b WHERE id <> 3;"

  /// Returns the same drawn rows in SQLite's dialect and in PostgreSQL's.
  private static func tables(_ random: inout Random) throws -> [FinalTables] {
    let data = ["a", "b", "c"].map { table in
      let rows = (1...rowCount).map { id in
        let x = random.below(25) == 0 ? "NULL" : "\(random.below(rowCount))"
        let s = "'\(["k", "K"][random.below(2)])\(random.below(rowCount))'"
        return "(\(id + random.below(2) * rowCount), \(x), \(random.below(25) == 0 ? "NULL" : s))"
      }
      return "INSERT INTO \(table) VALUES \(rows.joined(separator: ", "));"
    }.joined(separator: "\n")
    return try [
      UserDatabase(schema: schema, data: data),
      UserDatabase(postgreSQL: schema, files: [DataFile(data)], startTime: nil),
    ].map(FinalTables.init)
  }

  private static func check(_ sql: String, in tables: [FinalTables]) throws {
    let results = try tables.map { try $0.query(sql, limit: 10_000) }
    let rows = results.map { $0.rows.map { $0.joined(separator: " ") }.sorted() }
    #expect(rows[0] == rows[1], "\(sql)")
    #expect(results[1].work < 15 * rowCount, "\(sql)")
  }

  @Test(arguments: 1...SampleSize.of(quick: UInt64(3), full: 200))
  func aJoinOnEqualTermsScansEachSourceOnce(seed: UInt64) throws {
    var random = Random(seed: seed)
    let tables = try Self.tables(&random)
    func equal(_ left: String, _ right: String) -> String {
      let terms = random.below(3) == 0 ? ["lower(#.s)"] : ["#.x", "#.x + 1", "coalesce(#.x, 0)"]
      let sides = [left, right].map { terms[random.below(terms.count)].replacing("#", with: $0) }
      return (random.below(2) == 0 ? sides : sides.reversed()).joined(separator: " = ")
    }
    let b = ["b", "v b", "(SELECT * FROM b) b"][Int(seed % 3)]
    for sql in [
      "SELECT a.id, b.id FROM a JOIN \(b) ON \(equal("a", "b")) AND a.id < b.id",
      "SELECT a.id, b.id FROM a LEFT JOIN \(b) ON \(equal("a", "b")) AND \(equal("a", "b"))",
      "SELECT a.id, b.id FROM a LEFT JOIN \(b) ON a.id = b.id WHERE coalesce(b.x, 0) = a.x % 1",
      "SELECT a.id, b.id, c.id FROM a, c, b WHERE \(equal("a", "b")) AND \(equal("b", "c"))",
      "SELECT id FROM a WHERE NOT EXISTS (SELECT 1 FROM \(b) WHERE \(equal("a", "b")))",
      "SELECT id, (SELECT count(*) FROM \(b) WHERE \(equal("a", "b"))) FROM a",
      """
      SELECT id FROM a WHERE EXISTS
        (SELECT 1 FROM (SELECT * FROM b WHERE b.id = a.id) b JOIN c ON \(equal("b", "c")))
      """,
      """
      SELECT id, (SELECT count(*) FROM c JOIN (SELECT * FROM b WHERE b.id = a.id) b ON b.x = c.x + 0
        WHERE c.id = a.id) FROM a
      """,
    ] {
      try Self.check(sql, in: tables)
    }
  }

  @Test(arguments: 1...SampleSize.of(quick: UInt64(1), full: 50))
  func aRunningAggregateAddsEachRowOnce(seed: UInt64) throws {
    var random = Random(seed: seed)
    let tables = try Self.tables(&random)
    let windows = [
      "ORDER BY id", "ORDER BY x / 10 NULLS FIRST", "PARTITION BY id % 3 ORDER BY id DESC",
      "ORDER BY id ROWS BETWEEN UNBOUNDED PRECEDING AND 2 PRECEDING",
      "ORDER BY id ROWS BETWEEN 2 PRECEDING AND 1 FOLLOWING",
    ]
    for call in ["sum(x)", "count(x)", "min(x)", "max(x)", "sum(x) FILTER (WHERE id % 2 = 0)"] {
      for window in windows {
        try Self.check("SELECT id, \(call) OVER (\(window)) FROM a", in: tables)
      }
    }
  }

  /// The rows of one room conflict if and only if two of their ranges share a number.
  @Test(arguments: 1...SampleSize.of(quick: UInt64(12), full: 1_000))
  func aLoadFindsExactlyTheOverlappingRanges(seed: UInt64) {
    var random = Random(seed: seed)
    var present: [(id: Int, room: Int, span: Range<Int>)] = []
    var (data, overlaps) = ("", false)
    for id in 0..<14 {
      let start = random.below(60)
      let row = (id: id, room: random.below(2), span: start..<start + random.below(5))
      overlaps = overlaps || present.contains { $0.room == row.room && $0.span.overlaps(row.span) }
      present.append(row)
      data += "INSERT INTO t VALUES (\(id), \(row.room), '[\(start),\(row.span.upperBound))');"
      guard random.below(3) == 0 else { continue }
      data += "DELETE FROM t WHERE id = \(present.remove(at: random.below(present.count)).id);"
    }
    #expect(((try? Self.bookings(data)) == nil) == overlaps, "\(data)")
  }

  /// Comparing each pair of these rows would exceed the limit on the steps of a load.
  @Test(.slow) func aLoadDoesNotCompareEachPairOfRanges() throws {
    let rows = "SELECT i, 1, int4range(i, i + 1) FROM generate_series(1, 20000) i"
    let tables = try FinalTables(Self.bookings("INSERT INTO t \(rows)"))
    #expect(try tables.query("SELECT count(*) FROM t", limit: 1).rows == [["20000"]])
    #expect(try tables.uniqueViolations().isEmpty)
  }

  private static func bookings(_ data: String) throws -> UserDatabase {
    let schema = """
      CREATE TABLE t (id int PRIMARY KEY, room int, span int4range,
        EXCLUDE USING gist (room WITH =, span WITH &&))
      """
    return try UserDatabase(postgreSQL: schema, files: [DataFile(data)], startTime: nil)
  }
}
