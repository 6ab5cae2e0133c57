// Adds and changes columns, with the sequences that they own.

import SQLSyntax

extension DeclaredSchema {
  private static let serialTypes: [String: String] = [
    "smallserial": "smallint", "serial": "integer", "bigserial": "bigint",
    "serial2": "smallint", "serial4": "integer", "serial8": "bigint",
  ]

  mutating func add(_ column: Syntax.Column, _ constraints: [Syntax.Constraint], to table: Int)
    throws
  {
    if let position = tables[table].column(column.name.last) {
      guard tables[table].inherited.remove(column.name.last) != nil else {
        throw Self.duplicate(column.name.last, at: column.name.offset)
      }
      var merged = column
      merged.isNotNull = column.isNotNull || tables[table].columns[position].isNotNull
      merged.defaultValue = column.defaultValue ?? tables[table].columns[position].defaultValue
      return try define(merged, constraints, at: position, of: table)
    }
    guard tables[table].columns.count < DeclaredTable.mostColumns else {
      throw SQLFailure.unsupported("a table with more than \(DeclaredTable.mostColumns) columns")
    }
    tables[table].columns.append(column)
    try define(column, constraints, at: tables[table].columns.count - 1, of: table)
  }

  /// Sets the whole definition of a column.
  mutating func define(
    _ declared: Syntax.Column, _ constraints: [Syntax.Constraint], at position: Int, of table: Int
  ) throws {
    var (column, constraints) = (declared, constraints)
    column.type = qualified(column.type)
    column.collation = column.collation ?? tables[table].collation
    let base: String? = dialect == .sqlite ? nil : Self.serialTypes[column.type.name]
    if let base { column.type.name = base }
    // In MySQL, SERIAL includes UNIQUE.
    if base != nil, dialect == .mysql, !constraints.contains(where: \.isUnique) {
      constraints.append(Syntax.Constraint(.unique, at: column.name.offset))
      constraints[constraints.count - 1].terms = [Syntax.Constraint.Term(column: column.name)]
    }
    tables[table].columns[position] = column
    if base != nil || column.identity != nil {
      addSequence(to: position, of: table, at: column.name.offset)
    }
    for constraint in constraints { try add(constraint, to: table) }
    guard let place = column.place else { return }
    var target = 0
    if case .after(let other) = place { target = try tables[table].existingColumn(other) + 1 }
    let moved = tables[table].columns.remove(at: position)
    tables[table].columns.insert(moved, at: target > position ? target - 1 : target)
  }

  mutating func alterColumn(
    _ position: Int, of table: Int, _ action: Syntax.ColumnAction, at offset: Int
  ) {
    var column = tables[table].columns[position]
    switch action {
    case .setDefault(let value): if column.identity == nil { column.defaultValue = value }
    case .setNotNull(let isNotNull): column.isNotNull = isNotNull
    case .setType(let type, let collation, _):
      (column.type, column.collation) = (qualified(type), collation)
    case .restart(let value):
      let owner = (tables[table].name, column.name.last)
      for index in sequences.indices where sequences[index].owner ?? ("", "") == owner {
        sequences[index].options.restart = value
      }
    case .dropExpression: column.generated = nil
    case .setIdentity(let identity):
      if column.identity != nil {
        dropSequence(of: position, in: table)
        column.defaultValue = nil
      }
      column.identity = identity
    }
    tables[table].columns[position] = column
    if case .setIdentity(.some) = action { addSequence(to: position, of: table, at: offset) }
  }

  mutating func renameColumn(_ position: Int, of table: Int, to new: Syntax.Name) throws {
    let (old, owner) = (tables[table].columns[position].name.last, tables[table].name)
    guard old != new.last else { return }
    guard tables[table].column(new.last) ?? position == position else {
      throw Self.duplicate(new.last, at: new.offset)
    }
    tables[table].renameColumn(position, to: new)
    let dialect = dialect
    changeReferences(to: table) { reference in
      let columns = reference?.columns ?? []
      reference?.columns = columns.map { dialect.fold($0.last) == dialect.fold(old) ? new : $0 }
    }
    for index in sequences.indices where sequences[index].owner ?? ("", "") == (owner, old) {
      sequences[index].owner?.column = new.last
    }
    invalidateViews(using: old)
  }

  mutating func dropSequence(of position: Int, in table: Int) {
    let owner = (tables[table].name, tables[table].columns[position].name.last)
    sequences.removeAll { $0.owner ?? ("", "") == owner }
  }

  /// Creates the sequence of a serial or identity column, and makes it the column's default.
  private mutating func addSequence(to position: Int, of table: Int, at offset: Int) {
    var column = tables[table].columns[position]
    let owner = tables[table].name
    var options = column.identity?.options ?? Syntax.SequenceOptions()
    options.type = column.type
    let name: String = options.name.map(fullName) ?? sequenceName(for: column, of: tables[table])
    sequences.append(
      SequenceObject(name: name, offset: offset, options: options, owner: (owner, column.name.last))
    )
    column.defaultValue = Self.nextValue(of: name, at: offset)
    column.isNotNull = true
    tables[table].columns[position] = column
  }

  /// PostgreSQL appends a number if the name is taken, as by the sequence of a renamed table.
  private func sequenceName(for column: Syntax.Column, of table: DeclaredTable) -> String {
    var number = 0
    while true {
      let name =
        table.qualifier + table.objectName([column.name.last], number == 0 ? "seq" : "seq\(number)")
      guard dialect == .postgres, sequences.contains(where: { $0.name == name }) else {
        return name
      }
      number += 1
    }
  }

  private static func nextValue(of sequence: String, at offset: Int) -> Syntax.Expression {
    let quoted: [String] = sequence.split(separator: ".", maxSplits: 1).map { part in
      "\"" + part.split(separator: "\"", omittingEmptySubsequences: false).joined(separator: "\"\"")
        + "\""
    }
    let name = Syntax.Expression(.string(quoted.joined(separator: ".")), at: offset)
    return SQLParser.call("nextval", [name], at: offset)
  }

  /// Renames a sequence, also in the defaults that draw from it. Returns false if it does not exist.
  mutating func renameSequence(_ name: Syntax.Name, to new: String) -> Bool {
    let wanted: [String] = candidates(for: name, in: currentSchema)
    guard let index = sequences.firstIndex(where: { wanted.contains($0.name) }) else {
      return false
    }
    let old: String = sequences[index].name
    sequences[index].name = old.dropLast(name.last.count) + new
    for table in tables.indices {
      for (position, column) in tables[table].columns.enumerated() {
        guard let value = column.defaultValue, case .call(let call) = value.kind,
          call.name == "nextval", case .string(let text)? = value.nodes.last?.kind,
          (try? SQLParser.name(in: text)) == old
        else { continue }
        tables[table].columns[position].defaultValue = Self.nextValue(
          of: sequences[index].name, at: value.offset)
      }
    }
    return true
  }
}
