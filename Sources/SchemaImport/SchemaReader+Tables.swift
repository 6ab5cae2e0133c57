// CREATE TABLE.

extension SchemaReader {
  func createTable(_ cursor: inout Cursor, modifier: String?, mayExist: Bool) throws {
    let path = try cursor.path()
    let table = Table(name: schema.name(path), position: start, dialect: schema.dialect)
    if schema.tables[schema.key(path)] != nil {
      if mayExist { return }
      throw Unsupported("The table \(table.name) already exists.")
    }
    do {
      if let modifier, modifier != "unlogged" {
        throw Unsupported("Temporary and foreign tables are not translated.")
      }
      try define(table, &cursor)
    } catch {
      return schema.notes.append(Note(start, "table", table.name, "\(error)"))
    }
    if modifier != nil {
      let reason = "The table is translated as a logged table. PostgreSQL would not replicate it."
      table.notes.append(Note(start, "table", table.name, reason))
    }
    schema.tables.insert(table, as: schema.key(path))
    bindPendingReferences(to: table)
  }

  func rename(_ table: Table, to name: String) throws {
    try schema.tables.rename(table, to: schema.fold(name))
    table.name = name
    for index in table.constraints { register(index, of: table) }
    bindPendingReferences(to: table)
  }

  private func bindPendingReferences(to table: Table) {
    let references = pendingReferences.removeValue(forKey: schema.fold(table.name)) ?? []
    for reference in references { reference.bind(to: table) }
  }

  private func define(_ table: Table, _ cursor: inout Cursor) throws {
    var elements: [Cursor] = []
    if cursor.accept("partition", "of") {
      try copy(schema.table(cursor.path()), to: table, defaults: true, checks: true, keys: true)
      table.notes.append(Note(start, "partition", table.name, Self.partitionReason))
      return
    } else if cursor.key == "like" {
      elements = [cursor]
      cursor = Cursor([])
    } else if cursor.key == "(" {
      elements = Cursor(try cursor.group()).items()
    }
    if cursor.contains("select") || elements.isEmpty && cursor.contains("as") {
      throw Unsupported("A table that is defined by a query is not translated.")
    }
    if cursor.accept("inherits") {
      for var item in Cursor(try cursor.group()).items() {
        let reason = "The table is independent. Queries of its parent do not return its rows."
        table.notes.append(Note(item.position, "inheritance", table.name, reason))
        attempt("inheritance", item, of: table) {
          try copy(schema.table(item.path()), to: table, defaults: true, checks: true, keys: false)
        }
      }
    }
    readOptions(cursor, of: table)
    // A constraint can name a column that is defined after it.
    for var element in elements where !isConstraint(element) {
      attempt("column", element, of: table) {
        guard element.accept("like") else { return try addColumn(&element, to: table) }
        let all = isMySQL || element.contains("including", "all")
        func includes(_ part: String) -> Bool {
          (all || element.contains("including", part)) && !element.contains("excluding", part)
        }
        let source = try schema.table(element.path())
        try copy(
          source, to: table, defaults: includes("defaults"), checks: includes("constraints"),
          keys: includes("indexes"))
      }
    }
    for var element in elements where isConstraint(element) {
      attempt("constraint", element, of: table) { try addConstraint(&element, to: table) }
    }
  }

  /// Runs `body`, and records a failure as an omission of that clause only.
  func attempt(_ kind: String, _ clause: Cursor, of table: Table, _ body: () throws -> Void) {
    do {
      try body()
    } catch {
      let position = clause.isAtEnd ? start : clause.position
      table.notes.append(Note(position, kind, clause.summary, "\(error)"))
    }
  }

  static let partitionReason: String =
    "The partition is an independent table. Its bounds are not checked, and its parent does not "
    + "share its rows."

  /// Reads the options that follow the columns.
  func readOptions(_ options: Cursor, of table: Table) {
    guard !options.isAtEnd else { return }
    var cursor = options
    var hasStorageOptions = false
    while !cursor.isAtEnd {
      let position = cursor.position
      if let ignoresCase = readCollation(&cursor) {
        table.defaultIgnoresCase = ignoresCase
      } else if cursor.accept("partition", "by") {
        let reason = "The table is translated without partitioning."
        table.notes.append(Note(position, "partition", table.name, reason))
        break
      } else if cursor.accept("engine") {
        cursor.accept("=")
        let engine = (try? cursor.name()) ?? ""
        if engine.lowercased() == "innodb" { continue }
        let reason = "The table has transactions and foreign keys, as if its engine were InnoDB."
        table.notes.append(Note(position, "engine", engine, reason))
      } else if cursor.accept("with", "system", "versioning") {
        table.notes.append(Note(position, "table", table.name, "Row history is not retained."))
      } else {
        if cursor.key != "default" { hasStorageOptions = true }
        cursor.skip()
      }
    }
    guard hasStorageOptions else { return }
    let reason = "Storage options, comments and the next AUTO_INCREMENT value are ignored."
    table.notes.append(Note(options.position, "option", table.name, reason, affectsBehavior: false))
  }

  /// Consumes a MySQL character set or collation, and returns whether it ignores case.
  func readCollation(_ cursor: inout Cursor) -> Bool? {
    guard isMySQL else { return nil }
    let isCollation = cursor.accept("collate")
    guard isCollation || cursor.accept("charset") || cursor.accept("character", "set") else {
      return nil
    }
    cursor.accept("=")
    let name = ((try? cursor.name()) ?? "").lowercased()
    return isCollation ? name.hasSuffix("_ci") : name != "binary"
  }

  private func copy(
    _ source: Table, to table: Table, defaults: Bool, checks: Bool, keys: Bool
  ) throws {
    for original in source.columns where table.find(original.name) == nil {
      let column = Column(name: original.name, position: start)
      column.definition = original.definition
      if isMySQL, column.definition.sequence != nil {
        column.definition.sequence = sequenceName(column, of: table)
      }
      if !defaults { (column.definition.defaultValue, column.definition.sequence) = (nil, nil) }
      try table.add(column)
      table.inherited.insert(ObjectIdentifier(column))
    }
    for original in source.constraints where original.kind != .foreignKey {
      guard original.kind == .check ? checks : keys else { continue }
      if original.kind == .check, table.constraint(original.name) != nil { continue }
      let copy = Constraint(original.kind, position: start)
      copy.parts = original.parts.map { part in
        var part = part
        part.column = part.column.flatMap { table.find($0.name) }
        return part
      }
      (copy.condition, copy.notes) = (original.condition, original.notes)
      copy.failure = original.failure
      try add(copy, named: original.kind == .check || isMySQL ? original.name : nil, to: table)
    }
  }
}
