// One of the user's transactions, with its statements resolved. `TransactionRun` runs it.
//
// A statement's result columns become parameters of later statements, with the values of the first row, or NULL without a row.

import SQLSyntax
import SQLTypes

/// A transaction that is resolved against a schema.
package struct PreparedTransaction: Sendable {
  enum Step: Sendable {
    /// The variable of each result column, unless a declared parameter hides it.
    case query(BoundStatement, variables: [Int?])
    indirect case abort(BoundExpression, when: Bool, text: String)
    case block(@Sendable (Frame) throws -> Void)
    indirect case truncate(TruncatePlan)
    case lock([Int], LockMode, WaitPolicy)
    case setTimeout(Syntax.Timeout, milliseconds: Int64?)
    indirect case control(Syntax.Statement.Kind)
  }

  /// The syntax of its statements, without `BEGIN` and `COMMIT`.
  package let statements: [Syntax.Statement]
  package let usage: Usage
  package var isReadOnly: Bool { usage.isReadOnly }
  /// The tables that it reads other than by their primary key. A row that such a read did not find cannot be observed.
  package let scannedTables: [Int]
  /// Whether it begins with `BEGIN`.
  package let hasBegin: Bool
  /// What `BEGIN` and `SET TRANSACTION` say.
  package private(set) var modes: Syntax.TransactionModes = Syntax.TransactionModes()
  /// Whether it takes locks other than by writing, and whether it locks whole tables.
  package let takesLocks: Bool
  package let locksTables: Bool
  /// The parameters, and then the result columns of its statements.
  package let variables: [SQLType.Field]
  let steps: [(step: Step, offset: Int)]
  let slots: Int
  package let schema: DatabaseSchema

  package init(_ source: [UInt8], parameters: [SQLType.Field], _ schema: DatabaseSchema) throws {
    var (parser, all) = (SQLParser(source), [Syntax.Statement]())
    while let statement = try parser.next() { all.append(statement) }
    try self.init(all[...], in: source, parameters: parameters, schema)
  }

  /// What a transaction of a request can do, given the statements that it can send. It has no steps of its own.
  package init(
    joining parts: [PreparedTransaction], _ modes: Syntax.TransactionModes, _ schema: DatabaseSchema
  ) {
    self.schema = schema
    usage = parts.reduce(into: Usage()) { $0.add($1.usage) }
    scannedTables = Set(parts.flatMap(\.scannedTables)).sorted()
    (takesLocks, locksTables) = (
      parts.contains(where: \.takesLocks), parts.contains(where: \.locksTables)
    )
    (statements, variables, steps, slots, hasBegin) = ([], [], [], 0, false)
    self.modes = modes
  }

  package init(
    _ parsed: ArraySlice<Syntax.Statement>, in source: [UInt8], parameters: [SQLType.Field],
    _ schema: DatabaseSchema
  ) throws {
    var all: ArraySlice<Syntax.Statement> = parsed
    self.schema = schema
    var (promise, hasQuery): (Syntax.Statement?, Bool) = (nil, false)
    for statement in all {
      switch statement.kind {
      case .begin(let own), .setTransaction(let own):
        guard own.level == nil || !hasQuery else {
          throw SQLFailure(
            "the isolation level must be set before any query", at: statement.range.lowerBound)
        }
        (modes.level, modes.isDeferrable) = (
          own.level ?? modes.level, own.isDeferrable || modes.isDeferrable
        )
        if own.isReadOnly { (promise, modes.isReadOnly) = (statement, true) }
      case .query: hasQuery = true
      case .rollBack where statement.range != all.last?.range:
        throw SQLFailure(
          "ROLLBACK can only be the last statement; write ABORT IF and a condition",
          at: statement.range.lowerBound)
      default: break
      }
    }
    hasBegin = if case .begin? = all.first?.kind { true } else { false }
    if hasBegin { all.removeFirst() }
    if case .commit? = all.last?.kind { all.removeLast() }
    guard !all.isEmpty else { throw SQLFailure("the transaction has no statement", at: 0) }
    let binder = Binder(schema)
    (binder.variables, binder.bindsTransaction) = (parameters, true)
    steps = try all.map { statement in
      let offset = statement.range.lowerBound
      return (
        try SQLFailure.locating(at: offset) {
          try Self.step(statement, source, parameters, binder)
        }, offset
      )
    }
    (statements, slots, variables) = (Array(all), binder.slotCount, binder.variables)
    usage = binder.usage
    if let promise, !usage.isReadOnly {
      throw SQLFailure("a READ ONLY transaction cannot write", at: promise.range.lowerBound)
    }
    locksTables = steps.contains {
      switch $0.step {
      case .lock, .truncate: true
      default: false
      }
    }
    takesLocks = binder.takesLocks || locksTables
    let mayFireTriggers = binder.usage.writes.contains { table, kind in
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
    func query(_ bound: BoundStatement) -> Step {
      let variables = bound.query.fields.map { field -> Int? in
        guard !parameters.contains(where: { $0.name == field.name }) else { return nil }
        binder.variables.append(field)
        return binder.variables.count - 1
      }
      return .query(bound, variables: variables)
    }
    switch statement.kind {
    case .query(let own): return query(try binder.statement(own))
    case .call(let call): return query(try binder.procedureCall(call))
    case .block(let body): return .block(try binder.block(body))
    case .abort(let condition, let when):
      let words = String(decoding: source[statement.range], as: UTF8.self).split(
        whereSeparator: \.isWhitespace)
      do {
        let logged: Condition = binder.condition(
          .branch, condition, writes: when ? ([], .any) : (.any, []))
        return .abort(
          try binder.bind(condition, as: .boolean).logged(as: logged), when: when,
          text: words.joined(separator: " "))
      } catch let failure as SQLFailure {
        // Without a subquery, a bare name can only be meant as a variable.
        let tokens = statement.text.tokens
        guard !tokens.contains(where: { $0.key == "select" }),
          let index = tokens.firstIndex(where: { $0.offset == failure.offset && $0.isName }),
          tokens.dropFirst(index + 1).first?.key != "(", failure.kind == .error,
          condition.nodes.contains(where: { if case .column = $0.kind { true } else { false } })
        else { throw failure }
        throw SQLFailure(
          "\(failure.message); a value that an earlier statement returned is written :\(tokens[index].text)",
          at: tokens[index].offset)
      }
    case .truncate(let names, let cascades):
      let plan = try TruncatePlan(names, cascades: cascades, binder.schema)
      for table in plan.tables { binder.usage.add(table: table) }
      binder.usage.tableWrites += plan.tables.map { TableWrite(table: $0, kind: .delete) }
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
    case .lock(let names, let mode, let policy):
      let tables: [Int] = try names.map(binder.schema.table)
      for table in tables { binder.usage.add(table: table) }
      return .lock(tables, mode, policy)
    case .setTimeout(let name, let value):
      return .setTimeout(name, milliseconds: Syntax.Timeout.milliseconds(in: value))
    case .savepoint, .release, .rollBackTo, .rollBack, .setTransaction, .ignored, .use(schema: nil):
      return .control(statement.kind)
    case .setReplicationRole: throw SQLFailure.unsupported("setting session_replication_role")
    case .use: throw SQLFailure.unsupported("this search path")
    case .unparsed(let failure): throw failure
    case .begin, .commit:
      throw SQLFailure("BEGIN can only be the first statement, and COMMIT the last")
    case .copy: throw SQLFailure.unsupported("COPY in a transaction")
    case .definition: throw SQLFailure.unsupported("DDL outside a script")
    }
  }

  /// The columns that a statement returns.
  package func fields(of statement: Int) -> [SQLType.Field] {
    if case .query(let bound, _) = steps[statement].step { bound.query.fields } else { [] }
  }

  /// The variables that hold the results of a statement.
  package func resultVariables(of statement: Int) -> [Int] {
    if case .query(_, let variables) = steps[statement].step {
      variables.compactMap(\.self)
    } else {
      []
    }
  }

  /// Runs it up to and including the checks at commit, and returns its variables. The session then has its changes.
  ///
  /// - Throws: `SQLFailure` if it rolls back.
  @discardableResult
  package func run(_ arguments: [SQLValue], in session: SQLSession) throws -> [SQLValue] {
    var run: TransactionRun = TransactionRun(self, arguments, in: session)
    while !run.isFinished { try run.step() }
    return run.variables
  }
}
