// Small applications, each as SQL and as a model that uses no SQL. A brute force on the model says whether two regions break it.

import Splitbrain

struct DrawnApplication {
  enum Key: CaseIterable { case serial, uuid, none }
  enum Unique: CaseIterable { case none, global, perOwner, partial }
  enum Write: CaseIterable { case insert, raiseFlag, setNumber, delete }
  enum Filter: CaseIterable { case owner, otherPerson, number, flag, all }
  enum Place: CaseIterable { case before, after, function }

  /// What the log shows of requests: a connection for each, nothing, their routes, their IDs in a pool, or a pool alone.
  enum Tagging: CaseIterable { case connections, none, routes, identifiers, pool }

  /// The transactions of a request. A receipt is a new row of a table that no request reads.
  enum Layout: CaseIterable {
    case oneTransaction, checkApart, checkWithReceipt, receiptBetween
    /// It writes a receipt only if its write has changed a row.
    case receiptByRowCount
  }

  /// It writes one row, unless its check counts too many others.
  struct Request {
    let table: Int
    let write: Write
    let check: (table: Int, filter: Filter, place: Place)?
    var layout: Layout = .oneTransaction
    /// Whether its check takes the number of the row with the highest key, instead of a count.
    var readsNewest: Bool = false

    /// Whether its check runs where the receipt is written.
    var checksAtReceipt: Bool {
      check?.place == .before && [.checkWithReceipt, .receiptBetween].contains(layout)
    }
  }

  struct Row: Hashable {
    var table: Int
    var id: Int
    var owner: Int
    var number: Int
    var flag: Bool
  }

  typealias Outcome = (rows: Set<Row>, count: Int)

  struct Call {
    let type: Int
    /// The row that it inserts, or the row that it changes with its new number.
    let row: Row
    let otherPerson: Int
  }

  let tables: [(key: Key, unique: Unique)]
  private(set) var types: [Request]
  let tagging: Tagging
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
      Request(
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
    tagging = random.pick(Tagging.allCases)
    for index in types.indices {
      types[index].layout = random.pick([.oneTransaction] + Layout.allCases)
      types[index].readsNewest =
        random.below(4) == 0 && types[index].check.map { tables[$0.table].key != .uuid } == true
    }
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
    var sql = """
      CREATE TABLE people (id int PRIMARY KEY);
      CREATE TABLE receipts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), person_id int NOT NULL REFERENCES people);

      """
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

  /// The statements of 8 requests, each with its process. No two share a value or reach a limit, and only the last of a type names
  /// another person.
  ///
  /// It also returns the lines at which the first request of each type starts its write and its receipt.
  var recording: (entries: [(Int, String)], lines: [(write: Int, receipt: Int?)]) {
    var entries: [(Int, String)] = []
    var lines: [(write: Int, receipt: Int?)] = []
    for row in 0..<8 {
      let comment =
        switch tagging {
        case .connections, .none, .pool: ""
        case .routes: " /*route='%2Ft\(row / 4)'*/"
        case .identifiers: " /*traceparent='00-a\(row)-b\(entries.count)-01'*/"
        }
      var own: (write: Int, receipt: Int?) = (0, nil)
      for (place, transaction) in transactions(of: row).enumerated() {
        if transaction.contains(where: { $0.contains("receipts") }) {
          own.receipt = entries.count + 1
        } else if transaction.contains(where: {
          !$0.hasPrefix("SELECT") || $0.hasPrefix("SELECT f")
        }) {
          own.write = entries.count + 1
        }
        let process =
          tagging == .connections
          ? 1 + row : [.identifiers, .pool].contains(tagging) ? 1 + place : 1
        entries +=
          (["BEGIN ISOLATION LEVEL SERIALIZABLE"] + transaction.map { $0 + comment } + ["COMMIT"])
          .map { (process, $0) }
      }
      if row % 4 == 0 { lines.append(own) }
    }
    return (entries, lines)
  }

  private func transactions(of row: Int) -> [[String]] {
    let type = types[row / 4]
    let owner = 1 + row % 2
    let values = [
      key(row, type.table), "\(owner)", "\(row % 4 == 3 ? 3 - owner : owner)", "\(10 + row)",
    ]
    let (check, write) = statements(type, values)
    let before = type.check?.place == .before ? check : []
    let after = type.check?.place == .after ? check : []
    let main =
      type.check?.place == .function
      ? ["SELECT f\(row / 4)(\(values.joined(separator: ", ")))"] : [write]
    let receipt = ["INSERT INTO receipts (person_id) VALUES (\(owner))"]
    let all =
      switch type.layout {
      case .oneTransaction: [before + main + after]
      case .checkApart: [before, main, after]
      case .checkWithReceipt: [before + receipt, main + after]
      case .receiptBetween: [before, receipt, main + after]
      case .receiptByRowCount: [before + main + after, receipt]
      }
    return all.filter { !$0.isEmpty }
  }

  private func key(_ row: Int, _ table: Int) -> String {
    tables[table].key == .uuid ? "'7f3a9c1e-52b4-4d6e-9a10-00000000000\(row)'" : "\(100 + row)"
  }

  /// - Parameter values: The row's key, its owner, another person and a number.
  private func statements(_ type: Request, _ values: [String]) -> (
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
        let rows = "FROM t\($0.table)\(join) WHERE \(filters[$0.filter] ?? "true")"
        return [
          type.readsNewest
            ? "SELECT n = 100 \(rows) ORDER BY t\($0.table).id DESC LIMIT 1"
            : "SELECT count(*) = 100 \(rows)"
        ]
      } ?? [], write
    )
  }

  // MARK: The brute force

  /// Whether some two calls break it, on any two rows.
  ///
  /// - Parameter region: The region of a call's write, or of its receipt; nil if it can be any.
  func breaks(region: (Call, _ isOfReceipt: Bool) -> Int?) -> Bool {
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
          (0..<6).filter {
            ($0 % 2 == 0 || types.contains { $0.check?.filter == .otherPerson })
              && ($0 < 2 || [.insert, .setNumber].contains(type.write)
                || type.check?.filter == .number)
          }.map { choice in
            var row = target
            row.number = choice / 2
            return Call(type: index, row: row, otherPerson: 1 + choice % 2)
          }
        }
      }
    }
    return rows(1).flatMap { one in rows(2).map { Set([one, $0]) } }.filter(isValid).contains {
      state in
      let sides = [3, 4].map { id in
        calls(on: state, newID: id).compactMap { call in run(call, on: state).map { (call, $0) } }
      }
      return sides[0].contains { one in sides[1].contains { breaks(one, $0, region) } }
    }
  }

  /// Takes two calls, each with its result when it runs alone.
  private func breaks(
    _ left: (Call, Outcome), _ right: (Call, Outcome), _ region: (Call, Bool) -> Int?
  )
    -> Bool
  {
    let ((one, first), (other, second)) = (left, right)
    func misses(_ writer: Call, byCheckOf reader: Call) -> Bool {
      region(reader, types[reader.type].checksAtReceipt) ?? -1 != region(writer, false) ?? -2
    }
    let areApart = region(one, false) ?? -1 != region(other, false) ?? -2
    let isStale = misses(one, byCheckOf: other) || misses(other, byCheckOf: one)
    guard areApart || isStale else { return false }
    if one.row.id == other.row.id {
      let deletes = [one, other].map { types[$0.type] }.filter { $0.write == .delete }
      return areApart
        && (deletes.count < 2 || deletes.allSatisfy { $0.layout == .receiptByRowCount })
    }
    guard let later = run(other, on: first.rows), let earlier = run(one, on: second.rows) else {
      return areApart && run(other, on: first.rows)?.count != second.count
        && run(one, on: second.rows)?.count != first.count
    }
    // The limit can be any number, so a request that counts other rows could have decided otherwise.
    return isStale && later.count != second.count && earlier.count != first.count
      || areApart && dependsOnKeys(of: one, other, in: later.rows)
  }

  /// Whether a check has another result if the later of two inserts draws the lower key, as it can in a quiet region.
  private func dependsOnKeys(of one: Call, _ other: Call, in rows: Set<Row>) -> Bool {
    guard types.contains(where: \.readsNewest), one.row.id > 2, other.row.id > 2,
      one.row.table == other.row.table
    else { return false }
    let swapped = Set(
      rows.map { row in
        var own = row
        if row.id > 2 { own.id = 7 - row.id }
        return own
      })
    return types.indices.contains { type in
      let call = Call(type: type, row: one.row, otherPerson: one.otherPerson)
      return check(call, of: one.row, in: rows) != check(call, of: one.row, in: swapped)
    }
  }

  /// Returns nil if the call breaks a unique index.
  private func run(_ call: Call, on state: Set<Row>) -> Outcome? {
    let type = types[call.type]
    var row = state.first { $0.id == call.row.id } ?? call.row
    var rows = state.subtracting([row])
    if type.write == .raiseFlag { row.flag = true }
    if type.write == .setNumber { row.number = call.row.number }
    if type.write != .delete { rows.insert(row) }
    let count = check(call, of: row, in: type.check?.place == .after ? rows : state)
    return isValid(rows) ? (rows, count) : nil
  }

  private func check(_ call: Call, of row: Row, in rows: Set<Row>) -> Int {
    let type = types[call.type]
    let found = rows.lazy.filter { $0.table == type.check?.table }.filter {
      switch type.check?.filter {
      case .owner: $0.owner == row.owner
      case .otherPerson: $0.owner == call.otherPerson
      case .number: $0.number == call.row.number
      case .flag: $0.flag
      default: true
      }
    }
    return type.readsNewest ? found.max { $0.id < $1.id }?.number ?? -1 : found.count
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
