// A workload in PostgreSQL's dialect. The servers get the text of each statement as the user wrote it.

import Histories
import Relational
import SQLScenarios
import SQLSyntax
import ScenarioFile
import Simulation
import Synchronization

/// The user's own DDL and transactions.
final class OriginalSQL: ServerDialect {
  private let scenario: Scenario
  private let schema: SQLSource
  private let database: UserDatabase
  private let transactions: [SQLTransaction]
  /// One for each transaction, after `prepareTransactions`.
  private let prepared = Mutex<[OriginalTransaction]>([])
  private let isJournaled: Bool

  init(_ scenario: Scenario, schema: SQLSource, _ database: UserDatabase, isJournaled: Bool) {
    self.isJournaled = isJournaled
    (self.scenario, self.schema, self.database) = (scenario, schema, database)
    transactions = scenario.sql?.transactions ?? []
  }

  var helpers: String { OriginalTransaction.helpers }
  var lastSequenceValues: [String: Int64] { database.lastSequenceValues }
  var hasExactValues: Bool { true }

  func name(ofTable name: String) -> String {
    let parts: [String] = name.split(separator: ".", maxSplits: 1).map { String($0).quotedName }
    return (parts.count == 1 ? "public." : "") + parts.joined(separator: ".")
  }

  func name(ofColumn name: String) -> String { name.quotedName }

  func text(of value: Datum, table: Int, column: Int) throws -> String? {
    try database.postgreSQLText(of: value, table: table, column: column)
  }

  func value(of text: String, table: Int, column: Int) -> Datum {
    database.storedValue(ofPostgreSQLText: text, table: table, column: column)
  }

  func createSchema(on connection: PostgresConnection) throws {
    for statement in try OriginalStatement.all(in: schema.text) {
      switch statement.kind {
      case .ignored, .setTimeout, .definition(.other):
        // Owners, privileges, settings and extensions may need roles, rights or files that this server lacks. If the schema depends
        // on a statement that fails here, a later definition is refused.
        let owner = /(?is)^(create\s+schema\s.*\S)\s+authorization\s+\S+$/
        _ = try connection.rejection(of: statement.text().replacing(owner) { $0.1 })
        // pg_dump empties the search path, and the simulator always resolves names in `public`.
        try connection.run("RESET ALL; SET check_function_bodies = off")
      // Only a superuser can create it, and the tool's own has the same tables.
      case .definition(.publication(_, let change)) where change.isForAllTables: continue
      case .definition:
        guard let reason = try connection.rejection(of: statement.text()) else { continue }
        throw LiveError.refused(
          schema.refusal(
            at: statement.offset, "PostgreSQL cannot run this statement: \(reason)",
            in: scenario.text))
      // The initial rows come from the simulator, and each definition commits by itself.
      default: continue
      }
    }
  }

  func prepareTransactions(like calls: [Call], on connection: PostgresConnection) throws {
    var (all, problems): ([OriginalTransaction], [Problem]) = ([], [])
    let steps = scenario.procedureTransactions
    for (index, transaction) in transactions.enumerated() {
      do {
        all.append(
          try OriginalTransaction(
            transaction, isolation: scenario.sql?.isolation, isJournaled: isJournaled,
            isVerbatim: steps.contains(index), on: connection))
      } catch let failure as SQLFailure {
        problems += transaction.source.refusal(
          at: failure.offset ?? 0, failure.message, in: scenario.text)
      }
    }
    guard problems.isEmpty else { throw LiveError.refused(problems) }
    prepared.withLock { [all] in $0 = all }
  }

  func pipeline(of call: Call, endingWith last: [String]) -> PostgresConnection.Pipeline {
    prepared.withLock { $0[call.transaction] }.pipeline(of: call, endingWith: last)
  }
}
