/// Applies PostgreSQL or MySQL statements to a schema.
final class SchemaReader {
  let schema: Schema
  /// The table of each PostgreSQL index, by the qualified name of the index.
  var tableByIndex: [String: Table] = [:]
  /// The table of each MySQL trigger, by the name of the trigger.
  var tableByTrigger: [String: Table] = [:]
  /// Foreign keys whose parent is not defined yet, by the name of the parent.
  var pendingReferences: [String: [Reference]] = [:]
  /// The start of the current statement.
  private(set) var start: Position = Position()
  private var statementName: String = ""

  init(dialect: SQLDialect) { schema = Schema(dialect: dialect) }

  var isMySQL: Bool { schema.dialect == .mysql }

  func read(_ tokens: [Token]) {
    var cursor = Cursor(tokens[...])
    (start, statementName) = (cursor.position, cursor.summary)
    do {
      if cursor.accept("create") {
        try create(&cursor)
      } else if cursor.accept("alter") {
        try alter(&cursor)
      } else if cursor.accept("drop") {
        try drop(&cursor)
      } else if cursor.accept("rename", "table") {
        for var item in cursor.items() {
          let table = try schema.table(item.path())
          try item.expect("to")
          try rename(table, to: schema.name(item.path()))
        }
      } else {
        try readOther(&cursor)
      }
    } catch {
      omitStatement("\(error)")
    }
  }

  func omitStatement(_ reason: String, affectsBehavior: Bool = true) {
    schema.notes.append(
      Note(start, "statement", statementName, reason, affectsBehavior: affectsBehavior))
  }

  func ignoreStatement() {
    omitStatement("The statement does not affect tables or constraints.", affectsBehavior: false)
  }

  private func readOther(_ cursor: inout Cursor) throws {
    if let command = cursor.current, command.kind == .clientCommand {
      let includesFile = ["\\i", "\\ir", "\\include", "\\include_relative"].contains(command.text)
      return omitStatement("psql commands are not run.", affectsBehavior: includesFile)
    }
    let verb = cursor.key
    cursor.skip()
    switch verb {
    case "use":
      let name = try cursor.name()
      (schema.defaultSchema, schema.currentSchema) = (schema.defaultSchema ?? name, name)
      ignoreStatement()
    case "set":
      if cursor.accept("search_path"), cursor.accept(anyOf: "=", "to") != nil {
        let names = cursor.rest.filter { $0.kind != .symbol && $0.key != "default" }.map(\.text)
        schema.currentSchema = names.first { name in
          !name.isEmpty && !name.hasPrefix("$") && name != "pg_catalog" && !name.contains(",")
        }
      }
      ignoreStatement()
    case "grant", "revoke", "comment", "begin", "start", "commit", "end", "lock", "unlock", "reset",
      "analyze", "vacuum", "reindex", "cluster", "security", "flush", "refresh":
      ignoreStatement()
    case "select" where cursor.rest.prefix(3).contains { $0.key == "set_config" }:
      ignoreStatement()
    case "insert", "replace", "copy":
      let isBookkeeping = cursor.rest.prefix(4).contains { $0.text.hasSuffix("migrations") }
      omitStatement("Rows are not imported.", affectsBehavior: !isBookkeeping)
    case "update", "delete", "truncate", "with":
      omitStatement("Data changes are not run, because tables start empty.", affectsBehavior: false)
    default:
      throw Unsupported("The statement is not run, so any changes that it makes are missing.")
    }
  }

  private func create(_ cursor: inout Cursor) throws {
    cursor.accept("or", "replace")
    if ["algorithm", "definer", "sql"].contains(cursor.key) {
      _ = cursor.take { ["view", "trigger", "function", "procedure", "event"].contains($0.key) }
    }
    cursor.accept(anyOf: "global", "local")
    let modifier = cursor.accept(
      anyOf: "temporary", "temp", "unlogged", "unique", "fulltext", "spatial", "materialized",
      "constraint", "recursive", "foreign")
    let object = cursor.key
    cursor.skip()
    cursor.accept("concurrently")
    let mayExist = cursor.accept("if", "not", "exists")
    switch object {
    case "table": try createTable(&cursor, modifier: modifier, mayExist: mayExist)
    case "index": try createIndex(&cursor, modifier: modifier, mayExist: mayExist)
    case "view": try createView(&cursor, modifier: modifier)
    case "trigger": try createTrigger(&cursor)
    case "function", "procedure": try createFunction(&cursor, kind: object)
    case "type": try createType(&cursor)
    case "domain": try createDomain(&cursor)
    case "sequence":
      let name = schema.name(try cursor.path())
      schema.notes += sequenceNotes(cursor, name: name)
    case "publication", "subscription":
      throw Unsupported("Replication settings are not read from the schema.")
    case "rule", "policy":
      let name = try cursor.name()
      _ = cursor.take { $0.key == (object == "rule" ? "to" : "on") }
      cursor.skip()
      let note = Note(start, object, name, "SQLite has no equivalent of a \(object).")
      if let table = try? schema.table(cursor.path()) {
        table.notes.append(note)
      } else {
        schema.notes.append(note)
      }
    case _ where Self.inertObjects.contains(object): ignoreStatement()
    default: throw Unsupported("SQLite has no equivalent of this kind of object.")
    }
  }

  private func alter(_ cursor: inout Cursor) throws {
    let isOwnership = cursor.contains("owner", "to") && !cursor.contains(",")
    if isOwnership, !cursor.contains("rename") { return ignoreStatement() }
    let object = cursor.key
    cursor.skip()
    let mayBeMissing = cursor.accept("if", "exists")
    switch object {
    case "table":
      cursor.accept("only")
      let path = try cursor.path()
      if mayBeMissing, schema.find(path, in: schema.tables) == nil { return }
      cursor.accept("*")
      alterTable(try schema.table(path), actions: cursor.items())
    case "index":
      let path = try cursor.path()
      guard cursor.accept("rename", "to") else { return ignoreStatement() }
      guard let (table, index) = findIndex(path) else {
        if mayBeMissing { return }
        throw Unsupported("The index does not exist.")
      }
      rename(index, of: table, to: try cursor.name())
    case "type", "domain": try alterType(&cursor)
    case "sequence":
      let name = schema.name(try cursor.path())
      let notes = sequenceNotes(cursor, name: name)
      if notes.isEmpty { ignoreStatement() } else { schema.notes += notes }
    case "default": ignoreStatement()
    case _ where Self.inertObjects.contains(object): ignoreStatement()
    default: throw Unsupported("Changes to this kind of object are not applied.")
    }
  }

  private func drop(_ cursor: inout Cursor) throws {
    cursor.accept(anyOf: "temporary", "materialized")
    let object = cursor.key
    cursor.skip()
    cursor.accept("concurrently")
    let mayBeMissing = cursor.accept("if", "exists")
    let cascades = cursor.contains("cascade")
    guard ["table", "view", "index", "trigger", "type", "domain", "function"].contains(object)
    else {
      let isInert =
        Self.inertObjects.contains(object) || ["sequence", "procedure"].contains(object)
      if isInert, !cascades || schema.tables.isEmpty { return ignoreStatement() }
      throw Unsupported("The objects that this statement drops are retained.")
    }
    for var item in cursor.items() {
      let path = try item.path()
      let table = item.accept("on") ? schema.find(try item.path(), in: schema.tables) : nil
      if !drop(object, path, on: table, cascades: cascades), !mayBeMissing {
        omitStatement("The \(object) \(schema.name(path)) does not exist.", affectsBehavior: false)
      }
    }
  }

  /// Drops one object. Returns false if it does not exist.
  private func drop(_ object: String, _ path: [String], on owner: Table?, cascades: Bool) -> Bool {
    let name = path[path.count - 1]
    switch object {
    case "table":
      guard let table = schema.find(path, in: schema.tables) else { return false }
      schema.tables.remove(table)
      for reference in table.referrers where reference.parent === table {
        // PostgreSQL drops the foreign keys to the table. MySQL retains them by name.
        reference.isDropped = cascades && !isMySQL
        reference.parent = nil
        pendingReferences[schema.fold(table.name), default: []].append(reference)
      }
    case "view":
      guard let view = schema.find(path, in: schema.views) else { return false }
      schema.views.remove(view)
    case "index":
      let found = owner.flatMap { table in table.index(name).map { (table, $0) } }
      guard let (table, index) = found ?? findIndex(path) else { return false }
      table.constraints.removeAll { $0 === index }
    case "trigger":
      guard let table = owner ?? tableByTrigger[schema.fold(name)] else { return false }
      table.triggers.removeAll { schema.fold($0.name) == schema.fold(name) }
    case "function":
      guard let function = schema.find(path, in: schema.functions) else { return false }
      schema.functions.remove(function)
      function.isDropped = true
    default:
      guard let type = schema.find(path, in: schema.types) else { return false }
      schema.types.remove(type)
      if cascades { omitStatement("The columns of the dropped type are retained.") }
    }
    return true
  }

  private static let inertObjects: Set<String> = [
    "schema", "database", "extension", "role", "user", "group", "tablespace", "statistics", "text",
    "collation", "aggregate", "operator", "cast", "server", "language",
  ]
}
