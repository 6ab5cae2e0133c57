// ALTER TABLE.

extension SchemaReader {
  func alterTable(_ table: Table, actions: [Cursor]) {
    for var action in actions {
      attempt("statement", action, of: table) { try apply(&action, to: table) }
    }
  }

  private func apply(_ cursor: inout Cursor, to table: Table) throws {
    let clause = cursor
    func note(_ kind: String, _ reason: String, affectsBehavior: Bool = true) {
      table.notes.append(
        Note(clause.position, kind, clause.summary, reason, affectsBehavior: affectsBehavior))
    }
    if cursor.accept("add") {
      try addElement(&cursor, to: table)
    } else if cursor.accept("drop") {
      try dropElement(&cursor, from: table)
    } else if cursor.accept("rename") {
      try renameElement(&cursor, of: table)
    } else if cursor.accept("alter", "constraint") {
      try readAttributes(&cursor, of: constraint(cursor.name(), of: table))
      try cursor.expectEnd()
    } else if cursor.accept("alter") {
      cursor.accept("column")
      try alterColumn(table.column(cursor.name()), &cursor, in: table)
    } else if let verb = cursor.accept(anyOf: "modify", "change") {
      cursor.accept("column")
      let column = try table.column(cursor.name())
      if verb == "change" { try table.rename(column, to: cursor.name()) }
      let type = try ColumnType(reading: &cursor, schema: schema)
      column.definition = Column.Definition()
      define(column, type: type, options: &cursor, in: table)
    } else if cursor.accept("set", "schema") {
      let name = String(table.name.dropFirst(table.qualifier.count))
      try rename(table, to: schema.name([cursor.name(), name]))
    } else if cursor.accept("convert", "to") {
      readOptions(cursor, of: table)
      for column in table.columns { column.definition.type.ignoresCase = table.defaultIgnoresCase }
    } else if cursor.accept("attach", "partition") {
      note("partition", Self.partitionReason)
    } else if cursor.accept("replica", "identity") {
      let reason = "REPLICA IDENTITY is ignored."
      note("replica identity", reason, affectsBehavior: cursor.key != "default")
    } else if cursor.contains("row", "level", "security") {
      let isOn = cursor.key == "enable" || cursor.key == "force"
      note("policy", "SQLite has no row-level security.", affectsBehavior: isOn)
    } else if cursor.contains("trigger"), let verb = cursor.accept(anyOf: "enable", "disable") {
      let mode = cursor.accept(anyOf: "always", "replica")
      try cursor.expect("trigger")
      let isAll = cursor.key == "all" || cursor.key == "user"
      let name = try cursor.name()
      for index in table.triggers.indices where isAll || table.triggers[index].name == name {
        table.triggers[index].isEnabled = verb == "enable" && mode != "replica"
      }
      guard let mode else { return }
      let reason = "ENABLE \(mode.uppercased()) is ignored. PostgreSQL would fire it on replicas."
      table.notes.append(Note(clause.position, "trigger", name, reason))
    } else if Self.optionWords.contains(cursor.key), cursor.key(at: 1) != "unlogged" {
      readOptions(cursor, of: table)
    } else {
      throw cursor.unexpected
    }
  }

  private static let optionWords: Set<String> = [
    "owner", "set", "reset", "cluster", "validate", "enable", "disable", "engine", "default",
    "character", "charset", "collate", "comment", "auto_increment", "algorithm", "lock",
    "row_format", "force", "partition",
  ]

  private func constraint(_ name: String, of table: Table) throws -> Constraint {
    guard let constraint = table.constraint(name) else {
      throw Unsupported("The constraint \(name) does not exist.")
    }
    return constraint
  }

  private func addElement(_ cursor: inout Cursor, to table: Table) throws {
    if isConstraint(cursor) { return try addConstraint(&cursor, to: table) }
    cursor.accept("column")
    if cursor.accept("if", "not", "exists"), table.find(cursor.current?.text ?? "") != nil {
      return
    }
    guard cursor.key == "(" else { return try addColumn(&cursor, to: table) }
    for var item in Cursor(try cursor.group()).items() {
      attempt("column", item, of: table) {
        if isConstraint(item) { return try addConstraint(&item, to: table) }
        try addColumn(&item, to: table)
      }
    }
  }

  private func dropElement(_ cursor: inout Cursor, from table: Table) throws {
    if cursor.accept("primary", "key") {
      return table.constraints.removeAll { $0.kind == .primaryKey }
    }
    let isForeignKey = cursor.accept("foreign", "key")
    let isIndex = isMySQL && cursor.accept(anyOf: "index", "key") != nil
    let isConstraint = isForeignKey || isIndex || cursor.accept(anyOf: "constraint", "check") != nil
    cursor.accept("column")
    let mayBeMissing = cursor.accept("if", "exists")
    let name = try cursor.name()
    guard isConstraint else {
      if mayBeMissing, table.find(name) == nil { return }
      return table.drop(try table.column(name))
    }
    var found = isIndex ? table.index(name) : table.constraint(name)
    if isForeignKey {
      found = table.constraints.last {
        $0.kind == .foreignKey && schema.fold($0.name) == schema.fold(name)
      }
    }
    guard found != nil || mayBeMissing else {
      throw Unsupported("The constraint or index \(name) does not exist.")
    }
    table.constraints.removeAll { $0 === found }
  }

  private func renameElement(_ cursor: inout Cursor, of table: Table) throws {
    if cursor.accept(anyOf: "to", "as") != nil || cursor.rest.count == 1 {
      let path = try cursor.path()
      return try rename(table, to: isMySQL ? schema.name(path) : table.qualifier + path[0])
    }
    let isIndex = isMySQL && cursor.accept(anyOf: "index", "key") != nil
    let isConstraint = isIndex || cursor.accept("constraint")
    cursor.accept("column")
    let old = try cursor.name()
    try cursor.expect("to")
    let new = try cursor.name()
    guard isConstraint else { return try table.rename(table.column(old), to: new) }
    rename(try table.index(old) ?? constraint(old, of: table), of: table, to: new)
  }

  private func alterColumn(_ column: Column, _ cursor: inout Cursor, in table: Table) throws {
    if cursor.accept("set", "default") {
      column.definition.defaultValue = cursor.rest
      if !isMySQL { column.definition.sequence = nil }
    } else if cursor.accept("drop", "default") || cursor.accept("drop", "identity") {
      column.definition.defaultValue = nil
      if !isMySQL { column.definition.sequence = nil }
    } else if cursor.accept("set", "not", "null") {
      column.definition.isNotNull = true
    } else if cursor.accept("drop", "not", "null") {
      column.definition.isNotNull = false
    } else if cursor.accept("drop", "expression") {
      column.definition.generator = nil
    } else if cursor.accept("type") || cursor.accept("set", "data", "type") {
      let type = try ColumnType(reading: &cursor, schema: schema)
      var options = Cursor(cursor.take { $0.key == "using" })
      define(column, type: type, options: &options, in: table)
    } else if cursor.accept("add", "generated") {
      try readGenerated(&cursor, of: column, in: table)
    } else if cursor.key == "set",
      ["statistics", "storage", "compression", "("].contains(cursor.key(at: 1))
    {
      let reason = "Storage options are ignored."
      column.definition.notes.append(
        Note(cursor.position, "option", column.name, reason, affectsBehavior: false))
    } else {
      throw cursor.unexpected
    }
  }
}
