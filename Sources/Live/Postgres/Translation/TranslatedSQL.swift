// A workload in SQLite's dialect. Its schema is translated for PostgreSQL, and each call becomes one anonymous code block.

import Histories
import Relational
import SQLScenarios
import SQLSyntax
import ScenarioFile
import Simulation

/// The translation of the user's schema and transactions.
struct TranslatedSQL: ServerDialect {
  private let database: UserDatabase
  private let transactions: [SQLTransaction]
  private let scenario: Scenario
  private let schema: SQLSource

  init(_ scenario: Scenario, schema: SQLSource, _ database: UserDatabase) {
    (self.scenario, self.schema, self.database) = (scenario, schema, database)
    transactions = scenario.sql?.transactions ?? []
  }

  var helpers: String {
    """
    SET LOCAL search_path = public;
    \(SQLiteFunctions.ddl)
    CREATE SCHEMA splitbrain_triggers AUTHORIZATION \(UserRole.name);
    """
  }

  var hasExactValues: Bool { false }

  /// It has every sequence that `nextval` names.
  var lastSequenceValues: [String: Int64] {
    let tokens = tokens
    let names = tokens.indices.dropLast(2).filter {
      tokens[$0].key == "nextval" && tokens[$0 + 2].kind == .string
    }.map { tokens[$0 + 2].text }
    return Dictionary(
      names.map { ($0.lowercased(), database.lastSequenceValues[$0] ?? 0) }, uniquingKeysWith: max)
  }

  func name(ofTable name: String) -> String { "public." + PostgresTranslation.name(name) }
  func name(ofColumn name: String) -> String { PostgresTranslation.name(name) }

  func text(of value: Datum, table: Int, column: Int) -> String? {
    switch value {
    case .null: nil
    case .integer(let integer): "\(integer)"
    case .real(let real): "\(real)"
    case .text(let text): text
    case .blob: "\\x\(value.literal.dropFirst(2).dropLast())"
    }
  }

  func value(of text: String, table: Int, column: Int) -> Datum {
    switch PostgresTranslation.type(database.tables[table].columns[column].type) {
    case "text": return .text(text)
    case "bytea":
      let digits = text.dropFirst(2).compactMap(\.hexDigitValue)
      return .blob(
        stride(from: 1, to: digits.count, by: 2).map { UInt8(digits[$0 - 1] << 4 | digits[$0]) })
    case "double precision": return .real(Double(text) ?? 0)
    default: return Int64(text).map(Datum.integer) ?? Datum.real(Double(text) ?? 0).canonical
    }
  }

  func createSchema(on connection: PostgresConnection) throws {
    if tokens.contains(where: { $0.text.lowercased() == "nocase" }) {
      try run(
        "CREATE COLLATION nocase (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
        on: connection, for: "collation", "nocase")
    }
    for name in lastSequenceValues.keys.sorted() {
      try run(
        "CREATE SEQUENCE \(PostgresTranslation.name(name))", on: connection, for: "sequence", name)
    }
    let objects: [(UserDatabase.Object, PostgresDDL)] = try database.objects.enumerated().map {
      number, object in
      do { return (object, try PostgresDDL(object, number: number, database.tables)) } catch let
        failure as SQLFailure
      {
        throw refusal(object.kind, object.name, failure.message)
      }
    }
    for (object, ddl) in objects {
      try run(ddl.before.joined(separator: ";"), on: connection, for: object.kind, object.name)
    }
    for (object, ddl) in objects where !ddl.after.isEmpty {
      try run(ddl.after.joined(separator: ";"), on: connection, for: object.kind, object.name)
    }
  }

  /// The tokens of the schema and of all transactions.
  private var tokens: [Lexeme] {
    (database.objects.map(\.sql) + transactions.map(\.source.text)).flatMap {
      Lexeme.all(in: $0, dialect: .sqlite)
    }
  }

  // MARK: Refusals

  private func run(
    _ sql: String, on connection: PostgresConnection, for kind: String, _ name: String
  )
    throws
  {
    do { try connection.run(sql) } catch let error as PostgresError where error.state != nil {
      throw refusal(kind, name, error.description)
    }
  }

  /// The schema was translated, so an object's position is that of the first statement that begins with its name.
  private func refusal(_ kind: String, _ name: String, _ reason: String) -> LiveError {
    let all = Lexeme.all(in: schema.text, dialect: database.dialect)
    let heads = all.split { $0.key == ";" }.flatMap { $0.prefix(8).prefix { $0.key != "(" } }
    let token = (heads + all).first { $0.isName && $0.text.lowercased() == name.lowercased() }
    let message = "PostgreSQL cannot create \(kind) \(name): \(reason)"
    return .refused(schema.refusal(at: token?.range.lowerBound ?? 0, message, in: scenario.text))
  }

  /// PostgreSQL checks a statement when it first executes it, so every statement is executed, even after an ABORT or an error.
  func prepareTransactions(like calls: [Call], on connection: PostgresConnection) throws {
    let problems = Problems(source: scenario.text)
    for (index, transaction) in transactions.enumerated() {
      let arguments =
        calls.first { $0.transaction == index }?.arguments
        ?? transaction.parameters.map { _ in .null }
      let statements = statements(of: transaction, arguments).map {
        "BEGIN \($0) EXCEPTION WHEN syntax_error_or_access_rule_violation OR feature_not_supported "
          + "OR invalid_text_representation THEN RAISE; WHEN OTHERS THEN NULL; END;"
      }
      func error(inFirst count: Int) throws -> String? {
        let block = Self.block(Array(statements.prefix(count)))
        do { try connection.run("BEGIN; \(block); ROLLBACK") } catch let error as PostgresError
          where error.state != nil
        {
          try connection.run("ROLLBACK")
          return error.description
        }
        return nil
      }
      guard try error(inFirst: statements.count) != nil else { continue }
      for (place, part) in transaction.parts.enumerated() {
        guard let reason = try error(inFirst: place + 1) else { continue }
        let message = "PostgreSQL cannot run this statement: \(reason)"
        transaction.source.report(
          SQLError(at: part.offset, in: transaction.source.text, message), problems)
        break
      }
    }
    guard problems.all.isEmpty else { throw LiveError.refused(problems.all) }
  }

  // MARK: Calls

  func pipeline(of call: Call, endingWith last: [String]) -> PostgresConnection.Pipeline {
    [[Self.block(statements(of: transactions[call.transaction], call.arguments))] + last]
  }

  private static func block(_ statements: [String]) -> String {
    """
    DO \(PostgresDDL.quote)
    #variable_conflict use_column
    DECLARE \(statements.indices.map { "splitbrain_result_\($0) record;" }.joined(separator: " "))
    BEGIN
      \(statements.joined(separator: "\n"))
    END \(PostgresDDL.quote)
    """
  }

  /// Each statement in PL/pgSQL. A statement's first row goes into a record, whose fields are parameters of later statements.
  private func statements(of transaction: SQLTransaction, _ arguments: [Datum]) -> [String] {
    var printer = PostgresTranslation(tables: database.tables, source: transaction.source.text)
    printer.parameters = Dictionary(
      zip(transaction.parameters, arguments.map(PostgresTranslation.literal))
    ) { $1 }
    return zip(transaction.parts, transaction.syntax).enumerated().map { place, pair in
      let (part, statement) = pair
      let sql: String =
        switch statement.kind {
        case .query(let query): printer.text(query)
        case .abort(let condition, _): "SELECT \(printer.text(condition))"
        default: OriginalStatement(statement, bytes: Array(part.sql.utf8)).text(printer.parameters)
        }
      if let abortsIf = part.abortsIf {
        return """
          IF EXISTS (SELECT FROM (\(sql)) q (c) WHERE CASE WHEN c THEN true ELSE false END = \(abortsIf)) \
          THEN PERFORM splitbrain.raise(\(Datum.text(part.text).literal)); END IF;
          """
      }
      guard part.hasRows else { return sql + ";" }
      for (column, name) in part.results {
        printer.parameters[name] = "splitbrain_result_\(place).c\(column)"
      }
      let columns = (0...part.results.map(\.column).reduce(0, max)).map { "c\($0)" }
      let (head, record): (String, String) = (
        "WITH q (\(columns.joined(separator: ", "))) AS (\(sql))", "splitbrain_result_\(place)"
      )
      guard transaction.needsSnapshot(of: place) else {
        return "\(head) SELECT * INTO \(record) FROM q;"
      }
      return
        "\(head) SELECT *, pg_current_snapshot()::text AS splitbrain_snapshot INTO \(record) FROM q; "
        + JournalEntry.recording("\(record).splitbrain_snapshot", ofStatement: place)
    }
  }
}
