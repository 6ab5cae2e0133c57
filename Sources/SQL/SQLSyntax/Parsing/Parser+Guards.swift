// The `DO` blocks that only make one definition repeatable.

extension SQLParser {
  private static let catalogs: Set<String> = [
    "pg_constraint", "pg_type", "pg_attribute", "table_constraints", "columns",
  ]

  /// Reads a block that creates a type, a column or a constraint unless it exists. It catches the error, or looks into a catalog.
  mutating func guardedDefinition() throws -> Syntax.Definition {
    let refusal = SQLFailure.unsupported("the statement DO", at: advance().offset)
    guard let body = advance().verbatim, current.kind == .end else { throw refusal }
    var inner = try parser(of: body)
    guard inner.accept("begin") else { throw refusal }
    let sought = inner.catalogSearch()
    guard ["create", "alter"].contains(inner.keyword),
      let end = inner.tokens.firstIndex(where: { $0.key == ";" })
    else { throw refusal }
    let ending = inner.tokens[end...].dropLast().map(\.key).filter { $0 != ";" }
    inner.tokens.removeSubrange(end..<inner.tokens.count - 1)
    let names = inner.tokens[inner.index...].map(\.text) + ["public"]
    guard let definition = try inner.definition(), inner.current.kind == .end,
      inner.caveats.isEmpty,
      let (name, error) = definition.duplicate
    else { throw refusal }
    let isGuard =
      sought.map {
        $0.contains(name) && $0.allSatisfy(names.contains) && ending == ["end", "if", "end"]
      }
      ?? [error, "duplicate_object"].contains {
        ending == ["exception", "when", $0, "then", "null", "end"]
      }
    guard isGuard else { throw refusal }
    return .unlessDuplicate(definition)
  }

  /// Reads `IF NOT EXISTS (...) THEN`, and returns the names that it looks for. None unless it only compares a catalog with names.
  private mutating func catalogSearch() -> [String]? {
    guard accept("if", "not", "exists") else { return nil }
    let start = index
    guard let query = try? parenthesized({ try $0.query() }), accept("then"),
      case .select(let select) = query.body,
      query.tableNames.count == 1, Self.catalogs.contains(query.tableNames[0].last),
      select.condition?.conjuncts.allSatisfy(\.comparesWithName) == true
    else { return [] }
    return tokens[start..<index].filter { $0.kind == .string }.flatMap {
      $0.text.split { $0 == "." || $0 == "\"" }.map(String.init)
    }
  }
}

extension Syntax.Expression {
  fileprivate var comparesWithName: Bool {
    guard case .operation("=") = kind, case .string? = operands[1].nodes.last?.kind else {
      return false
    }
    return operands[0].columnName != nil
  }
}

extension Syntax.Definition {
  /// The name of what it creates, and the error if that exists.
  fileprivate var duplicate: (name: String, error: String)? {
    switch self {
    case .createEnum(let name, _), .createDomain(let name, _, _):
      return (name.last, "duplicate_object")
    case .alterTable(_, let clauses, _):
      switch clauses.count == 1 ? clauses[0].action : nil {
      case .addColumn(let column, _, _): return (column.name.last, "duplicate_column")
      case .addConstraint(let constraint): return (constraint.name ?? "", "duplicate_object")
      default: return ("", "duplicate_object")
      }
    default: return nil
    }
  }
}
