// Splits a transaction at its DDL. The statements in between can be resolved only when the DDL before them has run.

import SQLSyntax

/// One statement of DDL, or a sequence of other statements.
package struct MigrationPart: Sendable {
  package enum Kind: Sendable {
    case statements, definition
    /// DDL inside `pglogical.replicate_ddl_command`.
    case replicated
  }

  package let kind: Kind
  package let sql: String
  /// Its first byte in the transaction's text.
  package let offset: Int
  package var definition: Syntax.Definition?

  /// Whether it calls a function of pglogical.
  package var needsPglogical: Bool {
    if case .replicationSet? = definition { true } else { kind == .replicated }
  }

  /// Returns no parts for a transaction without DDL.
  package static func all(in text: String) throws -> [MigrationPart] {
    var (parser, statements): (SQLParser, ArraySlice<Syntax.Statement>) = (
      SQLParser(Array(text.utf8)), []
    )
    while let statement = try parser.next() { statements.append(statement) }
    guard statements.contains(where: { $0.isDefinition || $0.callsReplicateDDL }) else { return [] }
    if case .begin? = statements.first?.kind { statements.removeFirst() }
    if case .commit? = statements.last?.kind { statements.removeLast() }
    var parts: [MigrationPart] = []
    for statement in statements {
      let (range, offset): (Range<Int>, Int) = (statement.range, statement.range.lowerBound)
      switch statement.kind {
      case .definition(let definition):
        parts.append(
          MigrationPart(
            kind: .definition, sql: text[bytes: range], offset: offset, definition: definition))
      case _ where statement.callsReplicateDDL: parts += try replicated(by: statement)
      case .unparsed(let failure): throw failure
      case .begin, .commit, .rollBack, .savepoint, .release, .rollBackTo:
        throw SQLFailure.unsupported("this statement in a transaction with DDL", at: offset)
      // The constraints are checked before each DDL anyway, so none is left to name.
      case .setConstraints(_, isDeferred: false), .setTransaction, .setTimeout, .ignored: continue
      default:
        let start: Int = parts.last?.kind == .statements ? parts.removeLast().offset : offset
        parts.append(
          MigrationPart(
            kind: .statements, sql: text[bytes: start..<range.upperBound], offset: start))
      }
    }
    return parts
  }

  private static func replicated(by statement: Syntax.Statement) throws -> [MigrationPart] {
    let tokens: [Lexeme] = statement.text.tokens
    guard tokens.count == 7, tokens[5].kind == .string else {
      throw SQLFailure.unsupported(
        "replicate_ddl_command with anything but one string", at: tokens[0].offset)
    }
    let (command, offset): (String, Int) = (tokens[5].text, tokens[5].offset)
    var (parser, parts): (SQLParser, [MigrationPart]) = (SQLParser(Array(command.utf8)), [])
    var hasSearchPath: Bool = false
    while let inner = try? parser.next() {
      switch inner.kind {
      case .ignored, .lock, .setConstraints: continue
      default: break
      }
      if case .use(nil) = inner.kind {
        hasSearchPath = inner.text.tokens.contains { $0.text == "public" }
        continue
      }
      guard case .definition(let definition) = inner.kind else {
        throw SQLFailure.unsupported("this command of replicate_ddl_command", at: offset)
      }
      guard hasSearchPath || definition.tableNames.allSatisfy({ $0.parts.count > 1 }) else {
        throw SQLFailure(
          "replicate_ddl_command has an empty search path; write public. before the table",
          at: offset)
      }
      parts.append(
        MigrationPart(
          kind: .replicated, sql: command[bytes: inner.range], offset: offset,
          definition: definition))
    }
    guard !parts.isEmpty else { throw SQLFailure("replicate_ddl_command has no DDL", at: offset) }
    return parts
  }

  /// Gives an error its position in the transaction's text.
  func locating<Result>(_ body: () throws -> Result) throws -> Result {
    do { return try body() } catch var failure as SQLFailure {
      failure.offset = offset + (kind == .replicated ? 0 : failure.offset ?? 0)
      throw failure
    }
  }
}

extension Syntax.Statement {
  fileprivate var isDefinition: Bool { if case .definition = kind { true } else { false } }

  fileprivate var callsReplicateDDL: Bool {
    text.tokens.prefix(4).map(\.text) == ["select", "pglogical", ".", "replicate_ddl_command"]
  }
}

extension Syntax.Definition {
  /// The names that it may give to a table.
  package var newTables: [String] {
    switch self {
    case .createTable(let name, _, _): [name.text]
    case .alterTable(let name, let clauses, _):
      clauses.compactMap { clause in
        switch clause.action {
        case .rename(let new):
          Syntax.Name(parts: name.parts.dropLast() + [new.last], offset: 0).text
        case .setSchema(let schema): Syntax.Name(parts: [schema, name.last], offset: 0).text
        default: nil
        }
      }
    default: []
    }
  }

  /// The constraints that it adds to a table.
  package var constraints: [Syntax.Constraint] {
    switch self {
    case .createTable(_, let clauses, _), .alterTable(_, let clauses, _):
      clauses.flatMap { clause -> [Syntax.Constraint] in
        switch clause.action {
        case .addColumn(_, let constraints, _): constraints
        case .addConstraint(let constraint): [constraint]
        default: []
        }
      }
    case .unlessDuplicate(let inner): inner.constraints
    default: []
    }
  }

  /// The tables that it creates, alters, drops or refers to.
  package var tableNames: [Syntax.Name] {
    switch self {
    case .createTable(let name, _, _), .alterTable(let name, _, _):
      [name] + constraints.compactMap(\.reference?.table)
    case .createIndex(let name, _, _), .createTrigger(let name, _), .replicationSet(_, let name, _):
      [name]
    case .publication(_, let change): change.tables
    case .drop(let object, let names, let table, _, _):
      object == "table" ? names : [table].compactMap(\.self)
    case .unlessDuplicate(let inner): inner.tableNames
    default: []
    }
  }
}
