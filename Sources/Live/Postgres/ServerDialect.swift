// The part of a SQL workload on PostgreSQL that depends on the dialect in which the user wrote it.

import Histories
import Relational
import Simulation

/// Turns the user's schema, values and transactions into SQL for PostgreSQL.
protocol ServerDialect: Sendable {
  /// Splitbrain's own DDL for the functions that the dialect's SQL calls. A superuser runs it, so it has no text of the user's.
  var helpers: String { get }
  /// The last value of each sequence that the initial data used, by its name on the server. The schema `public` is left out.
  var lastSequenceValues: [String: Int64] { get }
  /// Whether the server's rows have exactly the simulator's values.
  var hasExactValues: Bool { get }

  /// Returns a table's quoted name, with its schema.
  func name(ofTable name: String) -> String
  /// Returns a column's quoted name.
  func name(ofColumn name: String) -> String
  /// Returns PostgreSQL's text for a value that the simulator stores, or nil for NULL.
  func text(of value: Datum, table: Int, column: Int) throws -> String?
  /// Returns the simulator's stored form of PostgreSQL's text.
  func value(of text: String, table: Int, column: Int) -> Datum

  /// Runs the user's DDL.
  ///
  /// - Throws: `LiveError.refused` with the position of a statement that PostgreSQL rejects.
  func createSchema(on connection: PostgresConnection) throws
  /// Has PostgreSQL check every transaction before the load. It changes no row, but may advance sequences.
  ///
  /// - Parameters:
  ///   - calls: The calls of the simulated run, as sample arguments.
  ///   - connection: A connection of the user's role.
  /// - Throws: `LiveError.refused` with the position of each statement that PostgreSQL rejects.
  func prepareTransactions(like calls: [Call], on connection: PostgresConnection) throws
  /// Returns the statements of a call.
  ///
  /// - Parameters:
  ///   - call: The transaction and its arguments.
  ///   - last: Statements to run after all changes and before the commit.
  func pipeline(of call: Call, endingWith last: [String]) -> PostgresConnection.Pipeline
}

extension SQLSource {
  /// Returns the refusal of a scenario because of the SQL at a byte of this source.
  func refusal(at offset: Int, _ message: String, in scenario: [UInt8]) -> [Problem] {
    let problems = Problems(source: scenario)
    report(SQLError(at: offset, in: text, message), problems)
    return problems.all
  }
}

extension String {
  /// The text as a string constant of SQL.
  var quotedLiteral: String { Datum.text(self).literal }
}
