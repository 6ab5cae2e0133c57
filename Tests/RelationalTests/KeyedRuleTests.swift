// Rules that join, group or correlate on keys, against the whole query in each state.

import Histories
import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct KeyedRuleTests {
  /// The columns of TPC-C that its consistency conditions use.
  private static let schema = """
    CREATE TABLE warehouse (w integer PRIMARY KEY, ytd integer);
    CREATE TABLE district (w integer, d integer, ytd integer, next integer, PRIMARY KEY (w, d));
    CREATE TABLE customer (w integer, d integer, c integer, balance integer, paid integer, PRIMARY KEY (w, d, c));
    CREATE TABLE history (id integer PRIMARY KEY, w integer, d integer, c integer, amount integer);
    CREATE TABLE orders (w integer NOT NULL, d integer NOT NULL, o integer NOT NULL, c integer, carrier integer, lines integer, PRIMARY KEY (w, d, o));
    CREATE TABLE fresh (w integer NOT NULL, d integer NOT NULL, o integer NOT NULL, PRIMARY KEY (w, d, o));
    CREATE TABLE line (w integer NOT NULL, d integer NOT NULL, o integer NOT NULL, n integer, amount integer, delivered integer, PRIMARY KEY (w, d, o, n));
    """
  private static let districts = (1...6).flatMap { w in (1...4).map { "\(w), \($0)" } }

  /// Each district has three customers, and six orders of two lines. The first three are delivered.
  private static var data: String {
    func insert(_ table: String, _ rows: [String]) -> String {
      "INSERT INTO \(table) VALUES (\(rows.joined(separator: "), (")));"
    }
    func each(_ rows: [String]) -> [String] {
      districts.flatMap { key in rows.map { "\(key), \($0)" } }
    }
    let carriers = (1...6).map { $0 <= 3 ? "1" : "NULL" }
    return [
      insert("warehouse", (1...6).map { "\($0), 120" }), insert("district", each(["30, 7"])),
      insert("customer", each((1...3).map { "\($0), 0, 10" })),
      insert("history", each((1...3).map { "\($0), 10" }).enumerated().map { "\($0), \($1)" }),
      insert("orders", each((1...6).map { "\($0), \(($0 - 1) % 3 + 1), \(carriers[$0 - 1]), 2" })),
      insert("fresh", each(["4", "5", "6"])),
      insert(
        "line", each((1...6).flatMap { o in (1...2).map { "\(o), \($0), 5, \(carriers[o - 1])" } })),
    ].joined()
  }

  private static let delivered =
    "(SELECT coalesce(sum(amount), 0) FROM orders o JOIN line l USING (w, d, o) WHERE o.w = k.w AND o.d = k.d AND o.c = k.c AND delivered IS NOT NULL)"

  /// The twelve consistency conditions, each in another style.
  private static let conditions = [
    "SELECT w FROM warehouse x WHERE ytd <> (SELECT sum(ytd) FROM district WHERE w = x.w)",
    "SELECT x.w, x.d FROM district x JOIN (SELECT w, d, max(o) AS top FROM orders GROUP BY w, d) a ON a.w = x.w AND a.d = x.d LEFT JOIN (SELECT w, d, max(o) AS top FROM fresh GROUP BY 1, 2) b ON b.w = x.w AND b.d = x.d WHERE next - 1 <> a.top OR next - 1 <> b.top",
    "SELECT w, d FROM fresh GROUP BY w, d HAVING max(o) - min(o) + 1 <> count(*) -- no gaps",
    "WITH a AS (SELECT w, d, sum(lines) AS n FROM orders GROUP BY w, d), b AS (SELECT w, d, count(*) AS n FROM line GROUP BY w, d) SELECT a.w, a.d FROM a, b WHERE a.w = b.w AND a.d = b.d AND a.n <> b.n",
    "SELECT count(*) FROM orders o LEFT JOIN fresh f ON f.w = o.w AND f.d = o.d AND f.o = o.o WHERE (carrier IS NULL) <> (f.o IS NOT NULL);",
    "SELECT o.w, o.d, o.o FROM orders o LEFT JOIN line l USING (w, d, o) GROUP BY o.w, o.d, o.o HAVING o.lines <> count(l.n)",
    "SELECT NOT EXISTS (SELECT 1 FROM line l, orders o WHERE l.w = o.w AND l.d = o.d AND l.o = o.o AND (delivered IS NULL) <> (carrier IS NULL))",
    "SELECT count(*) FROM (SELECT x.w FROM warehouse x JOIN history h ON h.w = x.w GROUP BY x.w HAVING x.ytd <> sum(amount)) wrong",
    "SELECT w, d FROM district x WHERE ytd <> (SELECT sum(amount) FROM history h WHERE h.w = x.w AND h.d = x.d) ORDER BY w, d LIMIT 3",
    "SELECT w, d, c FROM customer k WHERE balance <> \(delivered) - (SELECT coalesce(sum(amount), 0) FROM history h WHERE h.w = k.w AND h.d = k.d AND h.c = k.c)",
    "SELECT w, d FROM district x WHERE (SELECT count(*) FROM orders WHERE w = x.w AND d = x.d) - (SELECT count(*) FROM fresh WHERE w = x.w AND d = x.d) <> 3",
    "SELECT w, d, c FROM customer k WHERE balance + paid <> \(delivered)",
    "SELECT w, d, o FROM fresh EXCEPT SELECT w, d, o FROM orders",
    "SELECT w, d, o FROM line WHERE (w, d, o) NOT IN (SELECT w, d, o FROM orders) UNION ALL SELECT w, d, o FROM orders WHERE lines < 1",
    "SELECT a.w, a.d, a.o FROM orders a JOIN orders b ON a.w = b.w AND a.d = b.d AND a.c = b.c AND a.o < b.o WHERE a.carrier = b.carrier",
  ]

  /// Here a row can matter to keys that it does not have. They must be right, at any cost.
  private static let traps = [
    "SELECT w FROM warehouse WHERE w NOT IN (SELECT w FROM history)",
    "SELECT c FROM history GROUP BY c HAVING sum(amount) <> 240",
    "SELECT x.w, x.d FROM district x LEFT JOIN warehouse y ON x.w = y.w AND x.d = x.next WHERE y.ytd <> 120 OR x.ytd > (SELECT max(ytd) FROM warehouse)",
    "SELECT x.w FROM warehouse x LEFT JOIN (SELECT w, d FROM fresh ORDER BY w, d, o LIMIT 70) f ON f.w = x.w GROUP BY x.w HAVING count(f.d) < 10",
    "SELECT h.id FROM history h LEFT JOIN customer k ON k.w = h.w AND k.d = h.d AND k.c = h.c LEFT JOIN orders o ON o.w = k.w AND o.d = k.d AND o.o = k.paid - 9 WHERE o.o IS NULL",
    "SELECT k.w, count(*) FROM customer k, history h WHERE (h.w = k.w OR h.amount = 1) AND h.d = k.d AND h.c = k.c GROUP BY k.w HAVING count(*) <> 12",
    "SELECT DISTINCT w FROM line WHERE o = 6 AND n = 2 AND d < 3",
    "SELECT s.w FROM (SELECT w, sum(lines) AS n FROM orders GROUP BY w) s JOIN history h ON h.id = s.n WHERE h.amount <> 10",
    "SELECT (SELECT count(*) FROM orders JOIN line USING (w, d, o) WHERE amount <> 5) - (SELECT count(*) FROM fresh JOIN orders USING (w, d, o) WHERE carrier = 1)",
  ]

  @Test(.slow, arguments: [false, true], 1...SampleSize.of(quick: UInt64(1), full: 40))
  func eachStateHasTheWholeQuerysResult(isPostgreSQL: Bool, seed: UInt64) throws {
    var random = Random(seed: seed)
    let database =
      isPostgreSQL
      ? try UserDatabase(postgreSQL: Self.schema, files: [DataFile(Self.data)], startTime: nil)
      : try UserDatabase(schema: Self.schema, data: Self.data)
    var directory = RowDirectory(database)
    let changes = (0..<SampleSize.of(quick: 8, full: 80)).map { _ -> (key: Key, value: Datum) in
      let table = random.below(database.tables.count)
      var values = random.pick(database.rows[table])
      let column = random.below(values.count)
      let isKey = database.tables[table].key.contains(column)
      values[column] = random.pick([1, 2, 7] + (isKey ? [] : [.null, 0]))
      let row = RowImage(table: table, writer: 1, values: random.below(4) == 0 ? [] : values)
      return (directory.key(of: RowIdentity(values, in: table, database.tables[table])), row.packed)
    }
    let tables = try FinalTables(directory, registers: [:])
    var registers: [Key: Datum] = [:]
    var work: [String: (followed: Int, whole: Int)] = [:]
    for (state, change) in changes.enumerated() {
      // Most changes are undone later, so that rules hold again.
      let undone = registers.keys.sorted().filter { _ in random.below(2) == 0 }
      for key in undone { registers[key] = nil }
      registers[change.key] = change.value
      try tables.update(undone + [change.key], from: registers)
      let fresh = try FinalTables(directory, registers: registers)
      for sql in Self.conditions + Self.traps {
        let whole = try fresh.query(sql, limit: 500, explains: false)
        let results = try [tables, fresh].map { try $0.result(ofRule: sql, limit: 500) }
        for result in results {
          #expect(
            result.rows.map { "\($0)" }.sorted() == whole.rows.map { "\($0)" }.sorted(),
            "state \(state): \(sql)")
        }
        let explained = try tables.explainedResult(ofRule: sql, limit: 500, seed: 0)
        #expect(
          explained.rows.map { "\($0)" }.sorted() == whole.rows.map { "\($0)" }.sorted()
            && (explained.columns, explained.tables) == (whole.columns, whole.tables),
          "state \(state): \(sql)")
        work[sql] = (
          results[0].work + (work[sql]?.followed ?? 0), whole.work + (work[sql]?.whole ?? 0)
        )
      }
    }
    for sql in Self.conditions {
      let (followed, whole) = try #require(work[sql])
      #expect(
        KeyedPart.all(in: sql, of: database)?.allSatisfy {
          $0.routes.allSatisfy { $0.isDirect || $0.parent != nil }
        } == true, "\(sql)")
      #expect(2 * followed < whole || whole < 2 * StandingStart.leastWork * changes.count, "\(sql)")
    }
  }
}
