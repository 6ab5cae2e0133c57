// The initial rows of one test, with the parents that their foreign keys need.

import Histories
import Relational
import SQLSyntax
import Simulation

/// Initial rows, and the means to try transactions on them.
struct Fixture {
  private static let mostRows: Int = 400

  let solver: RowSolver
  /// SQL whose columns get a value in every row, such as the body of a trigger.
  var focus: Outline = Outline()
  /// Whether numbers that other tables' triggers use start high, so that a stock does not run out.
  var hasReserves: Bool = false
  /// For each table, the foreign keys that only the other state of a migration has.
  var futureKeys: [Int: [SQLTable.ForeignKey]] = [:]
  /// In the order in which they were requested.
  private var rows: [(table: Int, number: Int, values: SampleRow)] = []
  /// Their INSERT statements, parents first.
  private(set) var data: [String] = []
  private var dataTables: [Int] = []
  /// Further tables that the transactions name.
  var written: [Int] = []
  /// A query that returns a row only if a rule of the schema is broken.
  var invariant: String?

  var schema: AuditSchema { solver.schema }

  init(_ schema: AuditSchema) throws(SQLError) {
    solver = try RowSolver(schema)
  }

  /// Returns a row for a transaction to insert, and stores its parents.
  mutating func prepare(_ request: RowRequest) throws(Untestable) -> SampleRow {
    let row: SampleRow = try solver.row(focused(request))
    try storeParents(of: row, in: request.table)
    return row
  }

  /// Returns the insert of a row, and stores its parents.
  mutating func insertion(_ request: RowRequest, without generated: [Int] = []) throws(Untestable)
    -> String
  {
    try schema.tables[request.table].insertion(of: prepare(request), without: generated)
  }

  /// Returns the update of a stored row, and stores the parent that its new value names.
  mutating func update(_ row: SampleRow, in table: Int, _ column: Int, to value: Datum)
    throws(Untestable) -> String
  {
    try storeParents(of: row.setting(column, to: value), in: table)
    return schema.tables[table].update(of: row, column, to: value.literal)
  }

  /// Adds a row and its parents to the initial data.
  @discardableResult mutating func store(_ request: RowRequest) throws(Untestable) -> SampleRow {
    let table: AuditTable = schema.tables[request.table]
    let row: SampleRow = try solver.row(focused(request))
    if rows.contains(where: { $0.table == request.table && $0.values == row }) { return row }
    guard rows.count < Self.mostRows else {
      throw Untestable("the foreign keys of \(table.name) need more than \(Self.mostRows) rows")
    }
    rows.append((request.table, request.number, row))
    try storeParents(of: row, in: request.table)
    data.append(table.insertion(of: row))
    dataTables.append(request.table)
    return row
  }

  mutating func storeParents(of row: SampleRow, in table: Int) throws(Untestable) {
    for key in schema.tables[table].foreignKeys + (futureKeys[table] ?? []) {
      let values: [Datum] = key.columns.map { row[$0] ?? .null }
      guard !values.contains(.null) else { continue }
      try storeParent(
        with: SampleRow(zip(key.parentColumns, values)) { first, _ in first }, in: key.parent)
    }
  }

  /// Adds a row with some values, unless there is one.
  mutating func storeParent(with wanted: SampleRow, in table: Int) throws(Untestable) {
    let present = rows.filter { $0.table == table }
    if present.contains(where: { $0.values.only(wanted.keys) == wanted }) { return }
    let free: [Int] = (solver.firstNumber..<solver.firstNumber + present.count + 8).filter {
      number in
      !present.contains { $0.number == number }
    }
    let matching: Int? = free.first {
      (try? solver.row(RowRequest(table: table, number: $0)))?.only(wanted.keys) == wanted
    }
    try store(
      RowRequest(
        table: table, number: matching ?? free[free.count - 1],
        fixed: matching == nil ? wanted : [:]))
  }

  /// Takes the last rows out of the initial data, for a transaction to insert.
  mutating func removeData(from start: Int) -> [String] {
    defer { data.removeSubrange(start...) }
    written += dataTables[start...]
    dataTables.removeSubrange(start...)
    return Array(data[start...])
  }

  private func focused(_ request: RowRequest) -> RowRequest {
    let table: AuditTable = schema.tables[request.table]
    var request: RowRequest = request
    request.filled.formUnion(table.columns(in: focus))
    for trigger in hasReserves ? schema.triggers : []
    where trigger.table != table.name && schema.tables(of: trigger).contains(request.table) {
      for column in table.columns(in: trigger.outline)
      where table.columns[column].isNumber && !table.isReference(column)
        && !schema.identifying[request.table].contains(column) && request.fixed[column] == nil
      { request.fixed[column] = .integer(100) }
    }
    return request
  }

  /// Runs transactions one after another on the initial rows, and rolls everything back.
  @discardableResult func attempt(_ transactions: [String], without trigger: AuditTrigger? = nil)
    throws(Untestable) -> TrialEffect
  {
    try solver.engine.attempt(transactions, on: data, without: trigger)
  }

  /// Returns an experiment, after checking that each transaction alone commits and changes a row.
  func plan(_ transactions: [String] = [], on table: Int) throws(Untestable) -> Experiment {
    for sql in transactions where try attempt([sql]).changes == 0 {
      throw Untestable("a generated transaction changes no row")
    }
    return Experiment(
      tables: Set(rows.map(\.table) + [table]).sorted(), data: data, dataTables: dataTables,
      written: [table] + written, transactions: transactions, invariant: invariant)
  }

  /// Lets `body` add rows to a copy, and returns the experiment with its transactions.
  func plan(on table: Int, _ body: (inout Fixture) throws -> [String]) throws(Untestable)
    -> Experiment
  {
    var fixture = self
    do {
      let transactions = try body(&fixture)
      return try fixture.plan(transactions, on: table)
    } catch { throw error as? Untestable ?? Untestable("\(error)") }
  }

  /// Whether transactions commit on the initial rows, or else on some others.
  func accepts(_ transactions: [String] = [], on rows: [String]? = nil) -> Bool {
    (try? solver.engine.attempt(transactions, on: rows ?? data, without: nil)) != nil
  }

  /// Adds a row to the initial data, unless the schema refuses it.
  @discardableResult mutating func storeIfAccepted(_ request: RowRequest) -> Bool {
    var extended = self
    guard (try? extended.store(request)) != nil, extended.accepts() else { return false }
    self = extended
    return true
  }

  /// Finds a column outside the key, and one or two new values for it that the CHECKs accept.
  func change(of row: SampleRow, in index: Int, avoiding avoided: [Int] = []) -> (
    column: Int, values: [Datum]
  )? {
    let table: AuditTable = schema.tables[index]
    let free: [Int] = table.declaredColumns.indices.filter {
      !table.columns[$0].isGenerated && !table.key.contains($0)
        && !schema.referenced[index].contains($0)
        && table.declared.columns[$0].identity?.isAlways != true
    }
    func cost(_ column: Int) -> Int {
      // A column of several foreign keys, such as a tenant's, can rarely change alone.
      let keys: Int = table.foreignKeys.count { $0.columns.contains(column) }
      return 4 * keys + (schema.identifying[index].contains(column) ? 2 : 0)
        + (table.columns[column].isBoolean ? 1 : 0) + (avoided.contains(column) ? 8 : 0)
    }
    var single: (column: Int, values: [Datum])?
    for column in free.sorted(by: { (cost($0), $0) < (cost($1), $1) }).prefix(8) {
      let own: SQLTable.Column = table.columns[column]
      var values: [Datum] = []
      for value in solver.candidates(
        column, of: index, for: table.checks(of: column).outline, number: solver.firstNumber + 4)
      where values.count < 2 && !value.isNull && value != row[column]
        && (row[column] != nil || value.literal != own.defaultValue)
        && solver.isValid(row.setting(column, to: value), in: index)
      { values.append(value) }
      if values.count == 2 { return (column, values) }
      if single == nil, !values.isEmpty { single = (column, values) }
    }
    return single
  }
}
