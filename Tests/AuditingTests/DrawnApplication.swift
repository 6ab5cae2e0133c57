// Small applications, each as SQL and as a model that uses no SQL. A brute force on the model says whether two regions break it.

import Splitbrain

struct DrawnApplication {
  enum Key: CaseIterable { case serial, uuid, none }
  enum Unique: CaseIterable { case none, global, perOwner, partial }
  enum Write: CaseIterable { case insert, raiseFlag, setNumber, delete }
  enum Filter: CaseIterable { case owner, otherPerson, number, flag, all }
  enum Place: CaseIterable { case before, after, function }

  /// It writes one row, unless its check counts too many others.
  struct Transaction {
    let table: Int
    let write: Write
    let check: (table: Int, filter: Filter, place: Place)?
  }

  struct Row: Hashable {
    var table: Int
    var id: Int
    var owner: Int
    var number: Int
    var flag: Bool
  }

  struct Call {
    let type: Int
    /// The row that it inserts, or the row that it changes with its new number.
    let row: Row
    let otherPerson: Int
  }

  let tables: [(key: Key, unique: Unique)]
  let types: [Transaction]
  /// Whether a client finds the rows of a person through a join, which must not change the answer.
  let joins: Bool

  init(_ seed: Int) {
    var random = Random(seed: UInt64(seed), stream: "application")
    tables = (0..<2).map { _ in
      (
        random.pick([.serial, .serial, .uuid] + Key.allCases),
        random.pick([.none, .none] + Unique.allCases)
      )
    }
    types = (0..<2).map { type in
      Transaction(
        table: random.pick([type, type, 0]),
        write: random.pick([.insert, .insert, .insert] + Write.allCases),
        check: random.below(4) == 0
          ? nil
          : (
            random.pick([type, 1 - type, 1 - type]), random.pick([.owner] + Filter.allCases),
            random.pick(Place.allCases)
          ))
    }
    joins = random.below(2) == 0
  }

  // MARK: SQL

  var schema: String {
    let keys: [Key: String] = [
      .serial: "serial PRIMARY KEY", .uuid: "uuid PRIMARY KEY DEFAULT gen_random_uuid()",
      .none: "serial",
    ]
    let indexes: [Unique: String] = [
      .global: "(n)", .perOwner: "(person_id, n)", .partial: "(n) WHERE flag",
    ]
    var sql = "CREATE TABLE people (id int PRIMARY KEY);\n"
    for (index, table) in tables.enumerated() {
      sql +=
        "CREATE TABLE t\(index) (id \(keys[table.key] ?? ""), person_id int NOT NULL REFERENCES people, n int NOT NULL, flag boolean NOT NULL, kind int DEFAULT 1);\n"
      sql += indexes[table.unique].map { "CREATE UNIQUE INDEX ON t\(index) \($0);\n" } ?? ""
    }
    for (index, type) in types.enumerated() where type.check?.place == .function {
      let (check, write) = statements(type, ["k", "o", "p", "v"])
      sql += """
        CREATE FUNCTION f\(index)(k \(tables[type.table].key == .uuid ? "uuid" : "int"), o int, p int, v int) RETURNS void LANGUAGE plpgsql
        AS $$ BEGIN IF (\(check[0])) THEN RAISE EXCEPTION 'full'; END IF; \(write); END $$;

        """
    }
    return sql
  }

  var data: String {
    "INSERT INTO people VALUES (1), (2);\n"
      + tables.indices.flatMap { table in
        (0..<8).map {
          "INSERT INTO t\(table) VALUES (\(key($0, table)), \(1 + $0 % 2), \($0), false);\n"
        }
      }.joined()
  }

  /// No two of them share a value or reach a limit, and only the last of a type names another person.
  var transactions: [[String]] {
    (0..<8).map { row in
      let type = types[row / 4]
      let owner = 1 + row % 2
      let values = [
        key(row, type.table), "\(owner)", "\(row % 4 == 3 ? 3 - owner : owner)", "\(10 + row)",
      ]
      let (check, write) = statements(type, values)
      let all =
        type.check?.place == .function
        ? ["SELECT f\(row / 4)(\(values.joined(separator: ", ")))"]
        : type.check?.place == .after ? [write] + check : check + [write]
      return ["SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"]
        + all.map { "-- name: T\(row / 4)\n" + $0 }
    }
  }

  private func key(_ row: Int, _ table: Int) -> String {
    tables[table].key == .uuid ? "'7f3a9c1e-52b4-4d6e-9a10-00000000000\(row)'" : "\(100 + row)"
  }

  /// - Parameter values: The row's key, its owner, another person and a number.
  private func statements(_ type: Transaction, _ values: [String]) -> (
    check: [String], write: String
  ) {
    let isJoined =
      joins && type.check?.place != .function
      && [.owner, .otherPerson].contains(type.check?.filter)
    let join = isJoined ? " JOIN people ON people.id = person_id" : ""
    let person = isJoined ? "kind = 1 AND people.id" : "person_id"
    let filters: [Filter: String] = [
      .owner: "\(person) = \(values[1])", .otherPerson: "\(person) = \(values[2])",
      .number: "n = \(values[3])", .flag: "flag",
    ]
    let write =
      switch type.write {
      case .insert:
        "INSERT INTO t\(type.table) (person_id, n, flag) VALUES (\(values[1]), \(values[3]), true)"
      case .raiseFlag: "UPDATE t\(type.table) SET flag = true WHERE id = \(values[0])"
      case .setNumber: "UPDATE t\(type.table) SET n = \(values[3]) WHERE id = \(values[0])"
      case .delete: "DELETE FROM t\(type.table) WHERE id = \(values[0])"
      }
    return (
      type.check.map {
        ["SELECT count(*) = 100 FROM t\($0.table)\(join) WHERE \(filters[$0.filter] ?? "true")"]
      } ?? [], write
    )
  }

  // MARK: The brute force

  /// Whether some two calls break it, on any two rows.
  ///
  /// - Parameter areApart: Whether they can run in different regions.
  func breaks(where areApart: (Call, Call) -> Bool) -> Bool {
    func rows(_ id: Int) -> [Row] {
      (0..<16).map {
        Row(table: $0 & 1, id: id, owner: 1 + ($0 >> 1 & 1), number: $0 >> 2 & 1, flag: $0 >= 8)
      }
    }
    func calls(on state: Set<Row>, newID: Int) -> [Call] {
      types.enumerated().flatMap { index, type in
        let targets =
          type.write == .insert ? rows(newID).filter { $0.flag && $0.number == 0 } : Array(state)
        return targets.filter { $0.table == type.table }.flatMap { target in
          (0..<6).map { choice in
            var row = target
            row.number = choice / 2
            return Call(type: index, row: row, otherPerson: 1 + choice % 2)
          }
        }
      }
    }
    return rows(1).flatMap { one in rows(2).map { Set([one, $0]) } }.filter(isValid).contains {
      state in
      let others = calls(on: state, newID: 4)
      return calls(on: state, newID: 3).contains { one in
        others.contains { areApart(one, $0) && breaks(state, one, $0) }
      }
    }
  }

  private func breaks(_ state: Set<Row>, _ one: Call, _ other: Call) -> Bool {
    guard let first = run(one, on: state), let second = run(other, on: state) else { return false }
    if one.row.id == other.row.id {
      return [one, other].contains { types[$0.type].write != .delete }
    }
    // The limit can be any number, so a transaction that counts other rows could have decided otherwise.
    return run(other, on: first.rows)?.count != second.count
      && run(one, on: second.rows)?.count != first.count
  }

  /// Returns nil if the call breaks a unique index.
  private func run(_ call: Call, on state: Set<Row>) -> (rows: Set<Row>, count: Int)? {
    let type = types[call.type]
    var row = state.first { $0.id == call.row.id } ?? call.row
    var rows = state.subtracting([row])
    if type.write == .raiseFlag { row.flag = true }
    if type.write == .setNumber { row.number = call.row.number }
    if type.write != .delete { rows.insert(row) }
    let count = (type.check?.place == .after ? rows : state).filter {
      $0.table == type.check?.table
    }.count {
      switch type.check?.filter {
      case .owner: $0.owner == row.owner
      case .otherPerson: $0.owner == call.otherPerson
      case .number: $0.number == call.row.number
      case .flag: $0.flag
      default: true
      }
    }
    return isValid(rows) ? (rows, count) : nil
  }

  private func isValid(_ rows: Set<Row>) -> Bool {
    let entries = rows.compactMap { row -> [Int]? in
      let unique = tables[row.table].unique
      return unique == .none || unique == .partial && !row.flag
        ? nil : [row.table, row.number, unique == .perOwner ? row.owner : 0]
    }
    return Set(entries).count == entries.count
  }
}
