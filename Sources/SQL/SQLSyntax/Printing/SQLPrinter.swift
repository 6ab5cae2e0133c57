// The printer of the syntax tree. This file has its hooks, and the quoting of names and strings.

/// Prints trees as SQL. A translation rewrites the tree first, or replaces the defaults of these hooks.
package protocol SQLPrinter {
  /// PostgreSQL's or SQLite's.
  var dialect: SQLDialect { get }

  func name(_ name: String) -> String
  /// The name of a table or of another object that can have a schema.
  func path(_ name: Syntax.Name) -> String
  func type(_ type: Syntax.TypeName) -> String
  /// The clause `COLLATE`, with a space before it.
  func collation(_ name: String) -> String
  /// Text to print in the place of an expression. The printer puts no parentheses around it.
  func replacement(for expression: Syntax.Expression) -> String?
  /// Called once for each query, from the outside in.
  func rewritten(_ query: Syntax.Query) -> Syntax.Query
}

/// A dialect prints a tree without changing it.
extension SQLDialect: SQLPrinter {
  package var dialect: SQLDialect { self }
}

extension SQLPrinter {
  package func name(_ name: String) -> String {
    guard dialect != .postgres else { return name.sqlName }
    // SQLite ends a statement at a NUL.
    return (name.utf8.contains(0) ? name.replacing("\0", with: "\u{FFFD}") : name).quotedName
  }

  package func path(_ name: Syntax.Name) -> String {
    name.parts.map(self.name).joined(separator: ".")
  }

  package func type(_ type: Syntax.TypeName) -> String {
    guard dialect == .postgres else { return type.name }
    let isKeyword = ["time", "timestamp", "interval"].contains(type.name.prefix { $0 != " " })
    let special: String? = ["char": "\"char\"", "double": "double precision"][type.name]
    let modifiers: String = type.modifiers.map(String.init).joined(separator: ",")
    return (special ?? (isKeyword ? type.name : type.name.sqlPath))
      + (modifiers.isEmpty || !type.labels.isEmpty ? "" : "(\(modifiers))")
      + (type.isArray ? "[]" : "")
  }

  package func collation(_ name: String) -> String { " COLLATE \(self.name(name))" }
  package func replacement(for expression: Syntax.Expression) -> String? { nil }
  package func rewritten(_ query: Syntax.Query) -> Syntax.Query { query }

  /// A list with commas between a prefix and a suffix. An empty list has neither.
  package func list(_ prefix: String, _ items: [String], _ suffix: String = "") -> String {
    items.isEmpty ? "" : prefix + items.joined(separator: ", ") + suffix
  }

  func columns(_ names: [String]) -> String { list(" (", names.map(name), ")") }

  func clause(_ prefix: String, _ expression: Syntax.Expression?, _ suffix: String = "") -> String {
    expression.map { prefix + text($0) + suffix } ?? ""
  }
}
