/// Translates expressions and queries. Every name is resolved, because SQLite reads an unknown
/// quoted name as a string.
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
    let table: Table
  }

  let schema: Schema
  let context: Context
  /// The sources of each enclosing query, outermost first.
  var scopes: [[Source]] = []
  /// Values for unqualified words, such as VALUE in a domain and TG_OP in a trigger.
  var variables: [String: SQL] = [:]
  /// The row that does not exist for the trigger's event. PostgreSQL reads its columns as NULL.
  var missingRow: String?
  var allowsAggregates: Bool = false
  /// Counts the subqueries and volatile calls, whose values a write can change.
  var unstableReads: Int = 0
  /// The columns that were referred to.
  private(set) var columnsRead: [Column] = []
  private var recursion: Int = 0

  init(_ schema: Schema, _ context: Context, table: Table? = nil) {
    self.schema = schema
    self.context = context
    guard let table else { return }
    let alias = String(table.name.dropFirst(table.qualifier.count))
    scopes = [[Source(alias: alias, qualifier: nil, table: table)]]
  }

  var isMySQL: Bool { schema.dialect == .mysql }

  /// Translates tokens that form exactly one expression.
  func expression(_ tokens: Tokens) throws -> SQL {
    var cursor = Cursor(tokens)
    let result = try expression(&cursor)
    try cursor.expectEnd()
    return result
  }

  func list(_ tokens: Tokens) throws -> [SQL] {
    try Cursor(tokens).items().map { try expression($0.rest) }
  }

  /// Runs `body` one level deeper. The limit protects the stack.
  func nested<Result>(_ body: () throws -> Result) throws -> Result {
    guard recursion < 48 else { throw Unsupported.tooComplex }
    recursion += 1
    defer { recursion -= 1 }
    return try body()
  }

  func reference(_ path: [String]) throws -> SQL {
    let name = path[path.count - 1]
    let alias = path.count > 1 ? schema.fold(path[path.count - 2]) : nil
    if alias == nil, let value = variables[name] { return value }
    if let alias, alias == missingRow, !isMySQL { return "NULL" }
    var innerQualifiers: [String] = []
    for scope in scopes.reversed() {
      let matches = scope.filter { source in
        guard let alias else { return !source.isTriggerRow && source.table.find(name) != nil }
        return schema.fold(source.alias) == alias
      }
      if let source = matches.first {
        guard matches.count == 1, !innerQualifiers.contains(source.comparableQualifier) else {
          throw Unsupported("The column name \(name) is ambiguous.")
        }
        return reference(to: try source.table.column(name), in: source)
      }
      innerQualifiers += scope.map(\.comparableQualifier)
    }
    throw Unsupported("\(path.joined(separator: ".")) is not a known column.")
  }

  func reference(to column: Column, in source: Source?) -> SQL {
    columnsRead.append(column)
    let prefix = source?.qualifier.map { "\($0)." } ?? ""
    var result = SQL(text: prefix + SQL.name(column.outputName), column.definition.type.category)
    result.column = column
    return result
  }
}

extension Translator.Source {
  var isTriggerRow: Bool { qualifier == "NEW" || qualifier == "OLD" }

  /// The qualifier as SQLite compares it.
  var comparableQualifier: String {
    (isTriggerRow ? SQL.name(alias) : qualifier ?? "").lowercased()
  }
}
