// Resolves the statements of a log against the schema, once for each template, and runs them.

import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import SQLTypes
import StatementLogs

/// A column of one of the schema's tables.
struct ColumnPlace: Hashable, Comparable, Sendable {
  let table: Int
  let column: Int

  static func < (left: ColumnPlace, right: ColumnPlace) -> Bool {
    (left.table, left.column) < (right.table, right.column)
  }
}

/// What is known of a template in the schema.
final class ResolvedTemplate {
  /// Nil if its values cannot be parameters, as in `GROUP BY a + 1`. Each statement is then prepared by itself.
  let prepared: PreparedStatement?
  /// The tables that it names, and then those of its views and functions.
  let tables: [Int]
  /// The template's shape, without the rows of a plain INSERT. An ORM writes one row and many rows differently.
  let shape: String
  /// The column of each slot.
  let columns: [ColumnPlace?]
  /// False for queries of the catalog, and for those that use nothing of the schema.
  let isRelevant: Bool
  let mayWrite: Bool
  /// Whether it can take a value from a sequence.
  let mayDraw: Bool

  init(_ template: StatementTemplate, _ schema: AuditSchema, _ model: DatabaseSchema) {
    let kinds: [StatementTemplate.Slot.Kind: SQLType.Kind] = [
      .integer: .integer, .bigint: .bigint, .numeric: .numeric,
    ]
    let parameters: [SQLType.Field] = template.slots.enumerated().map {
      SQLType.Field("p\($0)", SQLType(kinds[$1.kind] ?? .unknown))
    }
    let prepared = try? PreparedStatement(
      template.text { " :p\($0) " }, parameters: parameters, model)
    let (names, tables): ([String], [Int]) = (
      template.names,
      schema.tables(named: template.names + (schema.runnable?.names(behind: template.names) ?? []))
    )
    (self.prepared, self.tables) = (prepared, tables)
    let head: Substring = template.shape.prefix { $0 != ")" }
    let isPlainInsert: Bool =
      template.verb == "insert" && tables.count == 1 && !names.contains("conflict")
      && !head.contains("?") && !template.shape.contains(" where ")
    shape = isPlainInsert && head.contains("(") ? head + ") ..." : template.shape
    let callsFunction: Bool = schema.original.functions.contains { name, function in
      !function.returnsTrigger
        && template.shape.contains("\(name.split(separator: ".").last ?? "") (")
    }
    let isQuery: Bool = ["select", "values", "table", "with", "declare", "lock"].contains(
      template.verb)
    let hasWrite: Bool =
      ["nextval", "setval"].contains(where: names.contains)
      || template.verb == "with"
        && ["insert", "update", "delete", "merge"].contains(where: names.contains)
    let isExport: Bool = template.verb == "copy" && template.shape.contains(" to ")
    // A trigger or a default may read the setting.
    let configures: Bool = names.contains("set_config") && schema.readsSettings
    mayWrite =
      configures
      || prepared.map { !$0.isReadOnly } ?? (!isQuery && !isExport || hasWrite || callsFunction)
    let isOfCatalog: Bool = names.contains {
      $0 == "information_schema" || $0.hasPrefix("pg_") && !template.shape.contains("\($0) (")
    }
    isRelevant =
      mayWrite || prepared != nil && names.contains { $0.contains("advisory_xact_lock") }
      || (prepared != nil
        ? !tables.isEmpty : !isOfCatalog && (!tables.isEmpty || names.contains("from")))
    mayDraw =
      names.contains("nextval")
      || mayWrite && names.contains("insert")
        && tables.contains {
          schema.tables[$0].columns.indices.contains(where: schema.tables[$0].isCounted)
        }
    let target: Int? = prepared?.writes.first?.table
    columns = template.slots.map { slot in
      let first: Int? =
        slot.use == .compared ? slot.qualifier.flatMap(schema.table(named:)) : target
      return ([first].compactMap(\.self) + tables).lazy.compactMap { table in
        slot.column.flatMap(schema.tables[table].declared.column).map {
          ColumnPlace(table: table, column: $0)
        }
      }.first
    }
  }
}

/// Runs logged statements. Used by one thread.
final class LogStatements {
  let schema: AuditSchema
  let model: DatabaseSchema
  private var resolved:
    [ObjectIdentifier: (template: StatementTemplate, resolved: ResolvedTemplate)] = [:]
  /// For a column in a foreign key, or one that is named like it, the column that it refers to in the end.
  private var roots: [ColumnPlace: ColumnPlace] = [:]

  init(_ schema: AuditSchema, _ model: DatabaseSchema) {
    (self.schema, self.model) = (schema, model)
    for (index, table) in schema.tables.enumerated() {
      for key in table.foreignKeys {
        for (column, target) in zip(key.columns, key.parentColumns) {
          let child: ColumnPlace = root(of: ColumnPlace(table: index, column: column))
          let parent: ColumnPlace = root(of: ColumnPlace(table: key.parent, column: target))
          if child != parent { roots[child] = parent }
        }
      }
    }
    addUndeclaredReferences()
  }

  /// Many applications enforce their references themselves. A column such as `user_id` or `userId` then refers to the key of `users`.
  private func addUndeclaredReferences() {
    func plain(_ name: String) -> String {
      (name.split(separator: ".").last ?? "").lowercased().filter { $0 != "_" }
    }
    var keys: [String: ColumnPlace] = [:]
    for (index, table) in schema.tables.enumerated()
    where table.hasPrimaryKey && table.key.count == 1 {
      let name: String = plain(table.name)
      let singulars: [String] = [("", ""), ("s", ""), ("es", ""), ("ies", "y")].filter {
        name.hasSuffix($0.0)
      }.map { name.dropLast($0.count) + $1 }
      for singular in singulars {
        keys[singular + "id"] = root(of: ColumnPlace(table: index, column: table.key[0]))
      }
    }
    for (index, table) in schema.tables.enumerated() {
      for column in table.types.indices where !table.isReference(column) {
        let place: ColumnPlace = ColumnPlace(table: index, column: column)
        guard let key = keys[plain(table.columns[column].name)].map(root), key != place,
          type(of: key).sampleType == type(of: place).sampleType
        else { continue }
        roots[place] = key
      }
    }
  }

  /// Columns with the same root hold the same kind of value, such as a customer's number.
  func root(of column: ColumnPlace) -> ColumnPlace { roots[column].map(root) ?? column }

  subscript(template: StatementTemplate) -> ResolvedTemplate {
    if let known = resolved[ObjectIdentifier(template)] { return known.resolved }
    let new: ResolvedTemplate = ResolvedTemplate(template, schema, model)
    resolved[ObjectIdentifier(template)] = (template, new)
    return new
  }

  func prepare(_ statement: LoggedStatement) throws -> PreparedStatement {
    try self[statement.template].prepared ?? PreparedStatement(statement.text, model)
  }

  @discardableResult func run(_ statement: LoggedStatement, in session: SQLSession) throws
    -> [[SQLValue]]
  {
    guard let prepared = self[statement.template].prepared else {
      return try prepare(statement).run(in: session)
    }
    let arguments: [SQLValue] = try zip(statement.template.slots, statement.values).map {
      slot, value in
      guard let value else { return .null }
      switch slot.kind {
      case .text: return .text(value)
      case .integer, .bigint: return try SQLType.Kind.bigint.value(from: value)
      case .numeric: return try SQLType.Kind.numeric.value(from: value)
      }
    }
    return try prepared.run(arguments, in: session)
  }

  func type(of column: ColumnPlace) -> SQLType { schema.tables[column.table].types[column.column] }

  /// The text that PostgreSQL prints for a value of a column.
  func text(of value: SQLValue, in column: ColumnPlace) -> String? {
    value.isNull ? nil : try? type(of: column).kind.text(of: value)
  }
}
