// The statements that decide which tables replicate: PostgreSQL's publications, and pglogical's replication sets.

extension Syntax {
  /// The tables of `CREATE PUBLICATION` or `ALTER PUBLICATION`.
  package struct PublicationChange: Sendable {
    package enum Verb: String, Sendable { case create, add, set, drop }

    package let verb: Verb
    package var isForAllTables: Bool = false
    package var schemas: [String] = []
    package var tables: [Name] = []
    /// Whether it leaves out some rows, columns or kinds of write.
    package var isFiltered: Bool = false
  }

  /// The sets to which a subscription of pglogical subscribes by default.
  package enum ReplicationSet: String, Sendable {
    case allChanges = "default"
    case insertsOnly = "default_insert_only"
  }
}

extension SQLParser {
  /// Reads from the publication's name on.
  mutating func publication(isNew: Bool) throws -> Syntax.Definition {
    let name = try identifier()
    guard let verb = isNew ? .create : Syntax.PublicationChange.Verb(rawValue: advance().text)
    else {
      throw unexpected()
    }
    var change = Syntax.PublicationChange(verb: verb)
    change.isForAllTables = accept("for", "all", "tables")
    if !isNew || accept("for") { try publishedObjects(&change) }
    if accept("with") {
      change.isFiltered =
        change.isFiltered
        || tokens.indices[index...].dropLast(2).contains {
          tokens[$0].key == "publish" && tokens[$0 + 2].text.split(separator: ",").count < 4
        }
      try skipParentheses()
    }
    guard current.kind == .end else { throw unexpected() }
    return .publication(name, change)
  }

  private mutating func publishedObjects(_ change: inout Syntax.PublicationChange) throws {
    var isSchema = false
    repeat {
      isSchema = accept("tables", "in", "schema") || !accept("table") && isSchema
      accept("only")
      let name = try qualifiedName()
      if isSchema { change.schemas.append(name.last) } else { change.tables.append(name) }
      accept("*")
      while accept("where") || keyword == "(" {
        change.isFiltered = true
        try skipParentheses()
      }
    } while accept(",")
  }

  /// Reads `SELECT pglogical.replication_set_add_table('default', 'items')` or its opposite, if that is the whole statement.
  mutating func replicationSetChange() -> Syntax.Definition? {
    let isMember = keyword(3) == "replication_set_add_table"
    guard keyword(1) == "pglogical", isMember || keyword(3) == "replication_set_remove_table",
      peek(5).kind == .string, keyword(6) == ",", peek(7).kind == .string, peek(9).kind == .end,
      let set = Syntax.ReplicationSet(rawValue: peek(5).text),
      let path = try? Self.path(in: peek(7).text)
    else { return nil }
    defer { skipRest() }
    return .replicationSet(
      set, table: Syntax.Name(parts: path.parts, offset: peek(7).offset), isMember: isMember)
  }
}
