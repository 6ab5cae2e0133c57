// Rewrites the expressions and queries of PostgreSQL or MySQL as SQLite's. This file resolves names.

import SQLSchema
import SQLSyntax

/// Translates expressions and queries. Every name is resolved, because SQLite reads an unknown quoted name as a string.
final class Translator {
  enum Context {
    /// A check, an index or a generated column, which must depend on its row only.
    case row
    case defaultValue
    /// A view or a trigger.
    case query
  }

  /// A table whose columns are in scope.
  struct Source {
    let alias: String
    /// The qualifier in the output. Nil if columns are written without one.
    let qualifier: String?
    let relation: Relation
    var isTriggerRow: Bool = false

    /// The qualifier as SQLite compares it.
    var comparableQualifier: String { qualifier?.lowercased() ?? "" }
  }

  let schema: OutputSchema
  let context: Context
  /// The sources of each enclosing query, outermost first.
  var scopes: [[Source]] = []
  /// Values for unqualified words, such as VALUE in a domain and TG_OP in a trigger.
  var variables: [String: SQL] = [:]
  /// The row that does not exist for the trigger's event. PostgreSQL reads its columns as NULL.
  var missingRow: String?
  var allowsAggregates: Bool = false
  /// Whether exact numbers are read as they will be stored, as a CHECK needs.
  var roundsColumns: Bool = false
  /// Counts the subqueries and volatile calls, whose values a write can change.
  var unstableReads: Int = 0

  init(_ schema: OutputSchema, _ context: Context, table: Relation? = nil) {
    (self.schema, self.context) = (schema, context)
    guard let table else { return }
    scopes = [[Source(alias: table.table?.unqualifiedName ?? "", qualifier: nil, relation: table)]]
  }

  var isMySQL: Bool { schema.dialect == .mysql }

  func list(_ expressions: some Sequence<Syntax.Expression>) throws -> [SQL] {
    try expressions.map(expression)
  }

  func reference(_ path: [String]) throws -> SQL {
    let name = path[path.count - 1]
    let alias = path.count > 1 ? schema.dialect.fold(path[path.count - 2]) : nil
    if alias == nil, let value = variables[name] { return value }
    if let alias, alias == missingRow, !isMySQL { return SQL(.null) }
    var innerQualifiers: [String] = []
    for scope in scopes.reversed() {
      let matches = scope.filter { source in
        guard let alias else { return !source.isTriggerRow && source.relation.find(name) != nil }
        return schema.dialect.fold(source.alias) == alias
      }
      if let source = matches.first {
        guard matches.count == 1, !innerQualifiers.contains(source.comparableQualifier) else {
          throw Unsupported("The column name \(name) is ambiguous.")
        }
        return reference(to: try source.relation.column(name), in: source)
      }
      innerQualifiers += scope.map(\.comparableQualifier)
    }
    throw Unsupported("\(path.joined(separator: ".")) is not a known column.")
  }

  func reference(to column: OutputColumn, in source: Source?) -> SQL {
    let path: [String] = [source?.qualifier, column.outputName].compactMap(\.self)
    var result = SQL(.column(path), [], column.type.category)
    result.column = column
    // SQLite checks a number before the engine rounds it.
    if roundsColumns, let scale = column.type.scale {
      result = SQL(call: "round", [result, SQL(.number("\(scale)"))], .fraction)
    }
    return result
  }
}
