// Rules that follow the changed rows, against the whole query in each state.

import Histories
import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct StandingQueryTests {
  private static let schema = """
    CREATE TABLE accounts (id integer PRIMARY KEY, balance integer, price numeric(10,2), note text);
    CREATE TABLE lines (book integer, line integer, amount integer, PRIMARY KEY (book, line));
    """
  private static let rowCount = 1_200

  /// Each must cost in proportion to the changed rows.
  private static let following = [
    "SELECT id FROM accounts WHERE balance < 0",
    "SELECT * FROM accounts a WHERE a.balance NOT BETWEEN 0 AND 500 OR note IS NULL ORDER BY id DESC LIMIT 3;",
    "SELECT note, count(*) FROM accounts WHERE abs(balance) > 200 GROUP BY note ORDER BY note",
    "SELECT book, line FROM lines WHERE amount IN (-1, -2, -3) ORDER BY 1, 2 -- refunds",
    "SELECT count(*) FROM accounts",
    "SELECT count(balance) FILTER (WHERE id % 2 = 0), count(*) FROM accounts WHERE note <> 'x'",
    "SELECT sum(balance) FROM accounts",
    "SELECT coalesce(sum(balance * 2), 0) / 7 AS share FROM accounts WHERE balance < 0",
    "SELECT min(balance), max(price) FROM accounts",
    "select(MIN(balance))>=0 from accounts",
    "SELECT sum(balance) - (SELECT coalesce(sum(amount), 0) FROM lines) FROM accounts",
    "SELECT (SELECT count(*) FROM lines WHERE amount < 0) = (SELECT count(*) FROM accounts WHERE balance < 0)",
    "SELECT NOT EXISTS (SELECT 1 FROM accounts WHERE balance = -1)",
    "SELECT sum(CASE WHEN amount < 0 THEN 1 ELSE 0 END) FROM lines HAVING count(*) <> 1200",
  ]

  /// These depend on other rows, on the order of the rows, or on the time. They can run whole.
  private static let others = [
    "SELECT sum(price) FROM accounts",
    "SELECT avg(balance), min(note) FROM accounts",
    "SELECT count(DISTINCT balance) FROM accounts",
    "SELECT id FROM accounts WHERE balance < (SELECT min(amount) FROM lines) ORDER BY id",
    "SELECT count(*) FROM accounts a WHERE EXISTS (SELECT 1 FROM lines WHERE book = a.id AND amount < 0)",
    "SELECT id, (SELECT count(*) FROM accounts) FROM accounts WHERE balance < 0 ORDER BY id",
    "SELECT note FROM accounts GROUP BY note HAVING sum(balance) < 100 ORDER BY note",
    "SELECT count(*) FROM (SELECT id FROM accounts ORDER BY balance, id LIMIT 900) s WHERE id > 5",
    "SELECT sum(balance) OVER () FROM accounts ORDER BY id LIMIT 1",
    "SELECT sum(100 / balance) FROM accounts",
  ]

  private static func database(isPostgreSQL: Bool) throws -> UserDatabase {
    let ids = 1...rowCount
    let data = """
      INSERT INTO accounts VALUES \(ids.map { "(\($0), 100, 9.50, 'a')" }.joined(separator: ", "));
      INSERT INTO lines VALUES \(ids.map { "(\($0 / 10), \($0 % 10), 5)" }.joined(separator: ", "));
      """
    return isPostgreSQL
      ? try UserDatabase(postgreSQL: schema, files: [DataFile(data)], startTime: nil)
      : try UserDatabase(schema: schema, data: data)
  }

  private static let totals =
    "JOIN (SELECT nullif(book, 7) book, sum(amount) total FROM lines GROUP BY 1) t ON t.book = a.id"

  /// SQLite is the independent answer. The rows of a subquery that uses no outer row are read once.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        "balance - 96 < (SELECT min(amount) FROM lines)", "id IN (SELECT book FROM lines)",
        "id NOT IN (SELECT book FROM lines)", "id NOT IN (SELECT nullif(book, 7) FROM lines)",
        "(nullif(id, 3) IN (SELECT book * 2 FROM lines)) IS NULL",
        "(id + 0 IN (SELECT nullif(book, 7) FROM lines)) IS NULL",
        "(id / 20, id % 20) NOT IN (SELECT book, line FROM lines)",
        "((id / 20, id % 20) IN (SELECT book, nullif(book * 10 + line, 15) % 10 FROM lines)) IS NULL",
        "EXISTS (SELECT 1 FROM accounts a JOIN (SELECT amount, book FROM lines) t ON t.amount = a.balance - 95 AND t.book = -a.id)",
        "id IN (SELECT a.id FROM accounts a \(totals) WHERE total = 50)",
        "id IN (SELECT a.id FROM accounts a LEFT \(totals) WHERE total IS NULL)",
      ]))
  func aSubqueryCostsOneScan(condition: String) throws {
    let results = try [false, true].map { isPostgreSQL in
      let directory = RowDirectory(try Self.database(isPostgreSQL: isPostgreSQL))
      return try FinalTables(directory, registers: [:]).query(
        "SELECT count(*) FROM accounts WHERE \(condition)", limit: 1, explains: true)
    }
    #expect(results[0].rows == results[1].rows)
    #expect(results[1].work < 8 * Self.rowCount)
  }

  @Test func aFullJoinLooksASubqueryUpByDifferentColumns() throws {
    let sql = """
      SELECT count(*) FROM (SELECT id FROM accounts WHERE id <= 20) a
        JOIN (SELECT id, id + 5 AS next FROM accounts WHERE id <= 30) s ON s.id = a.id
        FULL JOIN (SELECT id FROM accounts WHERE id <= 18) b ON b.id = s.next
      """
    let directory = RowDirectory(try Self.database(isPostgreSQL: true))
    let result = try FinalTables(directory, registers: [:]).query(sql, limit: 1, explains: true)
    // The 20 rows of the left side, and the 5 of the right side without a match.
    #expect(result.rows == [["25"]])
  }

  /// The clock and one row move in each state. A rule that no row breaks must stay cheap.
  @Test(arguments: 1...SampleSize.of(quick: UInt64(1), full: 30))
  func aRuleOnTheClockFollowsTheChanges(seed: UInt64) throws {
    var random = Random(seed: seed)
    let database = try UserDatabase(
      postgreSQL: "CREATE TABLE holds (id int PRIMARY KEY, state int, until timestamptz)",
      files: [
        DataFile(
          """
          INSERT INTO holds SELECT i, i % 2, now() + i * interval '1 s' FROM generate_series(1, 200) i
          """)
      ], startTime: nil)
    var directory = RowDirectory(database)
    let keys = (1...4).map { (id: Int64) in
      directory.key(of: RowIdentity(0, database.tables[0]) { _ in .integer(id) })
    }
    let tables = try FinalTables(directory, registers: [:])
    let rules = [
      "SELECT id FROM holds WHERE until < now()": [],
      "SELECT id, now() FROM holds h WHERE current_timestamp >= h.until AND state = 1": [],
      "SELECT count(*) FROM holds WHERE id < 5 AND until > now() + interval '2 s'": [["0"]],
      "SELECT id FROM holds WHERE now() < until AND id <= 3": [],
      "SELECT id FROM holds WHERE until::date > current_date + 1": [],
      "SELECT 1 WHERE (SELECT min(until) FROM holds) <= now()": [[String]](),
    ]
    var (registers, costlyStates): ([Key: Datum], [String: Int]) = ([:], [:])
    for state in 0..<16 {
      let key = keys[random.below(keys.count)]
      registers[key] =
        registers[key] == nil ? RowImage(table: 0, writer: 1, values: []).packed : nil
      try tables.update([key], from: registers, now: Int64(random.below(10)) * 500_000_000)
      for (sql, unbroken) in rules {
        let followed = try tables.result(ofRule: sql, limit: 50)
        #expect(try followed.rows == tables.query(sql, limit: 50).rows, "state \(state): \(sql)")
        if followed.rows == unbroken, followed.work > 30 { costlyStates[sql, default: 0] += 1 }
      }
    }
    #expect(costlyStates.filter { $0.value > 2 } == [:])
  }

  @Test(.slow, arguments: [false, true], 1...SampleSize.of(quick: UInt64(1), full: 30))
  func eachStateHasTheWholeQuerysResult(isPostgreSQL: Bool, seed: UInt64) throws {
    var random = Random(seed: seed)
    let database = try Self.database(isPostgreSQL: isPostgreSQL)
    var directory = RowDirectory(database)
    // The first and the last of these rows are not in the initial data.
    let rows: [(table: Int, identity: [Datum], key: Key)] = [0, 1, 2, 3, 600, 5_000].flatMap {
      (id: Int64) in
      [(0, [.integer(id)]), (1, [.integer(id / 10), .integer(id % 10)])].map {
        (table: Int, identity: [Datum]) in
        let key = directory.key(of: RowIdentity(table, database.tables[table]) { identity[$0] })
        return (table, identity, key)
      }
    }
    let tables = try FinalTables(directory, registers: [:])
    var registers: [Key: Datum] = [:]
    var costlyStates: [String: Int] = [:]
    for state in 0..<SampleSize.of(quick: 4, full: 60) {
      let changed = (0...random.below(4)).map { _ in rows[random.below(rows.count)] }
      for (table, identity, key) in changed {
        let number: Datum = [.null, -1, -3, 0, 7, 100, 600][random.below(7)]
        let price: Datum = [.null, 0.25, 12, 99.5][random.below(4)]
        let note: Datum = [.null, "a", "x"][random.below(3)]
        let values = identity + (table == 0 ? [number, price, note] : [number])
        let row = RowImage(table: table, writer: 1, values: random.below(4) == 0 ? [] : values)
        registers[key] = random.below(5) == 0 ? nil : row.packed
      }
      try tables.update(changed.map(\.key), from: registers)
      for sql in Self.following + Self.others {
        let followed = try? tables.result(ofRule: sql, limit: 50)
        let whole = try? tables.query(sql, limit: 50, explains: true)
        #expect(followed?.rows == whole?.rows, "state \(state): \(sql)")
        guard Self.following.contains(sql) else { continue }
        let work = try #require(followed).work
        if costlyStates[sql] ?? 0 >= 2 || work < StandingStart.leastWork {
          #expect(work < StandingStart.leastWork, "state \(state): \(sql)")
        }
        // A query follows the changes after two costly runs. EXISTS is cheap while an early row
        // matches, so its two can come in any state.
        if work >= StandingStart.leastWork { costlyStates[sql, default: 0] += 1 }
      }
    }
  }
}
