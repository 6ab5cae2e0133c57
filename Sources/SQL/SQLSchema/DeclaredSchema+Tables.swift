// The actions of CREATE TABLE and ALTER TABLE.

import SQLSyntax

extension DeclaredSchema {
  mutating func createTable(_ name: String, _ clauses: [Syntax.TableClause], at start: Int) {
    positions[dialect.fold(name)] = tables.count
    tables.append(DeclaredTable(name: name, offset: start, dialect: dialect))
    // A constraint can name a column that is defined after it.
    var later: [Syntax.TableClause] = []
    for clause in clauses {
      if case .addConstraint = clause.action {
        later.append(clause)
      } else {
        apply(clause, to: tables.count - 1, kind: "column")
      }
    }
    for clause in later { apply(clause, to: tables.count - 1, kind: "constraint") }
  }

  /// A failure becomes a caveat of the given kind, and does not lose the other clauses.
  mutating func apply(_ clause: Syntax.TableClause, to table: Int, kind: String) {
    let start = clause.range.lowerBound
    do {
      try SQLFailure.locating(at: start) { try apply(clause.action, to: table, at: start) }
    } catch {
      let failure = error as? SQLFailure ?? SQLFailure("\(error)", at: start)
      tables[table].caveats.append(Syntax.Caveat(kind, clause.summary, failure))
    }
  }

  private mutating func apply(_ action: Syntax.TableAction, to table: Int, at start: Int) throws {
    switch action {
    case .addColumn(let column, let constraints, let ifNotExists):
      if ifNotExists, tables[table].column(column.name.last) != nil { return }
      try add(column, constraints, to: table)
      invalidateViews(using: tables[table].unqualifiedName, onlyWithStar: true)
    case .replaceColumn(let name, let column, let constraints):
      let position = try tables[table].existingColumn(name)
      try renameColumn(position, of: table, to: column.name)
      try define(column, constraints, at: position, of: table)
    case .alterColumn(let name, let action):
      try alterColumn(tables[table].existingColumn(name), of: table, action, at: name.offset)
    case .dropColumn(let name, let ifExists):
      if ifExists, tables[table].column(name.last) == nil { return }
      let position = try tables[table].existingColumn(name)
      dropSequence(of: position, in: table)
      tables[table].dropColumn(position)
    case .renameColumn(let name, let new):
      try renameColumn(tables[table].existingColumn(name), of: table, to: new)
    case .addConstraint(let constraint): try add(constraint, to: table)
    case .promoteIndex(let name, var key):
      let position: Int = try tables[table].existingConstraint(name)
      if let new = key.name { tables[table].renameConstraint(position, to: new) }
      let index = tables[table].constraints.remove(at: position)
      (key.name, key.terms, key.failure) = (key.name ?? index.name, index.terms, index.failure)
      key.caveats = index.caveats
      try add(key, to: table)
    case .setDeferral(let name, let isDeferrable, let isDeferred):
      let index = try tables[table].existingConstraint(name)
      tables[table].constraints[index].isDeferrable = isDeferrable
      tables[table].constraints[index].isDeferred = isDeferred
    case .dropConstraint(let name, let isForeignKey, let ifExists):
      if ifExists, tables[table].constraint(name.last) == nil { return }
      let index = try tables[table].existingConstraint(name, isForeignKey: isForeignKey)
      tables[table].constraints.remove(at: index)
    case .validateConstraint: break
    case .dropPrimaryKey: tables[table].constraints.removeAll { $0.kind == .primaryKey }
    case .renameConstraint(let name, let new):
      let index =
        try tables[table].constraint(name.last, isForeignKey: false)
        ?? tables[table].existingConstraint(name)
      tables[table].renameConstraint(index, to: new)
      tables[table].constraints[index].hasDefaultName = false
    case .rename(let new):
      let name = dialect == .mysql ? fullName(new) : tables[table].qualifier + new.last
      try rename(table, to: name, at: start)
    case .setSchema(let schema):
      let name = Syntax.Name(parts: [schema, tables[table].unqualifiedName], offset: start)
      try rename(table, to: fullName(name), at: start)
    case .copy(let source, let defaults, let checks, let keys):
      let model = try existingTable(source)
      try copy(model, to: table, defaults: defaults, checks: checks, keys: keys)
      // PostgreSQL copies these by rules of their own.
      if tables[table].partition == nil,
        tables[model].columns.contains(where: { $0.identity != nil || $0.generated != nil })
      {
        let failure = SQLFailure.unsupported("LIKE with a generated column", at: source.offset)
        tables[table].caveats.append(Syntax.Caveat("table", source.text, failure, .dialect))
      }
    case .partitionBy(let key): tables[table].partitionKey = key
    case .partitionOf(let parent, let bound):
      try attach(table, to: existingTable(parent), bound, at: start)
    case .attachPartition(let name, let bound):
      try attach(existingTable(name), to: table, bound, at: start)
    case .setReplicaIdentity(let value):
      if case .index(let name) = value {
        _ = try tables[table].existingConstraint(Syntax.Name(parts: [name], offset: start))
      }
      tables[table].replicaIdentity = value == .primaryKey ? nil : (value, start)
    case .setLogged(let isLogged): tables[table].unlogged = isLogged ? nil : start
    case .setAutoIncrement(let first): tables[table].firstAutoIncrement = first
    case .setEngine(let name):
      tables[table].engine = name.lowercased() == "innodb" ? nil : (name, start)
    case .setCollation(let name, let converts):
      tables[table].collation = name
      for column in tables[table].columns.indices where converts {
        tables[table].columns[column].collation = name
      }
    case .setTriggerMode(let name, let mode):
      for index in tables[table].triggers.indices
      where name == nil || tables[table].triggers[index].syntax.name.last == name {
        tables[table].triggers[index].syntax.mode = mode
      }
    case .setForeignKeyChecks(let isOn): tables[table].uncheckedForeignKeys = isOn ? nil : start
    case .omitRowID: tables[table].hasRowID = false
    case .caveat(let caveat): tables[table].caveats.append(caveat)
    }
  }

  /// Adds a constraint or an index.
  mutating func add(_ declared: Syntax.Constraint, to table: Int) throws {
    var constraint = declared
    guard tables[table].constraints.count < DeclaredTable.mostColumns else {
      throw SQLFailure.unsupported(
        "a table with more than \(DeclaredTable.mostColumns) constraints", at: constraint.offset)
    }
    let columns: [Int] = constraint.terms.compactMap { term in
      guard let name = term.expression.columnName else { return nil }
      do {
        return try tables[table].existingColumn(
          Syntax.Name(parts: [name], offset: term.expression.offset))
      } catch {
        constraint.failure = constraint.failure ?? error as? SQLFailure
        return nil
      }
    }
    if constraint.kind == .primaryKey {
      guard tables[table].primaryKey == nil else {
        throw SQLFailure("a table has one primary key", at: constraint.offset)
      }
      for column in columns where dialect != .sqlite {
        tables[table].columns[column].isNotNull = true
      }
    }
    if let parent = constraint.reference?.table {
      let name = resolved(parent) { positions[dialect.fold($0)] != nil }
      constraint.reference?.table = Syntax.Name(parts: [name], offset: parent.offset)
    }
    if constraint.name == nil, dialect != .sqlite {
      (constraint.name, constraint.hasDefaultName) = (
        tables[table].defaultName(of: constraint), true
      )
    }
    tables[table].constraints.append(constraint)
  }

  private mutating func copy(_ source: Int, to table: Int, defaults: Bool, checks: Bool, keys: Bool)
    throws
  {
    for var column in tables[source].columns where tables[table].column(column.name.last) == nil {
      if !defaults { column.defaultValue = nil }
      if dialect != .mysql { column.identity = nil }
      column.place = nil
      try add(column, [], to: table)
      tables[table].inherited.insert(column.name.last)
    }
    for var constraint in tables[source].constraints
    where constraint.kind != .foreignKey && (constraint.kind == .check ? checks : keys) {
      if constraint.kind != .check, dialect != .mysql { constraint.name = nil }
      if let name = constraint.name, tables[table].constraint(name) != nil { continue }
      try add(constraint, to: table)
    }
  }

  // MARK: Renaming and dropping

  mutating func rename(_ table: Int, to name: String, at offset: Int) throws {
    guard positions[dialect.fold(name)] ?? table == table else {
      throw Self.duplicate(name, at: offset)
    }
    let old = tables[table].name
    changeReferences(to: table) { $0?.table = Syntax.Name(parts: [name], offset: offset) }
    for index in sequences.indices where sequences[index].owner?.table == old {
      sequences[index].owner?.table = name
    }
    for index in tables.indices where tables[index].partitionOf == old {
      tables[index].partition?.parent = name
    }
    invalidateViews(using: tables[table].unqualifiedName)
    positions[dialect.fold(old)] = nil
    (tables[table].name, positions[dialect.fold(name)]) = (name, table)
  }

  mutating func dropTable(_ table: Int, cascades: Bool) {
    // MySQL retains the foreign keys to the table by its name.
    if cascades, dialect == .postgres {
      changeReferences(to: table) { $0 = nil }
      dropViews(using: tables[table].name)
    }
    let name = tables.remove(at: table).name
    sequences.removeAll { $0.owner?.table == name }
    positions[dialect.fold(name)] = nil
    positions = positions.mapValues { $0 > table ? $0 - 1 : $0 }
    while let partition = tables.firstIndex(where: { $0.partitionOf == name }) {
      dropTable(partition, cascades: cascades)
    }
  }

  /// Drops the views that use a table or a view, directly or through others.
  mutating func dropViews(using relation: String) {
    let name = String(relation.split(separator: ".").last ?? "")
    while let index = views.firstIndex(where: { $0.syntax.uses(name) }) {
      dropViews(using: views.remove(at: index).name)
    }
  }

  /// Changes the foreign keys that refer to a table. Setting one to nil drops it.
  mutating func changeReferences(to parent: Int, _ change: (inout Syntax.Reference?) -> Void) {
    let name = dialect.fold(tables[parent].name)
    for table in tables.indices {
      for index in tables[table].constraints.indices.reversed()
      where tables[table].constraints[index].reference.map({ dialect.fold($0.table.last) }) == name
      {
        change(&tables[table].constraints[index].reference)
        if tables[table].constraints[index].reference == nil {
          tables[table].constraints.remove(at: index)
        }
      }
    }
  }

  /// PostgreSQL's views follow a renaming, and their `*` ignores later columns. Their trees here do neither.
  mutating func invalidateViews(using name: String, onlyWithStar: Bool = false) {
    for view in views.indices
    where dialect == .postgres && views[view].syntax.names.contains(name.lowercased()) {
      let queries: [Syntax.Query] = (try? views[view].syntax.query.get().nodes) ?? []
      guard !onlyWithStar || queries.contains(where: \.selectsStar) else { continue }
      let change: String = onlyWithStar ? "a column" : "the renaming"
      views[view].syntax.query = .failure(
        .unsupported("a view that is older than \(change) of \(name)", at: views[view].offset))
    }
  }
}

extension Syntax.View {
  fileprivate func uses(_ relation: String) -> Bool {
    (try? query.get())?.nodes.flatMap(\.tableNames).contains { $0.last == relation }
      ?? names.contains(relation.lowercased())
  }
}
