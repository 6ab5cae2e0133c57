// What the SQL engines of both dialects share: a region's rows, its sequences, and the connection that applies replicated changes.

import Histories
import SQLExecution
import Simulation
import Storage

/// The base of `SQLiteEngine` and `PostgreSQLEngine`, which run the user's transactions in one region.
class RegionEngine {
  @exclusivity(unchecked) final var cache: RowCache
  /// The writes of an open transaction that changes the schema or copies a table.
  @exclusivity(unchecked) final var staged: [Key: Datum] = [:]
  let run: SQLRun
  let region: Int
  final var tables: [SQLTable] { cache.tables }
  let sequences: RegionSequences
  private let base: any Store
  final var applier: Session?
  /// The store that the open transaction runs on.
  private unowned var view: any Store
  /// The statement that ran last, for errors at validation.
  final var lastStatement: Int = 0
  /// If the run retains details, the rows that each statement of the last call used.
  final var lastUses: [RowUse] = []
  /// Receives what each call does. Nil unless the search for conflicts has called `startLogging`.
  final var log: CallLog?

  /// The call that runs or ran last, if the tables are stored as cells.
  final var cells: CellTransaction?

  /// The work of the call that ended last.
  final var lastWork: ExecutedWork = ExecutedWork()
  @exclusivity(unchecked) private var meter: WorkMeter = WorkMeter()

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

  /// Returns the engine of the run's dialect.
  static func make(_ run: SQLRun, _ base: any Store, registers: Table, region: Int, of regions: Int)
    throws -> RegionEngine & SQLEngine
  {
    let cache: RowCache = try RowCache(run, registers: registers)
    return try run.rows.database.language.makeEngine(run, base, cache, region: region, of: regions)
  }

  init(_ run: SQLRun, _ base: any Store, rows cache: RowCache, region: Int, of regions: Int) {
    (self.run, self.base, view, self.region) = (run, base, base, region)
    (self.cache, sequences) = (cache, RegionSequences(run, region: region, of: regions))
    sequences.register = { [unowned self] in register($0)?.integer }
  }

  final var options: SQLOptions { run.options }
  final func name(of call: Call) -> String { run.transactions[call.transaction].name }
  /// The register of a probe, a health check or a tracer is in no table.
  final func initialRow(_ key: Key) -> RowImage {
    Int(key) < run.rows.count
      ? run.rows.initial[Int(key)] : RowImage(table: -1, writer: 0, values: [])
  }
  final func initialKeys(of table: Int) -> [Key] {
    run.rows.numberInitialRows()
    return run.rows.initial.indices.filter {
      run.rows.initial[$0].exists && run.rows.initial[$0].table == table
    }.map { Key($0) }
  }
  final func record(_ write: MergedWrite) { run.mergedWrites.append(write) }

  final func noteRegister(_ key: Int64, _ value: Datum?) {
    cache.note(key, value)
    sequences.note(key, value)
  }

  func invalidateRegisters() {
    cache.invalidateAll()
    sequences.forgetReservations()
  }

  /// - Parameter schema: The text of the user's schema.
  func startLogging(schema: String) throws { log = CallLog() }

  /// The rows that the last call read, if it was logged, besides the `reads` of its execution.
  var loggedReads: [Key] { [] }
  /// The rows that the last call would have locked on a session.
  var loggedLocks: [Key] { [] }
  /// Returns the searches since its last use, if calls are logged. Only an engine that has sessions reports them.
  func takeSearches() -> [RowSearch] { [] }
  /// The SQL whose conditions the log lacks.
  var unlogged: [String] { [] }

  func refresh() { cache.refresh(register) }

  final func register(_ key: Key) -> Datum? {
    (staged.isEmpty ? nil : staged[key]) ?? view.get(cache.registers, [Int64(key)])?[datum: 0]
  }

  final func execute(_ call: Call, on view: any SQLStore) -> (execution: Execution, number: Int) {
    let overridden = view.overriddenRegisters
    self.view = view
    for key in overridden { cache.invalidate(key) }
    refresh()
    let execution = execute(call)
    for key in overridden { cache.invalidate(key) }
    self.view = base
    let hasEnded: Bool = execution.progress == .ended || execution.progress == .conflict
    if hasEnded, run.countsWork {
      lastWork.changedRows = max(lastWork.changedRows, execution.edits.count)
      meter.count(lastWork, of: call, writes: execution.writes.count)
    }
    return (execution, hasEnded ? run.record(execution, of: call) : -1)
  }

  final func takeWork() -> [(work: SQLWork.Amounts, cause: CPUCause)] {
    meter.take(storedRows: cache.changeCount)
  }

  /// Runs a call on the rows that the cache holds. Each dialect runs it itself, unless the run has ended.
  func execute(_ call: Call) -> Execution {
    var execution: Execution = Execution()
    execution.failure = "not run, because a transaction exceeded a limit"
    return execution
  }

  /// Notes how a request goes on. It ends after a failure that it has neither asked for nor caught.
  final func end(_ request: RequestTransaction, of call: Call, in execution: inout Execution) {
    if let statements = request.statements {
      execution.statements = statements
      execution.locatedStatements = request.locatedStatements
    }
    let sequel: Sequel? = execution.failure == nil ? request.sequel : request.sequelAfterFailure()
    guard let sequel else { return }
    execution.sequel = sequel
    guard run.keepsResults else { return }
    execution.results = run.transactions[call.transaction].request?.results(in: sequel.memory) ?? []
  }

  /// Gives a call its random numbers, its time and its row IDs.
  final func begin(_ call: Call) {
    log?.clear()
    if log != nil { run.transactionIDs.forget(wholeCall: call.number) }
    if let homes = run.rows.placement?.homes {
      run.rows.placement?.shardOfNewRows =
        homes.home(of: call, run.transactions[call.transaction])?.index ?? region
    }
    if run.rows.hasCells { cells = CellTransaction(call, of: run) }
    (cache.sandbox.generator.random, lastUses) = (run.random(of: call, in: region), [])
    cache.sandbox.vfs.now = run.rows.skips.time(of: call)
    cache.begin(writer: call.number, rowIDs: call.number << 28)
    sequences.begin(call)
  }
}
