// One of the user's transactions: its statements, savepoints and parameters.
//
// A statement's result columns become parameters of later statements, with the values of the first row, or NULL without a row.

import SQLSyntax
import SQLTypes

/// A transaction that is resolved against a schema.
package struct PreparedTransaction: Sendable {
  private enum Step: Sendable {
    /// The variable of each result column, unless a declared parameter hides it.
    case query(BoundStatement, variables: [Int?])
    case abort(BoundExpression, when: Bool, text: String)
    case truncate(TruncatePlan)
    case control(Syntax.Statement.Kind)
  }

  private struct Savepoint {
    let name: String
    let changes: Int
    let deferredEvents: [RowEvent]
    let modes: [(name: String?, isDeferred: Bool)]
  }

  /// The syntax of its statements, without `BEGIN` and `COMMIT`.
  package let statements: [Syntax.Statement]
  package let isReadOnly: Bool
  /// The tables that it reads other than by their primary key. A row that such a read did not find cannot be observed.
  package let scannedTables: [Int]
  /// The tables in which its statements update or delete.
  package let updatedTables: [Int]
  private let steps: [(step: Step, offset: Int)]
  private let slots: Int
  private let variables: Int

  package init(_ source: [UInt8], parameters: [SQLType.Field], _ schema: DatabaseSchema) throws {
    var (parser, all) = (SQLParser(source), ArraySlice<Syntax.Statement>())
    while let statement = try parser.next() { all.append(statement) }
    let promise = all.first {
      switch $0.kind {
      case .readOnly, .begin(isReadOnly: true): true
      default: false
      }
    }
    if case .begin? = all.first?.kind { all.removeFirst() }
    if case .commit? = all.last?.kind { all.removeLast() }
    guard !all.isEmpty else { throw SQLFailure("the transaction has no statement", at: 0) }
    let binder = Binder(schema)
    binder.variables = parameters
    steps = try all.map { statement in
      let offset = statement.range.lowerBound
      return (
        try SQLFailure.locating(at: offset) {
          try Self.step(statement, source, parameters, binder)
        }, offset
      )
    }
    (statements, slots, variables) = (Array(all), binder.slotCount, binder.variables.count)
    isReadOnly = binder.writes.isEmpty && !binder.changesSequences
    if let promise, !isReadOnly {
      throw SQLFailure("a READ ONLY transaction cannot write", at: promise.range.lowerBound)
    }
    updatedTables = binder.writes.filter { $0.kind != .insert }.map(\.table)
    let mayFireTriggers = binder.writes.contains { table, kind in
      !schema.tables[table].triggers.isEmpty
        || kind != .insert && !schema.tables[table].references.isEmpty
    }
    scannedTables = Set(
      binder.scannedTables + (mayFireTriggers ? schema.tablesScannedByTriggers : [])
    ).sorted()
  }

  private static func step(
    _ statement: Syntax.Statement, _ source: [UInt8], _ parameters: [SQLType.Field],
    _ binder: Binder
  ) throws -> Step {
    switch statement.kind {
    case .query(let query):
      let bound = try binder.statement(query)
      let variables = bound.query.fields.map { field -> Int? in
        guard !parameters.contains(where: { $0.name == field.name }) else { return nil }
        binder.variables.append(field)
        return binder.variables.count - 1
      }
      return .query(bound, variables: variables)
    case .abort(let condition, let when):
      let words = String(decoding: source[statement.range], as: UTF8.self).split(
        whereSeparator: \.isWhitespace)
      return .abort(
        try binder.bind(condition, as: .boolean), when: when, text: words.joined(separator: " "))
    case .truncate(let names, let cascades):
      let plan = try TruncatePlan(names, cascades: cascades, binder.schema)
      binder.writes += plan.tables.map { ($0, .delete) }
      binder.scannedTables += plan.tables
      return .truncate(plan)
    case .setConstraints(let names, _):
      let known = binder.schema.tables.flatMap { table -> [String] in
        let keys =
          (table.uniques.map(\.timing) + table.foreignKeys.map(\.timing)
          + table.exclusions.map(\.timing)).filter(
            \.isDeferrable)
        let triggers = table.triggers.map(\.syntax).filter(\.isDeferrable)
        let schema = table.name.firstIndex(of: ".").map { String(table.name[...$0]) } ?? ""
        return (keys.map(\.name) + triggers.map(\.name.last)).map { schema + $0 }
      }
      for name in names where !known.contains(name.text) {
        throw SQLFailure.missing("deferrable constraint", name.last, among: known, at: name.offset)
      }
      return .control(statement.kind)
    case .savepoint, .release, .rollBackTo, .readOnly, .ignored, .use(schema: nil):
      return .control(statement.kind)
    case .use: throw SQLFailure.unsupported("this search path")
    case .unparsed(let failure): throw failure
    case .begin, .commit:
      throw SQLFailure("BEGIN can only be the first statement, and COMMIT the last")
    case .copy, .definition: throw SQLFailure.unsupported("COPY or DDL in a transaction")
    }
  }

  /// Runs it up to and including the checks at commit. The session then has its changes.
  ///
  /// - Throws: `SQLFailure` if it rolls back.
  package func run(_ arguments: [SQLValue], in session: SQLSession) throws {
    let frame = Frame(session, slots: slots)
    frame.variables = arguments + repeatElement(.null, count: variables - arguments.count)
    var savepoints: [Savepoint] = []
    // After an error, statements are skipped until `ROLLBACK TO SAVEPOINT`.
    var failure: SQLFailure?
    for (step, offset) in steps {
      if case .control(.rollBackTo) = step { failure = nil }
      guard failure == nil else { continue }
      do {
        if let reason = try SQLFailure.locating(
          at: offset, { try perform(step, frame, &savepoints) })
        {
          (failure, savepoints) = (SQLFailure(reason, at: offset), [])
        }
      } catch let error as SQLFailure where error.kind == .error {
        failure = error
      }
      if let failure, savepoints.isEmpty { throw failure }
    }
    if let failure { throw failure }
    try session.setConstraints([], isDeferred: false)
  }

  /// Returns the text of an `ABORT` statement that aborts.
  private func perform(_ step: Step, _ frame: Frame, _ savepoints: inout [Savepoint]) throws
    -> String?
  {
    let session = frame.session
    func position(of name: String) throws -> Int {
      guard let index = savepoints.lastIndex(where: { $0.name == name }) else {
        throw SQLFailure("savepoint \"\(name)\" does not exist")
      }
      return index
    }
    switch step {
    case .query(let statement, let variables):
      let first = try session.execute(statement, in: frame).first
      for case (let column, let variable?) in variables.enumerated() {
        frame.variables[variable] = first?.values[column] ?? .null
      }
    case .abort(let condition, let when, let text):
      if try session.command(in: frame, { try frame.satisfies(condition) }) == when { return text }
    case .truncate(let plan): try session.truncate(plan)
    case .control(.savepoint(let name)):
      savepoints.append(
        Savepoint(
          name: name, changes: session.changes.count, deferredEvents: session.deferredEvents,
          modes: session.modes))
    case .control(.release(let name)): savepoints = Array(savepoints.prefix(try position(of: name)))
    case .control(.rollBackTo(let name)):
      let index = try position(of: name)
      savepoints = Array(savepoints[...index])
      session.rollBack(to: savepoints[index].changes)
      (session.deferredEvents, session.modes) = (
        savepoints[index].deferredEvents, savepoints[index].modes
      )
    case .control(.setConstraints(let names, let isDeferred)):
      try session.setConstraints(names.map(\.last), isDeferred: isDeferred)
    case .control: break
    }
    return nil
  }
}
