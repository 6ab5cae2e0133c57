// Types, domains, views, functions and triggers.

extension SchemaReader {
  func createType(_ cursor: inout Cursor) throws {
    let path = try cursor.path()
    guard cursor.accept("as", "enum") else {
      let reason = "Only enums and domains are translated. Each column of this type is listed."
      return schema.notes.append(
        Note(start, "type", schema.name(path), reason, affectsBehavior: false))
    }
    let type = UserType()
    type.labels = try cursor.names()
    schema.types.insert(type, as: schema.key(path))
  }

  func createDomain(_ cursor: inout Cursor) throws {
    let path = try cursor.path()
    cursor.accept("as")
    let domain = UserType()
    let base = try ColumnType(reading: &cursor, schema: schema)
    guard base.domains.count < 16 else { throw Unsupported.tooComplex }
    domain.base = base
    schema.types.insert(domain, as: schema.key(path))
    try readClauses(&cursor, of: domain, named: path[path.count - 1])
  }

  func alterType(_ cursor: inout Cursor) throws {
    let path = try cursor.path()
    guard let type = schema.find(path, in: schema.types) else {
      throw Unsupported("The type \(schema.name(path)) does not exist or was not translated.")
    }
    if cursor.accept("rename", "to") {
      try schema.types.rename(type, to: schema.key(path.dropLast() + [cursor.name()]))
    } else if cursor.accept("add", "value") {
      cursor.accept("if", "not", "exists")
      let label = try cursor.name()
      guard !type.labels.contains(label) else { return }
      let side = cursor.accept(anyOf: "before", "after")
      let neighbor = side == nil ? nil : type.labels.firstIndex(of: try cursor.name())
      let index = neighbor.map { side == "after" ? $0 + 1 : $0 }
      type.labels.insert(label, at: index ?? type.labels.count)
    } else if cursor.accept("rename", "value") {
      let old = try cursor.name()
      try cursor.expect("to")
      let new = try cursor.name()
      type.labels = type.labels.map { $0 == old ? new : $0 }
      type.renamedLabels = type.renamedLabels.mapValues { $0 == old ? new : $0 }
      type.renamedLabels[old] = new
    } else if cursor.accept("drop", "constraint") {
      cursor.accept("if", "exists")
      let name = try cursor.name()
      type.checks.removeAll { $0.name == name }
    } else if cursor.accept("drop", "default") {
      type.defaultValue = nil
    } else if cursor.accept("drop", "not", "null") {
      type.isNotNull = false
    } else {
      cursor.accept(anyOf: "add", "set")
      try readClauses(&cursor, of: type, named: path[path.count - 1])
    }
  }

  private func readClauses(_ cursor: inout Cursor, of domain: UserType, named: String) throws {
    while !cursor.isAtEnd {
      let name = cursor.accept("constraint") ? try cursor.name() : "\(named)_check"
      if cursor.accept("check") {
        domain.checks.append((name, try cursor.group()))
      } else if cursor.accept("not", "null") {
        domain.isNotNull = true
      } else if cursor.accept("default") {
        domain.defaultValue = readDefault(&cursor)
      } else if cursor.accept("collate") {
        omitStatement("The collation \(schema.name(try cursor.path())) is ignored.")
      } else if !cursor.accept("null"), !cursor.accept("not", "valid") {
        throw cursor.unexpected
      }
    }
  }

  func createView(_ cursor: inout Cursor, modifier: String?) throws {
    let path = try cursor.path()
    let view = View(name: schema.name(path), position: start)
    if cursor.key == "(" { view.columnNames = try cursor.names() }
    _ = cursor.take { $0.key == "as" }
    try cursor.expect("as")
    (view.query, view.home, view.modifier) = (cursor.rest, schema.currentSchema, modifier)
    schema.views.insert(view, as: schema.key(path))
  }

  func createFunction(_ cursor: inout Cursor, kind: String) throws {
    let path = try cursor.path()
    let function = schema.functions[schema.key(path)] ?? Function()
    schema.functions.insert(function, as: schema.key(path))
    guard cursor.contains("returns", "trigger") else {
      let reason = "Stored routines are not translated. Each object that calls one is listed."
      return schema.notes.append(
        Note(start, kind, schema.name(path), reason, affectsBehavior: false))
    }
    while !cursor.isAtEnd {
      if cursor.accept("language") {
        function.language = try cursor.name().lowercased()
      } else if cursor.accept("as") {
        function.source = try cursor.value()
      } else {
        cursor.skip()
      }
    }
  }

  func createTrigger(_ cursor: inout Cursor) throws {
    var trigger = Trigger(name: try cursor.path().last ?? "", position: start)
    trigger.home = schema.currentSchema
    var header = Cursor(cursor.take { $0.key == "on" })
    try cursor.expect("on")
    let path = try cursor.path()
    guard let table = schema.find(path, in: schema.tables) else {
      let reason = "\(schema.name(path)) is not a translated table."
      return schema.notes.append(Note(start, "trigger", trigger.name, reason))
    }
    do {
      try readEvents(&header, of: &trigger, on: table)
      try readAction(&cursor, of: &trigger)
    } catch {
      trigger.failure = "\(error)"
    }
    table.triggers.removeAll { $0.name == trigger.name }
    var index = table.triggers.count
    if let (side, other) = trigger.order,
      let neighbor = table.triggers.firstIndex(where: { $0.name == other })
    {
      index = side == "follows" ? neighbor + 1 : neighbor
    }
    table.triggers.insert(trigger, at: index)
    tableByTrigger[schema.fold(trigger.name)] = table
  }

  private func readEvents(_ header: inout Cursor, of trigger: inout Trigger, on table: Table) throws
  {
    guard let timing = header.accept(anyOf: "before", "after") else { throw header.unexpected }
    trigger.isBefore = timing == "before"
    repeat {
      guard let event = header.accept(anyOf: "insert", "update", "delete") else {
        throw header.unexpected
      }
      if !trigger.events.contains(event) { trigger.events.append(event) }
      if header.accept("of") {
        repeat { trigger.columns.append(try table.column(header.name())) } while header.accept(",")
      }
    } while header.accept("or")
    try header.expectEnd()
  }

  private func readAction(_ cursor: inout Cursor, of trigger: inout Trigger) throws {
    let clauses = Cursor(cursor.take { $0.key == "for" || $0.key == "execute" })
    if clauses.contains("deferred") { throw Unsupported("SQLite cannot defer a trigger.") }
    if clauses.contains("referencing") { throw Unsupported("SQLite has no transition tables.") }
    guard cursor.accept("for", "each", "row") || cursor.accept("for", "row") else {
      throw Unsupported("SQLite has no statement-level triggers.")
    }
    if isMySQL {
      if let side = cursor.accept(anyOf: "follows", "precedes") {
        trigger.order = (side, try cursor.name())
      }
      trigger.body = cursor.rest
      return
    }
    if cursor.accept("when") { trigger.condition = try cursor.group() }
    try cursor.expect("execute")
    cursor.skip()
    let path = try cursor.path()
    trigger.function = schema.find(path, in: schema.functions)
    guard trigger.function != nil else {
      throw Unsupported("The function \(schema.name(path)) is not defined in the schema.")
    }
  }
}
