// Rules on a key with many rows, against the whole query in each state.

import Histories
import SQLExecution
import SQLTypes
import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct RunningGroupTests {
  private static let schema = """
    CREATE TABLE accounts (id integer PRIMARY KEY, balance integer, cutoff integer);
    CREATE TABLE entries (id integer PRIMARY KEY, account integer, amount integer, fee numeric, kind integer);
    CREATE TABLE kinds (id integer PRIMARY KEY, factor integer);
    """
  /// The first account has 600 entries, and 40 others have one each.
  private static let data = """
    INSERT INTO entries SELECT i, greatest(1, i - 599), 2, 0.5, i % 50 FROM generate_series(1, 640) i;
    INSERT INTO kinds SELECT i, 1 FROM generate_series(0, 49) i;
    INSERT INTO accounts SELECT account, sum(amount), 0 FROM entries GROUP BY account;
    """

  private static let followed = [
    "SELECT id FROM accounts a WHERE balance <> (SELECT sum(amount) FROM entries WHERE account = a.id)",
    "SELECT a.id FROM entries e JOIN accounts a ON a.id = e.account GROUP BY a.id, a.balance HAVING a.balance <> sum(e.amount)",
    "SELECT a.id FROM accounts a LEFT JOIN entries e ON a.id = e.account GROUP BY a.id HAVING a.balance <> 2 * count(e.id)",
    "SELECT account FROM entries GROUP BY account HAVING sum(fee) * 4 <> (SELECT balance FROM accounts WHERE id = account)",
    "SELECT account FROM entries GROUP BY account HAVING max(amount) > 2 OR min(amount) FILTER (WHERE kind = 0) < 2",
    "SELECT a.id FROM accounts a JOIN (SELECT account, sum(amount) AS total FROM entries GROUP BY 1) t ON t.account = a.id WHERE total <> balance",
    "SELECT a.id, count(*) FROM accounts a JOIN entries e ON e.account = a.id JOIN kinds k ON k.id = e.kind WHERE k.factor < 5 GROUP BY a.id HAVING a.balance <> sum(e.amount * k.factor)",
    "SELECT id FROM accounts a WHERE 1 <> (SELECT max(factor) FROM entries e JOIN kinds k ON k.id = e.kind WHERE account = a.id)",
  ]
  /// Here a row's share depends on other rows, or the rows form several groups.
  private static let traps = [
    "SELECT id FROM accounts a WHERE balance <> (SELECT sum(amount) FROM entries WHERE account = a.id AND amount > a.cutoff)",
    "SELECT id FROM accounts a WHERE balance <> (SELECT sum(amount + a.cutoff) FROM entries WHERE account = a.id)",
    "SELECT account FROM entries GROUP BY account, amount HAVING count(*) = 1 AND account = 1",
    "SELECT a.id, sum(k.factor) FROM accounts a JOIN entries e ON e.account = a.id LEFT JOIN kinds k ON k.id = e.kind GROUP BY a.id HAVING count(k.id) * 2 <> a.balance",
    "SELECT a.id, sum(p.amount) FROM accounts a JOIN entries e ON e.account = a.id JOIN entries p ON p.id = e.kind + 0 GROUP BY a.id HAVING a.id = 1",
    "SELECT a.id, sum(p.amount), min(p.amount) FROM accounts a JOIN entries e ON e.account = a.id JOIN entries p ON p.id = e.kind GROUP BY a.id HAVING a.id = 1",
    "SELECT account FROM entries GROUP BY account HAVING count(DISTINCT amount) > 1",
    "SELECT account FROM entries GROUP BY account HAVING length(sum(fee)::text) > 5",
    "SELECT a.id FROM accounts a JOIN entries e ON e.account = a.id AND e.amount > a.cutoff GROUP BY a.id HAVING count(*) * 2 <> a.balance",
    "SELECT account FROM entries e WHERE amount > (SELECT cutoff FROM accounts WHERE id = e.account) GROUP BY account HAVING account = 1 AND count(*) <> 600",
  ]

  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(1), full: 40))
  func eachStateHasTheWholeQuerysResult(seed: UInt64) throws {
    var random = Random(seed: seed)
    let database = try UserDatabase(
      postgreSQL: Self.schema, files: [DataFile(Self.data)], startTime: nil)
    var directory = RowDirectory(database)
    let changes = (0..<SampleSize.of(quick: 10, full: 60)).map { _ -> (key: Key, value: Datum) in
      let table = random.pick([0, 1, 1, 1, 2])
      var values = random.pick(Array(database.rows[table].prefix(table == 0 ? 1 : 8)))
      let column = random.below(values.count - 1) + 1
      values[column] = random.pick(column == 3 ? [.null, "0.25", "1"] : [.null, 1, 2, 7])
      if table == 1, random.below(3) == 0 { values[0] = .integer(Int64(1_000 + random.below(9))) }
      let row = RowImage(table: table, writer: 1, values: random.below(5) == 0 ? [] : values)
      return (directory.key(of: RowIdentity(values, in: table, database.tables[table])), row.packed)
    }
    let tables = try FinalTables(directory, registers: [:])
    var registers: [Key: Datum] = [:]
    for (state, change) in changes.enumerated() {
      let undone = registers.keys.sorted().filter { _ in random.below(2) > 0 }
      for key in undone { registers[key] = nil }
      registers[change.key] = change.value
      try tables.update(undone + [change.key], from: registers)
      for sql in Self.followed + Self.traps {
        let whole = try tables.query(sql, limit: 50, explains: false).rows
        let rows = try tables.result(ofRule: sql, limit: 50).rows
        #expect(Set(rows) == Set(whole), "state \(state): \(sql)")
      }
    }
  }

  @Test(arguments: followed) func aNewEntryDoesNotReadTheOldOnes(sql: String) throws {
    let database = try UserDatabase(
      postgreSQL: Self.schema, files: [DataFile(Self.data)], startTime: nil)
    var directory = RowDirectory(database)
    let steps = (1...4).map { (number: Int64) -> [Key: Datum] in
      let rows: [[Datum]] = [
        [1, .integer(1_200 + 2 * number), 0], [.integer(1_000 + number), 1, 2, "0.5", 0],
      ]
      return Dictionary(
        uniqueKeysWithValues: rows.enumerated().map { table, values in
          (
            directory.key(of: RowIdentity(values, in: table, database.tables[table])),
            RowImage(table: table, writer: number, values: values).packed
          )
        })
    }
    let tables = try FinalTables(directory, registers: [:])
    let results = try steps.map { registers in
      try tables.update(registers.keys.sorted(), from: registers)
      return try tables.result(ofRule: sql, limit: 50)
    }
    #expect(results.allSatisfy { $0.rows.isEmpty })
    #expect(results[3].work < 30, "\(results.map(\.work))")
  }

  @Test func theLeastAndGreatestValueFollowManyChanges() {
    var random = Random(seed: 1)
    var present = (0..<600).map { _ in Int64(random.below(300)) }
    var aggregates = [RunningAggregate(.min), RunningAggregate(.max)]
    func add(_ value: Int64, sign: Int) {
      for index in aggregates.indices { aggregates[index].add(.integer(value), sign: sign) }
    }
    for value in present { add(value, sign: 1) }
    for index in aggregates.indices { aggregates[index].sort() }
    for step in 0..<3_000 {
      if step < 1_000 || present.isEmpty {
        present.append(Int64(random.below(100)))
        add(present[present.count - 1], sign: 1)
      } else {
        add(present.remove(at: random.below(present.count)), sign: -1)
      }
      guard step % 7 == 0 || present.count < 3 else { continue }
      #expect(
        aggregates.map(\.value)
          == [present.min(), present.max()].map { $0.map(SQLValue.integer) ?? .null })
    }
  }
}
