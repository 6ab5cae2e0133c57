// Runs transactions in SQLite's dialect, with the schema's constraints, triggers and cascades. This dialect gets no new features.

import CSQLite
import Histories
import SQLExecution
import SQLSyntax
import Simulation
import Storage

/// The engine of one region. SQLite itself runs each statement.
final class SQLiteEngine: RegionEngine {
  /// A transaction that rolled back.
  private struct Rollback: Error {
    let reason: String
    var kind: SQLFailureKind = .other
    var isDeclined: Bool = false
  }

  /// SQLITE_CONSTRAINT_CHECK and SQLITE_CONSTRAINT_TRIGGER, whose macros Swift does not import.
  private static let declining: [Int32] = [1, 7].map { SQLITE_CONSTRAINT | $0 << 8 }

  private let front: Session
  /// By transaction. A stepped run adds transactions.
  private var statements: [[Statement]] = []
  /// The same for the statements of requests.
  private var sent: [ObjectIdentifier: (source: SentStatement, prepared: [Statement])] = [:]
  private var logger: SQLiteLogger?

  init(_ run: SQLRun, _ base: any Store, _ cache: RowCache, region: Int, of regions: Int) throws {
    front = try Session(cache, triggers: true, foreignKeys: !run.options.storesCells)
    super.init(run, base, rows: cache, region: region, of: regions)
    cache.sandbox.nextValue = { [unowned self] name in
      let largest = run.rows.database.largestKeys[name].flatMap(front.connection.integer)
      return sequences.next(of: name, above: largest)
    }
  }

  override func startLogging(schema: String) throws {
    let log: CallLog = CallLog()
    (self.log, logger) = (log, SQLiteLogger(log, on: front.connection, tables))
    try logger?.rewriteTriggers(
      of: schema, firedBy: run.transactions.flatMap(\.statements).map(\.sql))
  }

  override var loggedReads: [Key] { logger?.reads.map { run.rows.key(of: $0) } ?? [] }
  override var unlogged: [String] { logger?.unlogged ?? [] }

  override func execute(_ call: Call) -> Execution {
    guard run.exceededLimit == nil else { return super.execute(call) }
    let transaction: SQLTransaction = run.transactions[call.transaction]
    var execution = Execution()
    begin(call)
    logger?.beginCall()
    lastWork = ExecutedWork()
    sqlite3_set_last_insert_rowid(front.connection.handle, 0)
    let request: RequestTransaction? = run.request(for: call, log: log)
    do {
      try restoreAutoincrement(transaction)
      _ = front.begin.run()
      if let request {
        try request.finish { statement, values, position in
          let canBeCaught: Bool =
            transaction.request?.function != nil && !statement.transaction.isReadOnly
          return try undoingFailure(if: canBeCaught) {
            try send(statement, values, at: position, &execution)
          }
        }
      } else {
        while statements.count <= call.transaction { statements.append([]) }
        if statements[call.transaction].isEmpty {
          statements[call.transaction] = try prepare(transaction)
        }
        try runStatements(statements[call.transaction], of: transaction, call.arguments, &execution)
      }
      if call.isOnNamedStandby, !cache.edits.isEmpty {
        throw SQLFailure("attempt to write a readonly database", condition: .readOnly)
      }
      guard cache.edits.count <= RowCache.mostEdits else {
        throw SQLiteError(refusing: "", at: nil, code: SQLITE_INTERRUPT)
      }
      try checkDeferrableKeys(includesDeferred: true, on: front.connection)
      try front.commit.execute(front.connection)
      execution.edits = cache.edits
      execution.writes = cache.commit()
      try saveAutoincrement(transaction)
      execution.sequences = sequences.draws.advanced
    } catch {
      request?.fail(with: error)
      (execution.failure, execution.failureKind, execution.isDeclined) = failure(
        error, in: transaction)
      cache.sandbox.allow(steps: Sandbox.transactionSteps)
      front.rollBack()
      cache.discardEdits()
    }
    if let request { end(request, of: call, in: &execution) }
    conclude(&execution, of: call)
    return execution
  }

  private func failure(_ error: any Error, in transaction: SQLTransaction)
    -> (reason: String, kind: SQLFailureKind, isDeclined: Bool)
  {
    switch error {
    case let rollback as Rollback: return (rollback.reason, rollback.kind, rollback.isDeclined)
    case let error as SQLiteError:
      let isDeclined: Bool = Self.declining.contains(error.code)
      return (reason(error, in: transaction), SQLFailureKind(error), isDeclined)
    case let failure as SQLFailure:
      if failure.kind == .unsupported {
        run.exceededLimit = "\(transaction.name): \(failure.message)"
      }
      return (failure.message, SQLFailureKind(failure), failure.isDeclined)
    default: return ("\(error)", .other, false)
    }
  }

  private func reason(_ error: SQLiteError, in transaction: SQLTransaction) -> String {
    guard var limit = cache.sandbox.exceededLimit(error) else { return error.message }
    if cache.edits.count > RowCache.mostEdits {
      limit = "the SQL changes more than \(grouped(RowCache.mostEdits)) rows"
    }
    run.exceededLimit = "\(transaction.name): \(limit)"
    return limit
  }

  private func prepare(_ transaction: SQLTransaction) throws -> [Statement] {
    try transaction.statements.map { try logger?.prepare($0) ?? front.connection.prepare($0.sql) }
  }

  /// Runs one statement of a request.
  private func send(
    _ statement: SentStatement, _ values: [Datum], at position: Int, _ execution: inout Execution
  ) throws -> StatementReply {
    let prepared: [Statement] =
      try sent[ObjectIdentifier(statement)]?.prepared ?? prepare(statement.transaction)
    sent[ObjectIdentifier(statement)] = (statement, prepared)
    defer { lastStatement = position }
    var rows: [[Datum]] = []
    try runStatements(prepared, of: statement.transaction, values, &execution) { own in
      rows.append(statement.columns.indices.map { own.datum(Int32($0)) })
    }
    let changes: Int = Int(sqlite3_changes(front.connection.handle))
    return StatementReply(rowCount: rows.count, changes: changes) { row, column, _ in
      rows[row][column]
    }
  }

  /// Runs a statement after whose error the transaction may go on.
  private func undoingFailure(if isNeeded: Bool, _ body: () throws -> StatementReply) throws
    -> StatementReply
  {
    guard isNeeded else { return try body() }
    let (connection, earlier): (Connection, Int) = (front.connection, cache.edits.count)
    try connection.cached("SAVEPOINT statement").execute(connection)
    let result: Result<StatementReply, any Error> = Result(catching: body)
    if case .failure(let error) = result {
      guard let error = error as? SQLiteError, error.code & 0xff == SQLITE_CONSTRAINT else {
        throw error
      }
      guard connection.inTransaction else {
        throw Rollback(reason: error.message, kind: SQLFailureKind(error))
      }
      try connection.cached("ROLLBACK TO statement").execute(connection)
      cache.discardEdits(from: earlier)
    }
    try connection.cached("RELEASE statement").execute(connection)
    return try result.get()
  }

  /// - Parameter onRow: Is called while a statement stands on one of its rows.
  private func runStatements(
    _ statements: [Statement], of transaction: SQLTransaction, _ arguments: [Datum],
    _ execution: inout Execution, onRow: (Statement) -> Void = { _ in }
  ) throws {
    let connection: Connection = front.connection
    var reads: [(key: Key, writer: Int64)] = execution.reads
    defer { execution.reads = reads }
    let program: SQLiteProgram = transaction.body.sqliteProgram
    if run.keepsResults { execution.results = program.produced.map { _ in .null } }
    var variables = arguments
    variables += repeatElement(.null, count: program.variables.count - variables.count)
    func read(_ identity: RowIdentity) {
      let key = run.rows.key(of: identity)
      if !cache.hasChanged(key) || cells != nil { reads.append((key, cache.row(key).writer)) }
    }
    for index in transaction.statements.indices {
      let (plan, statement) = (transaction.statements[index], statements[index])
      lastStatement = index
      let (earlierReads, earlierEdits): (Int, Int) = (reads.count, cache.edits.count)
      if run.options.logical.refusesKeylessUpdates, let table = plan.updatedKeylessTable {
        throw Rollback(reason: "cannot update or delete from \(table), which has no primary key")
      }
      for (place, variable) in plan.bindings.enumerated() {
        statement.bind(variables[variable], at: Int32(place + 1))
      }
      let cellWrite: SQLiteCellWrite? = try cells.flatMap {
        try SQLiteCellWrite(index, of: transaction, variables, $0, in: self, on: connection)
      }
      let isBlind: Bool = cellWrite?.statement.isBlind == true
      // The lookups of an insert are those of its query, and not its own rows.
      if !isBlind || cellWrite?.statement.kind == .insert {
        for lookup in plan.reads.lookups { read(lookup.identity(variables, tables)) }
      }
      if !isBlind { cellWrite?.rows.forEach(read) }
      for (_, variable) in plan.results { variables[variable] = .null }
      defer {
        if run.countsWork {
          countWork(of: statement, rowsByKey: reads.count - earlierReads)
        }
        statement.reset()
        logger?.end(statement, at: plan.offset)
      }
      var (code, isFirst) = (statement.step(), true)
      while code == SQLITE_ROW {
        if isFirst {
          for (column, variable) in plan.results { variables[variable] = statement.datum(column) }
          for place in execution.results.indices
          where program.produced[place].statement == index {
            execution.results[place] = statement.datum(program.produced[place].column)
          }
        }
        onRow(statement)
        if let abortsIf = plan.abortsIf,
          (sqlite3_column_double(statement.handle, 0) != 0) == abortsIf
        {
          throw Rollback(reason: plan.text, isDeclined: true)
        }
        for (table, columns) in plan.reads.keyColumns
        where !columns.contains(where: { statement.datum($0) == .null }) {
          read(RowIdentity(table, tables[table]) { statement.datum(columns[$0]) })
        }
        (code, isFirst) = (statement.step(), false)
      }
      guard code == SQLITE_DONE else { throw connection.error() }
      cache.resolveLastEdit()
      if run.keepsDetails {
        let keys: [Key] =
          reads[earlierReads...].map(\.key) + cache.edits[earlierEdits...].map(\.oldKey)
        lastUses += keys.map { RowUse(statement: index, key: $0, row: cache.row($0)) }
      }
      try cellWrite?.finish()
      for edit in run.acceptsDuplicates && cells == nil ? cache.edits[earlierEdits...] : [] {
        try DuplicateRows.check(edit, in: tables[edit.after.table], on: connection)
      }
      try checkDeferrableKeys(includesDeferred: false, on: connection)
    }
  }

  // MARK: Sequences

  /// The AUTOINCREMENT tables whose counters must be replicated. The preupdate hook does not report `sqlite_sequence`.
  private func counted(_ transaction: SQLTransaction) -> [SQLTable] {
    guard run.options.sequences == .replicated, !transaction.isReadOnly else { return [] }
    return tables.filter(\.isAutoincrement)
  }

  private func restoreAutoincrement(_ transaction: SQLTransaction) throws {
    for table in counted(transaction) {
      let initial: Int64 = run.rows.database.sequences[InterleavedKeys.sequence(of: table)] ?? 0
      try cache.loader.setCounter(
        of: table.name, to: register(sequences.key(of: table.name)) ?? .integer(initial))
    }
  }

  private func saveAutoincrement(_ transaction: SQLTransaction) throws {
    for name in counted(transaction).map(\.name) {
      let rows = try cache.loader.values(
        "SELECT seq FROM sqlite_sequence WHERE name = ?", [.text(name)])
      let key = sequences.key(of: name)
      if let value = rows.first?[0].integer, value != register(key)?.integer {
        sequences.draws.advanced.append((key, value))
      }
    }
  }
}

extension SQLiteEngine {
  /// Throws if a row that the open transaction has written duplicates a deferrable key.
  func checkDeferrableKeys(includesDeferred: Bool, on connection: Connection) throws {
    guard run.hasDeferrableKeys, cells == nil else { return }
    for edit in cache.edits {
      let (row, table) = (cache.row(edit.key).values, tables[edit.after.table])
      guard table.duplicates(of: row, includesDeferred: includesDeferred, on: connection).isEmpty
      else { throw SQLiteError(violating: table.duplicateMessage) }
    }
  }
}

/// The schema never changes, and transactions run one after another.
extension SQLiteEngine: RowApplier {
  var sessions: (any SQLSessions)? { nil }

  func beginApply(writer: Int64) { openApply(writer: writer) }

  func apply(_ values: [Datum], to key: Key?, table: Int) -> ApplyFailure? {
    store(values, to: key, table: table)
  }

  func fireBeforeTriggers(_ values: [Datum], on key: Key?, table: Int) -> Result<
    [Datum]?, ApplyFailure
  > { .success(values) }

  func commitApply() -> Result<[RowWrite], ApplyFailure> { finishApply() }

  func violatesConstraints(_ registers: [(key: Key, value: Datum)], foreignKeys: Bool) -> Bool {
    violatesConstraints(registers, foreignKeys: foreignKeys) { _ in false }
  }

  func adapted(_ edit: RowEdit, omitting omitted: [Int]) -> Result<
    (edit: RowEdit, omitted: [Int]), ApplyFailure
  > {
    .success((edit, omitted))
  }

  func applyDefinition(_ sql: String, writer: Int64) -> Result<[MovedRow], ApplyFailure> {
    .failure(ApplyFailure(message: "DDL needs PostgreSQL's dialect"))
  }
}

extension SQLiteError {
  /// Whether the code is SQLITE_CONSTRAINT with one of the given extensions, whose macros Swift does not import.
  fileprivate func isConstraint(_ extensions: [Int32]) -> Bool {
    code & 0xff == SQLITE_CONSTRAINT && extensions.contains(code >> 8)
  }

  /// Whether the code is SQLITE_CONSTRAINT_PRIMARYKEY, _UNIQUE or _ROWID.
  var isDuplicateKey: Bool { isConstraint([6, 8, 10]) }
}

extension SQLFailureKind {
  fileprivate init(_ error: SQLiteError) {
    // The extensions are _CHECK, _FOREIGNKEY and _NOTNULL.
    let isViolation: Bool =
      error.isConstraint([1, 3, 5]) || error.isDuplicateKey || error.emulatesConstraint
    // Only SQLite's own messages identify a failed RESTRICT action and an unusable schema, because their codes are shared.
    if isViolation || error.message == "FOREIGN KEY constraint failed" {
      self = .constraint
    } else if ["foreign key mismatch", "no such table"].contains(where: error.message.hasPrefix) {
      self = .invalidSchema
    } else {
      self = .other
    }
  }
}

extension SQLiteEngine {
  /// About the number of SQLite's instructions for one operation on a row.
  private static let instructionsPerStep: Int = 8

  /// SQLite counts only its instructions and the rows of its scans.
  fileprivate func countWork(of statement: Statement, rowsByKey: Int) {
    func take(_ counter: Int32) -> Int { Int(sqlite3_stmt_status(statement.handle, counter, 1)) }
    let scanned: Int = take(SQLITE_STMTSTATUS_FULLSCAN_STEP)
    lastWork.statements += 1
    lastWork.searches += rowsByKey
    lastWork.fetchedRows += rowsByKey
    lastWork.scannedRows += scanned
    lastWork.steps += max(0, take(SQLITE_STMTSTATUS_VM_STEP) / Self.instructionsPerStep - scanned)
  }
}
