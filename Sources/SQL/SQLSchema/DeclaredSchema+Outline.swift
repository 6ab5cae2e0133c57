// A schema as a set of short phrases, so that two schemas can be compared.

import SQLSyntax

extension DeclaredSchema {
  /// The parts of each table, and the types under the name "". The order of columns and the names of constraints are left out.
  package var outline: [String: Set<String>] {
    var all: [String: Set<String>] = [
      "": Set(types.map(phrase) + views.map { "the view \($0.name)" })
    ]
    for table in tables {
      all[table.name] = Set(
        table.columns.map { phrase($0, of: table) }
          + table.constraints.map { phrase($0, of: table) }
          + table.triggers.map { "the trigger \($0.syntax.name.last) on \(table.name)" }
          + (table.replicaIdentity.map { ["REPLICA IDENTITY \($0.value) on \(table.name)"] } ?? []))
    }
    return all
  }

  private func phrase(_ name: String, _ type: UserType) -> String {
    switch type {
    case .enumeration(let labels): "the type \(name) (\(labels.joined(separator: ", ")))"
    case .domain(_, let checks):
      "the domain \(name) (\(checks.compactMap(\.condition).map(text).joined(separator: ", ")))"
    }
  }

  private func phrase(_ column: Syntax.Column, of table: DeclaredTable) -> String {
    let modifiers: String = column.type.modifiers.map(String.init).joined(separator: ",")
    return "\(table.name).\(column.name.last) \(column.type.name)"
      + (modifiers.isEmpty ? "" : "(\(modifiers))")
      + (column.type.isArray ? "[]" : "") + (column.isNotNull ? " NOT NULL" : "")
      + (column.defaultValue.map {
        $0.range.isEmpty ? " with a sequence" : " DEFAULT \(text(of: $0))"
      } ?? "")
  }

  private func phrase(_ constraint: Syntax.Constraint, of table: DeclaredTable) -> String {
    let terms: String = constraint.expressions.map { $0.columnName ?? text(of: $0) }.joined(
      separator: ", ")
    return "\(constraint.kind.rawValue.uppercased()) (\(terms)) on \(table.name)"
      + (constraint.reference.map { " to \($0.table.text)" } ?? "")
  }
}
