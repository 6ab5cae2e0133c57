// Translates PostgreSQL and MySQL DDL to DDL that SQLite 3.40.1 accepts.
//
// `StatementSplitter` splits the text, `SchemaReader` applies each statement to a `Schema`, and
// `SchemaWriter` writes the final state. Anything that is not translated is listed as an omission.
//
// Debian's libpg-query was considered and rejected, because it does not read MySQL and would be a
// second system library for every user.

/// A schema as SQLite statements, with a list of everything that was left out.
package struct TranslatedSchema: Sendable {
  /// A SQLite statement without its semicolon, and the 1-based position of its source.
  package struct Statement: Sendable {
    package let sql: String
    package let line: Int
    package let column: Int
  }

  /// A part of the source that the statements do not reproduce.
  package struct Omission: Sendable {
    package let line: Int
    package let column: Int
    /// The kind of object, such as "trigger", "check", "index" or "statement".
    package let kind: String
    package let name: String
    package let table: String?
    package let reason: String
    /// False for privileges, comments, session settings, storage options and the like.
    package let affectsBehavior: Bool
  }

  package let dialect: SQLDialect
  /// The statements, in the order in which they must run.
  package let statements: [Statement]
  /// The omissions, in source order.
  package let omissions: [Omission]

  /// Translates `text`. The dialect is detected unless it is given.
  package init(_ text: String, dialect: SQLDialect? = nil) throws(DDLError) {
    let dialect = dialect ?? SQLDialect.detect(text)
    self.dialect = dialect
    var splitter = StatementSplitter(text, dialect: dialect)
    if dialect == .sqlite {
      (statements, omissions) = try Self.passThrough(&splitter)
      return
    }
    let reader = SchemaReader(dialect: dialect)
    while let tokens = try splitter.next() { reader.read(tokens) }
    (statements, omissions) = SchemaWriter(reader.schema).write()
  }

  private static func passThrough(
    _ splitter: inout StatementSplitter
  ) throws(DDLError) -> ([Statement], [Omission]) {
    var statements: [Statement] = []
    var omissions: [Omission] = []
    while let tokens = try splitter.next() {
      let start = tokens[0].position
      if ["pragma", "begin", "commit", "end"].contains(tokens[0].key) {
        let reason = "Connection settings and transaction control are not part of the schema."
        let name = Cursor(tokens[...]).summary
        omissions.append(Note(start, "statement", name, reason, affectsBehavior: false).omission())
      } else {
        let sql = splitter.source(of: tokens)
        statements.append(Statement(sql: sql, line: start.line, column: start.column))
      }
    }
    return (statements, omissions)
  }
}

/// Text that cannot be split into statements.
package struct DDLError: Error, Sendable {
  package let line: Int
  package let column: Int
  package let message: String
}

extension DDLError {
  init(_ position: Position, _ message: String) {
    self.init(line: position.line, column: position.column, message: message)
  }
}
