// Runs transactions in PostgreSQL's dialect, on the executor. SQLite stores the rows, and applies replicated changes.

import Histories
import SQLExecution
import Simulation
import Storage

/// The engine of one region.
final class PostgreSQLEngine: RegionEngine, RowApplier {
  /// The version of the schema that `cache` has.
  private(set) var version: Int = 0
  @exclusivity(unchecked) private(set) var storage: RegionStorage
  /// By the table and the layout of a remote row.
  var mappings: [Int64: RowMapping] = [:]
  /// The rows as `applier` sees them. Nil unless a table has replica triggers or exclusion constraints.
  var applyStorage: RegionStorage?
  /// The changes of the open apply whose deferred triggers fire at its commit.
  var appliedRows: [AppliedRow] = []
  /// Nil if calls run whole, and need no locks on shards.
  private(set) var openTransactions: RegionSessions?
  var sessions: (any SQLSessions)? { openTransactions }
  override var loggedLocks: [Key] {
    log?.lockedRows.compactMap { storage.key(ofRow: $0.values, in: $0.table) } ?? []
  }

  init(
    _ schema: DatabaseSchema, _ run: SQLRun, _ base: any Store, _ cache: RowCache, region: Int,
    of regions: Int
  ) {
    storage = RegionStorage(schema, cache, run)
    super.init(run, base, rows: cache, region: region, of: regions)
    storage.sequences = sequences
    openTransactions = run.sessionOptions.map { RegionSessions(self, storage, $0) }
    cache.versions = openTransactions?.versions
  }

  override func startLogging(schema: String) throws {
    try super.startLogging(schema: schema)
    storage.searches = []
  }

  override func takeSearches() -> [RowSearch] {
    defer { storage.searches = [] }
    return storage.searches ?? []
  }

  override func invalidateRegisters() {
    openTransactions?.crash()
    super.invalidateRegisters()
  }

  override func refresh() {
    if let key = run.rows.schemaKey, case let stored = Int(register(key)?.integer ?? 0),
      stored != version
    {
      do { try install(stored) } catch {
        run.exceededLimit = "a changed schema cannot be loaded: \(error)"
      }
    }
    super.refresh()
  }

  /// Replaces the cache with one that has another version of the schema.
  private func install(_ version: Int) throws {
    let new: RowCache = try RowCache(run, registers: cache.registers, version: version)
    new.invalidateAll()
    new.refresh(register)
    (applyStorage, applier, mappings) = (nil, nil, [:])
    new.sandbox.vfs.now = cache.sandbox.vfs.now
    (cache, self.version) = (new, version)
    storage = RegionStorage(run.rows.versions[version].postgreSQLSchema, new, run)
    storage.sequences = sequences
    openTransactions?.adopt(storage)
    new.versions = openTransactions?.versions
  }

  override func execute(_ call: Call) -> Execution {
    if call.isOnNamedStandby, !run.transactions[call.transaction].migration.isEmpty {
      var execution: Execution = Execution()
      execution.failure = "cannot execute DDL in a read-only transaction"
      return execution
    }
    if let step = call.step, let openTransactions { return openTransactions.execute(call, step) }
    if let openTransactions, openTransactions.isolation.control == .shardLocks {
      return openTransactions.executeAlone(call)
    }
    guard run.exceededLimit == nil else { return super.execute(call) }
    guard run.transactions[call.transaction].migration.isEmpty else { return migrate(call) }
    do {
      let program = try run.transaction(call.transaction, in: version).body.postgreSQLProgram
      begin(call)
      return execute(program, call, on: storage)
    } catch {
      var execution = Execution()
      let transaction: SQLTransaction = run.transactions[call.transaction]
      execution.fail(with: note(error, in: transaction), in: transaction)
      return execution
    }
  }

  // MARK: Replicated changes

  func beginApply(writer: Int64) {
    openApply(writer: writer)
    if applyStorage == nil, tables.contains(where: \.needsExecutorOnApply) {
      applyStorage = RegionStorage(storage.schema, cache, run, on: applier?.connection)
      applyStorage?.sequences = sequences
    }
    guard applyStorage != nil else { return }
    appliedRows = []
    cache.sandbox.generator.random = Random(
      seed: run.seed &* 0x9e37_79b9 &+ UInt64(writer) ^ UInt64(region + 1) << 48)
  }

  func apply(_ values: [Datum], to key: Key?, table: Int) -> ApplyFailure? {
    guard let applyStorage, tables[table].needsExecutorOnApply else {
      return store(values, to: key, table: table)
    }
    return apply(values, to: key, table: table, on: applyStorage)
  }

  func commitApply() -> Result<[RowWrite], ApplyFailure> {
    guard let failure = fireDeferredTriggers() else { return finishApply() }
    rollBackApply()
    return .failure(ApplyFailure(message: failure.message, isRolledBack: true))
  }

  func violatesConstraints(_ registers: [(key: Key, value: Datum)], foreignKeys: Bool) -> Bool {
    violatesConstraints(registers, foreignKeys: foreignKeys) {
      (try? storage.violatedExclusion(by: $0.values, in: $0.table)) != nil
    }
  }
}

extension SQLTable {
  fileprivate var needsExecutorOnApply: Bool { hasReplicaTriggers || !exclusions.isEmpty }
}
