// Constraints and indexes.

extension SchemaReader {
  /// Whether an element of a table is a constraint or an index, as opposed to a column.
  func isConstraint(_ element: Cursor) -> Bool {
    switch element.key {
    case "constraint", "primary", "unique", "check", "foreign", "not": true
    case "exclude": element.key(at: 1) == "using" || element.key(at: 1) == "("
    case "key", "index", "fulltext", "spatial": isMySQL
    default: false
    }
  }

  /// Reads a table constraint.
  func addConstraint(_ cursor: inout Cursor, to table: Table) throws {
    var name: String?
    if cursor.accept("constraint"), !["primary", "unique", "check", "foreign"].contains(cursor.key)
    {
      name = try cursor.name()
    }
    if cursor.accept("not", "null") {
      try table.column(cursor.name()).definition.isNotNull = true
    } else {
      try addConstraint(&cursor, named: name, on: nil, to: table)
    }
  }

  /// Reads a table constraint, or a constraint in the definition of `column`.
  func addConstraint(
    _ cursor: inout Cursor, named givenName: String?, on column: Column?, to table: Table
  ) throws {
    let kinds: [String: Constraint.Kind] = [
      "primary": .primaryKey, "unique": .unique, "check": .check, "exclude": .exclusion,
      "foreign": .foreignKey, "references": .foreignKey, "fulltext": .index, "spatial": .index,
      "index": .index, "key": column == nil ? .index : .primaryKey,
    ]
    let word = cursor.key
    guard let kind = kinds[word] else { throw cursor.unexpected }
    let constraint = Constraint(kind, position: cursor.position)
    var name = givenName
    if word != "references" { cursor.skip() }
    cursor.accept(anyOf: "key", "index")
    if isMySQL, column == nil, cursor.key != "(", cursor.key != "using", kind != .check {
      let indexName = try cursor.name()
      if kind != .foreignKey { name = indexName }
    }
    if let column { constraint.parts = [Constraint.Part(column: column)] }
    do {
      if kind == .exclusion { throw Unsupported("SQLite has no exclusion constraints.") }
      if word == "fulltext" || word == "spatial" { throw Self.specialIndex(word) }
      if !isMySQL, column == nil, cursor.accept("using", "index") {
        guard let index = table.index(try cursor.name()) else {
          throw Unsupported("The index does not exist.")
        }
        table.constraints.removeAll { $0 === index }
        (constraint.parts, constraint.notes) = (index.parts, index.notes)
        (constraint.failure, name) = (index.failure, name ?? index.name)
      } else if kind == .check {
        constraint.condition = try cursor.group()
      } else {
        try readAttributes(&cursor, of: constraint)
        if column == nil { try readParts(&cursor, of: constraint, in: table) }
        if kind == .foreignKey { try readReference(&cursor, of: constraint) }
      }
      try readAttributes(&cursor, of: constraint)
      if column == nil { try cursor.expectEnd() }
    } catch {
      constraint.failure = "\(error)"
    }
    try add(constraint, named: name, to: table)
    if kind == .check { constraint.parts = [] }
  }

  func createIndex(_ cursor: inout Cursor, modifier: String?, mayExist: Bool) throws {
    let index = Constraint(modifier == "unique" ? .uniqueIndex : .index, position: start)
    let name = cursor.key == "on" ? nil : try cursor.path().last
    try readAttributes(&cursor, of: index)
    try cursor.expect("on")
    cursor.accept("only")
    let path = try cursor.path()
    guard let table = schema.find(path, in: schema.tables) else {
      let reason = "The table \(schema.name(path)) does not exist or was not translated."
      return schema.notes.append(
        Note(start, index.kind.rawValue, name ?? "", reason, affectsBehavior: index.isUnique))
    }
    if mayExist, let name, table.index(name) != nil { return }
    do {
      try readAttributes(&cursor, of: index)
      try readParts(&cursor, of: index, in: table)
      if let modifier, modifier != "unique" { throw Self.specialIndex(modifier) }
      try readAttributes(&cursor, of: index)
      if cursor.accept("where") { index.condition = cursor.rest } else { try cursor.expectEnd() }
    } catch {
      index.failure = "\(error)"
    }
    try add(index, named: name, to: table)
  }

  func add(_ constraint: Constraint, named name: String?, to table: Table) throws {
    guard table.constraints.count < Table.maximumColumns else { throw Unsupported.tooComplex }
    if constraint.kind == .primaryKey {
      guard table.primaryKey == nil else { throw Unsupported("The table has a primary key.") }
      for column in constraint.columns { column.definition.isNotNull = true }
    }
    constraint.isNamed = name != nil
    constraint.name = name ?? defaultName(of: constraint, in: table)
    table.constraints.append(constraint)
    register(constraint, of: table)
  }

  func rename(_ constraint: Constraint, of table: Table, to name: String) {
    (constraint.name, constraint.isNamed) = (name, true)
    register(constraint, of: table)
  }

  /// Records an index under its name in the schema of its table.
  func register(_ constraint: Constraint, of table: Table) {
    guard !isMySQL, constraint.isUnique || constraint.kind == .index else { return }
    tableByIndex[table.qualifier + constraint.name] = table
  }

  func findIndex(_ path: [String]) -> (Table, Constraint)? {
    let name = path[path.count - 1]
    guard let table = tableByIndex[schema.key(path)] ?? tableByIndex[name] else { return nil }
    return table.index(name).map { (table, $0) }
  }

  /// Returns the name that the server would choose. Later migrations refer to it.
  private func defaultName(of constraint: Constraint, in table: Table) -> String {
    var columns = constraint.columns.map(\.name)
    let tableName = String(table.name.dropFirst(table.qualifier.count))
    if isMySQL {
      if constraint.kind == .primaryKey { return "PRIMARY" }
      if constraint.isUnique || constraint.kind == .index { return columns.first ?? "functional" }
      let number = table.constraints.count { $0.kind == constraint.kind && !$0.isNamed } + 1
      return "\(tableName)_\(constraint.kind == .check ? "chk" : "ibfk")_\(number)"
    }
    if constraint.kind == .check, let condition = constraint.condition {
      let names = Set(table.references(in: condition).map { condition[$0].text })
      columns = names.count == 1 ? Array(names) : []
    }
    let suffix: String
    switch constraint.kind {
    case .primaryKey: return "\(tableName)_pkey"
    case .unique: suffix = "key"
    case .foreignKey: suffix = "fkey"
    case .check: suffix = "check"
    case .exclusion: suffix = "excl"
    case .index, .uniqueIndex: suffix = "idx"
    }
    let stem = ([tableName] + columns + [suffix]).joined(separator: "_")
    let taken = Set(table.constraints.map(\.name))
    var (name, number) = (stem, 0)
    while taken.contains(name) {
      number += 1
      name = "\(stem)\(number)"
    }
    return name
  }

  private static func specialIndex(_ method: String) -> Unsupported {
    Unsupported("SQLite has no \(method) indexes.")
  }

  private func readParts(_ cursor: inout Cursor, of key: Constraint, in table: Table) throws {
    let items = Cursor(try cursor.group()).items()
    guard (1...Table.maximumColumns).contains(items.count) else { throw cursor.unexpected }
    for var item in items {
      var part = Constraint.Part()
      if item.key == "(" {
        part.expression = try item.group()
      } else if !isMySQL, item.key(at: 1) == "(" || item.key(at: 1) == "." {
        let all = item.rest
        _ = try (item.path(), item.group())
        part.expression = all[..<item.rest.startIndex]
      } else {
        part.column = try table.column(item.name())
      }
      if item.key == "(", key.isUnique {
        let reason = "The prefix length is ignored, so only whole values must be unique."
        key.notes.append(Note(item.position, key.kind.rawValue, "", reason))
      }
      if item.contains("without", "overlaps") { throw Unsupported("SQLite has no temporal keys.") }
      if item.key == "collate", key.isUnique {
        let reason = "The key uses the collation of the column."
        key.notes.append(Note(item.position, "collation", "", reason))
      }
      // Operator classes and NULLS FIRST only affect which queries can use the index.
      part.isDescending = item.contains("desc")
      key.parts.append(part)
    }
    guard key.columns.count < key.parts.count else { return }
    if key.kind == .unique { key.kind = .uniqueIndex }
    if key.kind == .primaryKey || key.kind == .foreignKey {
      throw Unsupported("The key must consist of columns.")
    }
  }

  private func readReference(_ cursor: inout Cursor, of key: Constraint) throws {
    try cursor.expect("references")
    let reference = Reference()
    let path = try cursor.path()
    reference.parentName = schema.name(path)
    if cursor.key == "(" { reference.columnNames = try cursor.names() }
    while true {
      let position = cursor.position
      if cursor.accept("match") {
        guard cursor.accept(anyOf: "simple", "partial", "full") == "full", key.parts.count > 1
        else { continue }
        let reason = "MATCH FULL is ignored, so a key that is partly NULL is accepted."
        key.notes.append(Note(position, key.kind.rawValue, "", reason))
      } else if cursor.key == "on", ["delete", "update"].contains(cursor.key(at: 1)) {
        let event = cursor.key(at: 1)
        cursor.accept("on", event)
        var action = cursor.accept(anyOf: "cascade", "restrict")
        if cursor.accept("no", "action") { action = "no action" }
        if action == nil, cursor.accept("set") {
          action = cursor.accept(anyOf: "null", "default").map { "set \($0)" }
        }
        guard let action else { throw cursor.unexpected }
        if cursor.key == "(", try cursor.names().count < key.parts.count {
          let reason = "SQLite cannot set only some columns of a key, so the action is NO ACTION."
          key.notes.append(Note(position, key.kind.rawValue, "", reason))
          continue
        }
        reference.actions += " on \(event) \(action)".uppercased()
      } else {
        break
      }
    }
    key.reference = reference
    if let parent = schema.find(path, in: schema.tables) {
      reference.bind(to: parent)
    } else {
      pendingReferences[schema.key(path), default: []].append(reference)
    }
  }

  /// Reads the optional clauses before and after the columns of a constraint or an index.
  func readAttributes(_ cursor: inout Cursor, of key: Constraint) throws {
    while true {
      let position = cursor.position
      func note(_ reason: String, affectsBehavior: Bool = true) {
        key.notes.append(
          Note(position, key.kind.rawValue, "", reason, affectsBehavior: affectsBehavior))
      }
      if cursor.accept("deferrable") {
        key.reference?.isDeferrable = true
        if key.isUnique { note("The key is checked for each row, because SQLite cannot defer it.") }
      } else if cursor.accept("not", "deferrable") {
        key.reference?.isDeferrable = false
      } else if cursor.accept("initially") {
        let isDeferred = cursor.accept(anyOf: "deferred", "immediate") == "deferred"
        key.reference?.isDeferred = isDeferred
        if isDeferred, key.isUnique, key.notes.isEmpty { note("SQLite cannot defer the key.") }
      } else if cursor.accept("nulls", "not", "distinct") {
        note("NULLS NOT DISTINCT is ignored, so rows with NULL in the key never conflict.")
      } else if cursor.accept("not", "enforced") {
        key.failure = "The source database does not enforce the constraint either."
      } else if cursor.accept("using", "index", "tablespace")
        || cursor.accept(anyOf: "include", "with", "tablespace", "comment", "key_block_size") != nil
        || cursor.accept(anyOf: "algorithm", "lock") != nil
      {
        cursor.accept(anyOf: "=", "parser")
        cursor.skip()
        note("Storage options and included columns are ignored.", affectsBehavior: false)
      } else if cursor.accept("using") {
        let method = try cursor.name().lowercased()
        if method != "btree", method != "hash" { key.failure = "\(Self.specialIndex(method))" }
      } else if !(cursor.accept("not", "valid") || cursor.accept("no", "inherit")
        || cursor.accept("nulls", "distinct")
        || cursor.accept(anyOf: "enforced", "visible", "invisible") != nil)
      {
        return
      }
    }
  }
}
