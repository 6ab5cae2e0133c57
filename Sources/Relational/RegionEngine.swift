// Runs the user's transactions in one region, with the schema's constraints, triggers and cascades.

import CSQLite
import Histories
import SQLExecution
import Simulation
import Storage

/// The SQL engine of one region.
final class RegionEngine: SQLEngine {
  /// A transaction that rolled back.
  private struct Rollback: Error { let reason: String }

  @exclusivity(unchecked) private(set) var cache: RowCache
  /// The version of the schema that `cache` has.
  private(set) var version: Int = 0
  /// The writes of an open transaction with DDL.
  @exclusivity(unchecked) var staged: [Key: Datum] = [:]
  /// By the table and the layout of a remote row.
  var mappings: [Int64: RowMapping] = [:]
  let run: SQLRun
  let region: Int
  var tables: [SQLTable] { cache.tables }
  let sequences: RegionSequences
  private let base: any Store
  private var front: Session
  var applier: Session?
  /// The rows as `applier` sees them. Nil unless a table has replica triggers or exclusion constraints.
  var applyStorage: RegionStorage?
  /// The changes of the open apply whose deferred triggers fire at its commit.
  var appliedRows: [AppliedRow] = []
  private var statements: [[Statement]]
  /// Nil in SQLite's dialect.
  @exclusivity(unchecked) private(set) var storage: RegionStorage?
  /// The store that the open transaction runs on.
  private unowned var view: any Store
  /// The statement that ran last, for errors at validation.
  var lastStatement = 0
  /// If the run retains details, the rows that each statement of the last call used.
  var lastUses: [RowUse] = []
  private(set) var openTransactions: RegionSessions?
  var sessions: (any SQLSessions)? { openTransactions }

  /// A connection with its statements for transaction control.
  final class Session {
    let connection: Connection
    let begin: Statement
    let commit: Statement
    /// Statements on single rows, by table and purpose.
    var statements: [Int: Statement] = [:]

    init(_ cache: RowCache, triggers: Bool, foreignKeys: Bool) throws {
      connection = try cache.sandbox.open(triggers: triggers, foreignKeys: foreignKeys)
      cache.observe(connection)
      (begin, commit) = try (connection.prepare("BEGIN"), connection.prepare("COMMIT"))
    }

    func rollBack() { if connection.inTransaction { _ = try? connection.cached("ROLLBACK").run() } }
  }

  init(_ run: SQLRun, _ base: any Store, registers: Table, region: Int, of regions: Int) throws {
    (self.run, self.base, view, self.region) = (run, base, base, region)
    let cache = try RowCache(run, registers: registers)
    (self.cache, sequences) = (cache, RegionSequences(run, region: region, of: regions))
    storage = run.rows.database.model.map { RegionStorage($0, cache, run) }
    storage?.sequences = sequences
    statements = run.transactions.map { _ in [] }
    front = try Session(cache, triggers: true, foreignKeys: true)
    cache.sandbox.nextValue = { [unowned self] name in
      let largest = run.rows.database.largestKeys[name].flatMap(front.connection.integer)
      return sequences.next(of: name, above: largest)
    }
    sequences.register = { [unowned self] in register($0)?.integer }
    if let storage, let isolation = run.isolation {
      openTransactions = RegionSessions(self, storage, isolation)
    }
    cache.versions = openTransactions?.versions
  }

  func noteRegister(_ key: Int64, _ value: Datum?) {
    cache.note(key, value)
    sequences.note(key, value)
  }

  func invalidateRegisters() {
    openTransactions?.crash()
    cache.invalidateAll()
    sequences.forgetReservations()
  }

  func refresh() {
    if let key = run.rows.schemaKey, case let stored = Int(register(key)?.integer ?? 0),
      stored != version
    {
      do { try install(stored) } catch {
        run.exceededLimit = "a changed schema cannot be loaded: \(error)"
      }
    }
    cache.refresh(register)
  }

  /// Replaces the cache with one that has another version of the schema.
  private func install(_ version: Int) throws {
    let new: RowCache = try RowCache(run, registers: cache.registers, version: version)
    new.invalidateAll()
    new.refresh(register)
    (applyStorage, applier, mappings) = (nil, nil, [:])
    front = try Session(new, triggers: true, foreignKeys: true)
    new.sandbox.vfs.now = cache.sandbox.vfs.now
    (cache, self.version) = (new, version)
    storage = run.rows.versions[version].model.map { RegionStorage($0, new, run) }
    storage?.sequences = sequences
    if let storage { openTransactions?.adopt(storage) }
    new.versions = openTransactions?.versions
  }

  func register(_ key: Key) -> Datum? {
    (staged.isEmpty ? nil : staged[key]) ?? view.get(cache.registers, [Int64(key)])?[datum: 0]
  }

  func execute(_ call: Call, on view: any SQLStore) -> (execution: Execution, number: Int) {
    let overridden = view.overriddenRegisters
    self.view = view
    for key in overridden { cache.invalidate(key) }
    refresh()
    let execution = execute(call)
    for key in overridden { cache.invalidate(key) }
    self.view = base
    let hasEnded: Bool = execution.progress == .ended || execution.progress == .conflict
    return (execution, hasEnded ? run.record(execution, of: call) : -1)
  }

  /// Runs a call on the rows that the cache holds.
  func execute(_ call: Call) -> Execution {
    if let step = call.step, let openTransactions { return openTransactions.execute(call, step) }
    var execution = Execution()
    guard run.exceededLimit == nil else {
      execution.failure = "not run, because a transaction exceeded a limit"
      return execution
    }
    guard run.transactions[call.transaction].migration.isEmpty else { return migrate(call) }
    let transaction: SQLTransaction
    do { transaction = try run.transaction(call.transaction, in: version) } catch {
      execution.failure = note(error, in: run.transactions[call.transaction]).message
      return execution
    }
    (cache.sandbox.generator.random, lastUses) = (run.random(of: call, in: region), [])
    cache.sandbox.vfs.now = call.now ?? 0
    cache.begin(writer: call.number, rowIDs: call.number << 28)
    sequences.begin(call)
    if let program = transaction.program, let storage { return execute(program, call, on: storage) }
    sqlite3_set_last_insert_rowid(front.connection.handle, 0)
    do {
      try restoreAutoincrement(transaction)
      _ = front.begin.run()
      try runStatements(of: transaction, call, front.connection, &execution.reads)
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
      execution.failure = reason(error, in: transaction)
      cache.sandbox.allow(steps: Sandbox.transactionSteps)
      front.rollBack()
      cache.discardEdits()
    }
    return execution
  }

  private func reason(_ error: any Error, in transaction: SQLTransaction) -> String {
    guard let error = error as? SQLiteError else {
      return (error as? Rollback)?.reason ?? "\(error)"
    }
    guard var limit = cache.sandbox.exceededLimit(error) else { return error.message }
    if cache.edits.count > RowCache.mostEdits {
      limit = "the SQL changes more than \(grouped(RowCache.mostEdits)) rows"
    }
    run.exceededLimit = "\(transaction.name): \(limit)"
    return limit
  }

  private func runStatements(
    of transaction: SQLTransaction, _ call: Call, _ connection: Connection,
    _ reads: inout [(key: Key, writer: Int64)]
  ) throws {
    if statements[call.transaction].isEmpty {
      statements[call.transaction] = try transaction.statements.map {
        try connection.prepare($0.sql)
      }
    }
    var variables = call.arguments
    variables += repeatElement(.null, count: transaction.variables.count - variables.count)
    func read(_ identity: RowIdentity) {
      let key = run.rows.key(of: identity)
      if !cache.hasChanged(key) { reads.append((key, cache.row(key).writer)) }
    }
    for index in transaction.statements.indices {
      let (plan, statement) = (transaction.statements[index], statements[call.transaction][index])
      lastStatement = index
      let (earlierReads, earlierEdits): (Int, Int) = (reads.count, cache.edits.count)
      if run.options.refusesKeylessUpdates, let table = plan.updatedKeylessTable {
        throw Rollback(reason: "cannot update or delete from \(table), which has no primary key")
      }
      for (place, variable) in plan.bindings.enumerated() {
        statement.bind(variables[variable], at: Int32(place + 1))
      }
      for lookup in plan.reads.lookups { read(lookup.identity(variables, tables)) }
      for (_, variable) in plan.results { variables[variable] = .null }
      defer { statement.reset() }
      var (code, isFirst) = (statement.step(), true)
      while code == SQLITE_ROW {
        if isFirst {
          for (column, variable) in plan.results { variables[variable] = statement.datum(column) }
        }
        if let abortsIf = plan.abortsIf,
          (sqlite3_column_double(statement.handle, 0) != 0) == abortsIf
        {
          throw Rollback(reason: plan.text)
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
      try checkDeferrableKeys(includesDeferred: false, on: connection)
    }
  }

  // MARK: Sequences

  /// The AUTOINCREMENT tables whose counters must be replicated. The preupdate hook does not report `sqlite_sequence`.
  private func counted(_ transaction: SQLTransaction) -> [String] {
    guard run.options.sequences == .replicated, !transaction.isReadOnly else { return [] }
    return tables.filter(\.isAutoincrement).map(\.name)
  }

  private func restoreAutoincrement(_ transaction: SQLTransaction) throws {
    for name in counted(transaction) {
      let last = tables.table(named: name).flatMap { table in
        run.rows.database.rows[table].last?[tables[table].key[0]]
      }
      try cache.loader.run("DELETE FROM sqlite_sequence WHERE name = ?", [.text(name)])
      try cache.loader.run(
        "INSERT INTO sqlite_sequence (seq, name) VALUES (?, ?)",
        [register(sequences.key(of: name)) ?? last ?? 0, .text(name)])
    }
  }

  private func saveAutoincrement(_ transaction: SQLTransaction) throws {
    for name in counted(transaction) {
      let rows = try cache.loader.values(
        "SELECT seq FROM sqlite_sequence WHERE name = ?", [.text(name)])
      let key = sequences.key(of: name)
      if let value = rows.first?[0].integer, value != register(key)?.integer {
        sequences.draws.advanced.append((key, value))
      }
    }
  }
}
