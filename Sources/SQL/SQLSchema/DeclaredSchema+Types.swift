// Enums and domains.

import SQLSyntax

extension DeclaredSchema {
  /// Gives the name of an enum or a domain its schema.
  func qualified(_ type: Syntax.TypeName) -> Syntax.TypeName {
    guard let currentSchema, types["\(currentSchema).\(type.name)"] != nil else { return type }
    var full = type
    full.name = "\(currentSchema).\(type.name)"
    return full
  }

  mutating func createDomain(
    _ name: Syntax.Name, _ declared: Syntax.Column, _ constraints: [Syntax.Constraint]
  ) throws {
    var column = declared
    column.type = qualified(column.type)
    guard types[fullName(name)] == nil else { throw Self.duplicate(name.text, at: name.offset) }
    guard constraints.allSatisfy({ $0.kind == .check }) else {
      throw SQLFailure("a domain can have only CHECK and NOT NULL constraints", at: name.offset)
    }
    types[fullName(name)] = .domain(column, checks: constraints.map { named($0, in: name) })
    caveats += column.caveats
  }

  private func named(_ check: Syntax.Constraint, in domain: Syntax.Name) -> Syntax.Constraint {
    var named = check
    named.name = check.name ?? "\(domain.last)_check"
    return named
  }

  mutating func alterType(_ name: Syntax.Name, _ action: Syntax.TypeAction) throws {
    let full = resolved(name) { types[$0] != nil }
    let invalid = SQLFailure("this action does not apply to the type \(full)", at: name.offset)
    switch (types[full], action) {
    case (nil, _):
      throw SQLFailure.missing("type", full, among: types.keys.sorted(), at: name.offset)
    case (_, .rename(let new)):
      let renamed = (full.firstIndex(of: ".").map { full[...$0] } ?? "") + new
      guard types[String(renamed)] == nil else { throw Self.duplicate(new, at: name.offset) }
      renameType(full, to: String(renamed))
    case (.enumeration(var labels)?, .addLabel(let label, let beside)):
      guard !labels.contains(label) else { return }
      let place: Int? = try beside.map { other, isBefore in
        guard let index = labels.firstIndex(of: other) else {
          throw SQLFailure.missing("label", other, among: labels, at: name.offset)
        }
        return index + (isBefore ? 0 : 1)
      }
      labels.insert(label, at: place ?? labels.count)
      types[full] = .enumeration(labels)
    case (.enumeration(let labels)?, .renameLabel(let old, let new)):
      types[full] = .enumeration(labels.map { $0 == old ? new : $0 })
      for table in tables.indices { tables[table].renameLabel(old, to: new, of: full) }
    case (.domain(var column, var checks)?, _):
      switch action {
      case .addCheck(let check): checks.append(named(check, in: name))
      case .dropCheck(let label): checks.removeAll { $0.name == label }
      case .setDefault(let value): column.defaultValue = value
      case .setNotNull(let isNotNull): column.isNotNull = isNotNull
      default: throw invalid
      }
      types[full] = .domain(column, checks: checks)
    default: throw invalid
    }
  }

  private mutating func renameType(_ old: String, to new: String) {
    types[new] = types.removeValue(forKey: old)
    for case (let name, .domain(var column, let checks)) in types where column.type.name == old {
      column.type.name = new
      types[name] = .domain(column, checks: checks)
    }
    for table in tables.indices {
      for column in tables[table].columns.indices
      where tables[table].columns[column].type.name == old {
        tables[table].columns[column].type.name = new
      }
      tables[table].rewriteExpressions { kind in
        guard case .cast(var type) = kind, type.name == old else { return }
        type.name = new
        kind = .cast(type)
      }
    }
    invalidateViews(using: old)
  }
}

extension DeclaredTable {
  /// The defaults and the constraints of an enum's columns follow the renaming of a label.
  fileprivate mutating func renameLabel(_ old: String, to new: String, of type: String) {
    func rename(_ kind: inout Syntax.Expression.Kind) {
      if case .string(old) = kind { kind = .string(new) }
    }
    for column in columns.indices where columns[column].type.name == type {
      columns[column].defaultValue?.rewrite(rename)
      for index in constraints.indices
      where columns(in: [constraints[index].condition].compactMap(\.self)).contains(column) {
        constraints[index].condition?.rewrite(rename)
      }
    }
  }
}
