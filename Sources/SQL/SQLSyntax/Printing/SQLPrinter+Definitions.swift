// Prints tables, indexes, views and triggers.

extension SQLPrinter {
  /// - Parameter elements: The text of its columns and constraints.
  package func createTable(_ table: String, _ elements: [String], isLogged: Bool = true) -> String {
    "CREATE \(isLogged ? "" : "UNLOGGED ")TABLE \(path(Syntax.Name(table))) "
      + "(\n  \(elements.joined(separator: ",\n  "))\n)"
  }

  package func text(_ column: Syntax.Column) -> String {
    "\(name(column.name.last)) \(body(of: column))"
  }

  /// The text of a column or a domain after its name.
  package func body(of column: Syntax.Column) -> String {
    var sql: String = type(column.type) + (column.collation.map(collation) ?? "")
    sql += column.isNotNull ? " NOT NULL" : ""
    if let value = column.generated { return "\(sql) GENERATED ALWAYS AS (\(text(value))) STORED" }
    if let identity = column.identity {
      let options = text(identity.options).dropFirst()
      sql += " GENERATED \(identity.isAlways ? "ALWAYS" : "BY DEFAULT") AS IDENTITY"
      return options.isEmpty ? sql : "\(sql) (\(options))"
    }
    guard let value = column.defaultValue else { return sql }
    switch value.kind {
    case _ where clocks.contains(value.functionName ?? ""), .string, .number:
      return "\(sql) DEFAULT \(text(value))"
    default: return "\(sql) DEFAULT \(dialect == .postgres ? operand(value) : "(\(text(value)))")"
    }
  }

  /// The options that create a sequence in its present state, each with a space before it.
  package func text(_ options: Syntax.SequenceOptions) -> String {
    let values: [(String, (any CustomStringConvertible)?)] = [
      ("SEQUENCE NAME", options.name.map(path)), ("AS", options.type.map(type)),
      ("START", options.restart ?? options.start), ("INCREMENT", options.increment),
      ("MINVALUE", options.minimum), ("MAXVALUE", options.maximum),
    ]
    return values.compactMap { word, value in value.map { " \(word) \($0)" } }.joined()
  }

  package func text(_ constraint: Syntax.Constraint) -> String {
    let keyword: String =
      constraint.kind == .exclusion ? "EXCLUDE USING gist" : constraint.kind.rawValue.uppercased()
    return (constraint.name.map { "CONSTRAINT \(name($0)) " } ?? "")
      + "\(keyword) \(body(of: constraint))"
  }

  /// The text of a constraint after its keyword.
  package func body(of key: Syntax.Constraint) -> String {
    guard key.kind != .check else { return clause("(", key.condition, ")") }
    let terms: [String] = key.terms.map { text($0) + ($0.operator.map { " WITH \($0)" } ?? "") }
    var sql: String = list("(", terms, ")") + clause(" WHERE (", key.condition, ")")
    if let reference = key.reference {
      sql += " REFERENCES \(path(reference.table))\(columns(reference.columns.map(\.last)))"
      for (event, action) in [("DELETE", reference.onDelete), ("UPDATE", reference.onUpdate)]
      where action != .noAction { sql += " ON \(event) \(action.rawValue.uppercased())" }
    }
    return sql + deferral(key.isDeferrable, isDeferred: key.isDeferred)
  }

  private func text(_ term: Syntax.Constraint.Term) -> String {
    term.expression.columnName.map(name)
      ?? (dialect == .postgres ? "(\(text(term.expression)))" : text(term.expression))
  }

  package func deferral(_ isDeferrable: Bool = true, isDeferred: Bool) -> String {
    isDeferred ? " DEFERRABLE INITIALLY DEFERRED" : isDeferrable ? " DEFERRABLE" : ""
  }

  package func addConstraint(_ constraint: Syntax.Constraint, to table: String) -> String {
    "ALTER TABLE \(path(Syntax.Name(table))) ADD \(text(constraint))"
  }

  package func createIndex(_ index: Syntax.Constraint, on table: String) -> String {
    let terms: [String] = index.terms.map {
      text($0) + ($0.collation.map(collation) ?? "") + ($0.isDescending ? " DESC" : "")
    }
    return "CREATE \(index.isUnique ? "UNIQUE " : "")INDEX \(name(index.name ?? "")) "
      + "ON \(path(Syntax.Name(table)))\(list(" (", terms, ")"))\(clause(" WHERE ", index.condition))"
  }

  package func createView(_ view: String, _ names: [String], as query: Syntax.Query) -> String {
    "CREATE VIEW \(path(Syntax.Name(view)))\(columns(names)) AS \(text(query))"
  }

  /// - Parameter body: The statements of a trigger of SQLite. A trigger of PostgreSQL calls its function.
  package func createTrigger(_ trigger: Syntax.Trigger, on table: String, body: [Syntax.Query] = [])
    -> String
  {
    let events: [String] = trigger.events.map {
      $0.rawValue.uppercased()
        + list(" OF ", $0 == .update ? trigger.columns.map { name($0.last) } : [])
    }
    var sql =
      "CREATE \(trigger.isDeferrable ? "CONSTRAINT " : "")TRIGGER \(name(trigger.name.last))"
    sql += " \(trigger.timing.rawValue.uppercased()) \(events.joined(separator: " OR "))"
    sql += " ON \(path(Syntax.Name(table)))"
    sql += deferral(trigger.isDeferrable, isDeferred: trigger.isDeferred)
    sql += " FOR EACH ROW" + clause(" WHEN (", trigger.condition, ")")
    guard dialect == .postgres, let function = trigger.function else {
      return "\(sql) BEGIN\n\(body.map { "  \(text($0));\n" }.joined())END"
    }
    let arguments: String = list("", trigger.arguments.map(\.sqlString))
    return "\(sql) EXECUTE FUNCTION \(function.text.sqlPath)(\(arguments))"
  }
}
