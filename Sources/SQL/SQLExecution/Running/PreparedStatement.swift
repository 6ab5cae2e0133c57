// One statement of a transaction that the caller drives, as in the replay of a log.

import SQLSyntax
import SQLTypes

/// A statement that is resolved against a schema.
package struct PreparedStatement: Sendable {
  private enum Body: Sendable {
    case query(BoundStatement, slots: Int)
    case setConstraints([String], isDeferred: Bool)
    case other(PreparedTransaction)
  }

  private let body: Body
  package private(set) var fields: [SQLType.Field] = []
  package private(set) var usage: Usage = Usage()
  /// Whether it changes nothing, not even the timing of constraints.
  package let isReadOnly: Bool
  /// Whether it takes locks other than by writing.
  package private(set) var takesLocks: Bool = false

  package init(_ sql: String, parameters: [SQLType.Field] = [], _ schema: DatabaseSchema) throws {
    var parser: SQLParser = SQLParser(Array(sql.utf8))
    switch try parser.next()?.kind {
    case .query(let query): try self.init(query, parameters: parameters, schema)
    case .setConstraints(let names, let isDeferred):
      self.init(.setConstraints(names.map(\.last), isDeferred: isDeferred), isReadOnly: false)
    default:
      let other = try PreparedTransaction(Array(sql.utf8), parameters: parameters, schema)
      self.init(.other(other), isReadOnly: other.isReadOnly)
      (usage, takesLocks) = (other.usage, other.takesLocks)
    }
  }

  package init(_ query: Syntax.Query, parameters: [SQLType.Field], _ schema: DatabaseSchema) throws
  {
    let binder: Binder = Binder(schema, parameters: parameters)
    let bound: BoundStatement = try binder.statement(query)
    self.init(.query(bound, slots: binder.slotCount), isReadOnly: binder.usage.isReadOnly)
    (fields, usage, takesLocks) = (bound.query.fields, binder.usage, binder.takesLocks)
  }

  private init(_ body: Body, isReadOnly: Bool) { (self.body, self.isReadOnly) = (body, isReadOnly) }

  /// Returns its rows.
  @discardableResult package func run(_ arguments: [SQLValue] = [], in session: SQLSession) throws
    -> [[SQLValue]]
  {
    switch body {
    case .query(let statement, let slots):
      let frame: Frame = Frame(session, slots: slots)
      frame.variables = arguments
      return try session.execute(statement, in: frame).map(\.values)
    case .setConstraints(let names, let isDeferred):
      try session.setConstraints(names, isDeferred: isDeferred)
    case .other(let transaction):
      let modes = session.modes
      defer { session.modes = modes }
      try transaction.run(arguments, in: session)
    }
    return []
  }
}

extension SQLSession {
  /// Makes the checks of a commit. The session can then run another transaction on top of its changes, as on a new connection.
  package func endTransaction() throws {
    try setConstraints([], isDeferred: false)
    (modes, isLoading, stepsLeft, settings) = ([], false, Self.mostSteps, ApplicationSettings())
  }

  /// Defers all foreign keys until `endTransaction`, as for initial rows.
  package func deferForeignKeys() { isLoading = true }
}
