// A query on its own, such as an invariant.

import SQLSyntax
import SQLTypes

/// A query that is resolved against a schema, and that does not write.
package struct PreparedQuery: Sendable {
  private let statement: BoundStatement
  private let slots: Int
  /// The tables that it reads other than by their primary key.
  package let scannedTables: [Int]
  /// All tables that it reads.
  package let tables: [Int]

  package var fields: [SQLType.Field] { statement.query.fields }

  package init(_ source: [UInt8], parameters: [SQLType.Field] = [], _ schema: DatabaseSchema) throws
  {
    var parser = SQLParser(source)
    let first = try parser.next()?.kind
    if case .unparsed(let failure)? = first { throw failure }
    guard case .query(let query)? = first, try parser.next() == nil else {
      throw SQLFailure("expected one query", at: 0)
    }
    let binder = Binder(schema, parameters: parameters)
    binder.bindsLoneQuery = true
    statement = try binder.statement(query)
    guard binder.usage.isReadOnly else {
      throw SQLFailure("the query must not write", at: query.offset)
    }
    (slots, scannedTables) = (binder.slotCount, binder.scannedTables)
    tables = binder.usage.tables
  }

  /// Returns its rows. With `observes`, the session's store is told some rows that the first of them depends on.
  package func run(_ arguments: [SQLValue] = [], in session: SQLSession, observes: Bool = true)
    throws -> [[SQLValue]]
  {
    if let failure = statement.planFailure { throw failure }
    session.stepsLeft = Self.mostSteps
    session.loneQuery = SQLSession.LoneQuery(tracksOrigins: observes)
    defer { session.loneQuery = nil }
    let frame = Frame(session, slots: slots)
    frame.variables = arguments
    let rows = try statement.query.run(frame)
    session.loneQuery = nil
    let origins: [TableRow.Origin] = observes ? rows.first?.origins ?? [] : []
    frame.observing([TableRow([], origins: Array(origins.prefix(Self.mostObserved)))])
    return rows.map(\.values)
  }

  /// The steps that the last query of a session took. That is about the number of rows that it looked at.
  package static func steps(in session: SQLSession) -> Int { mostSteps - session.stepsLeft }

  private static let mostObserved: Int = 16
  private static let mostSteps: Int = SQLSession.mostSteps * 10
}
