// Tries generated rows and transactions on one database, in the dialect of the audit's scenarios.

import Histories
import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import SQLTypes
import Simulation

/// What the last transaction of a trial did.
struct TrialEffect {
  /// The number of rows that it and its triggers changed.
  var changes: Int = 0
  /// The triggers that fired, or nil if the engine cannot tell.
  var fired: Set<String>?
}

/// An empty database with the user's schema. Used by one thread.
protocol TrialEngine: AnyObject {
  /// Returns for each condition whether it is true of a row, without enforcing any constraint.
  func evaluate(
    _ conditions: [Clause], reading read: [Int], on row: SampleRow, of table: AuditTable
  ) throws(SQLError)
    -> [Bool]
  /// Loads rows, runs transactions one after another, and rolls everything back.
  func attempt(_ transactions: [String], on data: [String], without trigger: AuditTrigger?)
    throws(Untestable) -> TrialEffect
}

extension Untestable {
  fileprivate init(_ message: String, isInData: Bool) {
    self.init(
      (isInData ? "the generated rows are refused: " : "a generated transaction fails by itself: ")
        + message)
  }
}

final class SQLiteTrials: TrialEngine {
  private let scratch: TrialDatabase
  private let enforcing: TrialDatabase

  init(_ database: UserDatabase) throws(SQLError) {
    scratch = try TrialDatabase(database, isEnforcing: false)
    enforcing = try TrialDatabase(database, isEnforcing: true)
  }

  func evaluate(
    _ conditions: [Clause], reading read: [Int], on row: SampleRow, of table: AuditTable
  ) throws(SQLError)
    -> [Bool]
  {
    try scratch.execute("DELETE FROM \(table.sqlName); \(table.insertion(of: row))")
    let query: String =
      "SELECT \(conditions.map(\.text).joined(separator: ", ")) FROM \(table.sqlName)"
    return try scratch.values(query).first?.map { $0 == .integer(1) } ?? []
  }

  func attempt(_ transactions: [String], on data: [String], without trigger: AuditTrigger?)
    throws(Untestable) -> TrialEffect
  {
    defer { enforcing.rollBack() }
    var (effect, isInData): (TrialEffect, Bool) = (TrialEffect(), true)
    do {
      try enforcing.begin()
      for sql in [data.joined(separator: ";\n")] + transactions {
        effect.changes = try enforcing.execute(sql)
        try enforcing.checkForeignKeys()
        if isInData, let trigger {
          try enforcing.execute("DROP TRIGGER \(trigger.name.quotedName)")
        }
        isInData = false
      }
      return effect
    } catch { throw Untestable(error.message, isInData: isInData) }
  }
}

final class PostgreSQLTrials: TrialEngine {
  private enum Key: Hashable {
    case statement(String)
    case conditions([Clause], table: String, read: [Int], given: [Int])
  }

  private let rows: VersionedRows
  private var statements: [Key: PreparedStatement] = [:]

  init(_ schema: DatabaseSchema) { rows = VersionedRows(schema) }

  private func prepared(_ key: Key, or prepare: () throws -> PreparedStatement) rethrows
    -> PreparedStatement
  {
    if let known = statements[key] { return known }
    if statements.count > 2_000 { statements = [:] }
    let statement: PreparedStatement = try prepare()
    statements[key] = statement
    return statement
  }

  private func prepared(_ sql: String) throws -> PreparedStatement {
    try prepared(.statement(sql)) { try PreparedStatement(sql, rows.schema) }
  }

  private func openSession() -> SQLSession {
    let snapshot: RowSnapshot = RowSnapshot(rows, at: 0)
    snapshot.now = UserDatabase.defaultStartTime
    return snapshot.openSession()
  }

  func evaluate(
    _ conditions: [Clause], reading read: [Int], on row: SampleRow, of table: AuditTable
  ) throws(SQLError)
    -> [Bool]
  {
    let given: [Int] = read.filter { row[$0] != nil || table.columns[$0].defaultValue == nil }
    var parameters: [SQLType.Field] = []
    do {
      let values: [SQLValue] = try given.map { column in
        var type: SQLType = table.types[column]
        type.domain = nil
        parameters.append(SQLType.Field("v\(column)", type))
        guard let value = row[column], !value.isNull else { return .null }
        return try type.fitted(type.kind.value(from: value.unquoted))
      }
      let key: Key = .conditions(conditions, table: table.name, read: read, given: given)
      let statement: PreparedStatement = try prepared(key) {
        let query = Syntax.Query(
          select: conditions.map { Syntax.Item(expression: $0.syntax) },
          from: source(read, given: given, of: table), as: table.declared.unqualifiedName)
        return try PreparedStatement(query, parameters: parameters, rows.schema)
      }
      return try statement.run(values, in: openSession()).first?.map(\.isTrue) ?? []
    } catch { throw SQLError(error, in: "") }
  }

  /// A query for one row, with the generated columns that follow from `read`. A column is a parameter, or else has its default.
  private func source(_ read: [Int], given: [Int], of table: AuditTable) -> Syntax.Query {
    var items: [Syntax.Item] = [Syntax.Item(expression: Syntax.Expression(.null), alias: " ")]
    for position in read {
      let column: Syntax.Column = table.declared.columns[position]
      var value = Syntax.Expression(.parameter("v\(position)"))
      if !given.contains(position), let own = column.defaultValue {
        var type: Syntax.TypeName = column.type
        if !type.isArray, case .domain(let base, _)? = rows.schema.declared.types[type.name] {
          type = base.type
        }
        value = column.sequence == nil ? Syntax.Expression(.cast(type), [own]) : own
      }
      items.append(Syntax.Item(expression: value, alias: column.name.last))
    }
    return table.declared.columns.reduce(Syntax.Query(select: items)) { inner, column in
      guard let value = column.generated,
        Set(table.columns(named: [column.name.last])).isSubset(of: read)
      else { return inner }
      return Syntax.Query(
        select: [.star, Syntax.Item(expression: value, alias: column.name.last)], from: inner,
        as: table.declared.unqualifiedName)
    }
  }

  func attempt(_ transactions: [String], on data: [String], without trigger: AuditTrigger?)
    throws(Untestable) -> TrialEffect
  {
    let session: SQLSession = openSession()
    var (fired, isInData, before): (Set<String>, Bool, Int) = ([], true, 0)
    do {
      session.deferForeignKeys()
      for sql in data { try prepared(sql).run(in: session) }
      try session.endTransaction()
      isInData = false
      session.allowsTrigger = { table, name in
        fired.insert(name)
        return (table, name) != (trigger?.table, trigger?.name)
      }
      for sql in transactions {
        (fired, before) = ([], session.changes.count)
        try prepared(sql).run(in: session)
        try session.endTransaction()
      }
      return TrialEffect(changes: session.changes.count - before, fired: fired)
    } catch { throw Untestable((error as? SQLFailure)?.message ?? "\(error)", isInData: isInData) }
  }
}
