// A region that can jump to any state of its rows, for the search for conflicts.

import Histories
import SQLExecution
import Simulation

/// Runs calls on given rows, and retains nothing of them.
package final class TrialRegion {
  /// The number of values that each sequence has issued.
  package typealias Draws = [String: (start: Int64, count: Int64)]

  /// What a call did.
  package final class Outcome {
    package internal(set) var execution: Execution
    /// The rows that it read, also those that it looked for in vain by their key.
    package let reads: [Key]
    package let searches: [RowSearch]
    /// About the number of rows that it has looked at.
    package let visitedRows: Int
    /// Set if the engine could not run the call as the real database would.
    package let limit: String?
    /// Whether that limit is the one on its steps.
    package let isOutOfSteps: Bool
    package let draws: Draws

    init(
      execution: consuming Execution, reads: [Key], searches: [RowSearch], visitedRows: Int,
      limit: String?, isOutOfSteps: Bool, draws: Draws
    ) {
      self.execution = execution
      (self.reads, self.searches, self.visitedRows) = (reads, searches, visitedRows)
      (self.limit, self.isOutOfSteps, self.draws) = (limit, isOutOfSteps, draws)
    }
  }

  /// SQLite's steps in the time that the executor needs for a row.
  private static let stepsPerRow: Int = 20

  let engine: RegionEngine
  let region: LoneRegion
  /// Whether a search can lock or be validated by more than its values, as at serializable.
  private let searchesWholeTables: Bool

  package var rows: RowDirectory { engine.run.rows }
  package var findings: FunctionFindings { engine.run.findings }
  /// The SQL whose conditions the engine cannot report.
  package var unlogged: [String] { engine.unlogged }

  /// - Parameter options: Those of the strategy.
  package init(
    _ database: UserDatabase, of workload: SQLWorkload, _ options: SQLOptions, keepsResults: Bool
  ) throws {
    var own: SQLOptions = options
    own.sequences = .interleaved
    own.pinsSequenceValues = false
    own.leavesSequenceGaps = false
    own.mergesRows = true
    own.sharesRandomness = true
    let run: SQLRun = SQLRun(database, workload.transactions, own, seed: 0)
    run.keepsResults = keepsResults
    run.keepsTraces = false
    run.knownRuns = ReplyTree()
    run.sessionOptions = workload.isolation?.onOneServer
    let control: ConcurrencyControl? = run.sessionOptions?.control
    searchesWholeTables =
      workload.levels.contains(.serializable) || control != .postgresql && control != .autocommit
    region = try LoneRegion(run)
    engine = region.engine
    try engine.startLogging(schema: workload.application.sources.first?.text ?? "")
  }

  /// Makes a second region with the same row keys. Its lone statements stop before their commits.
  package init(beside other: TrialRegion, of workload: SQLWorkload) throws {
    searchesWholeTables = other.searchesWholeTables
    region = try LoneRegion(other.engine.run)
    engine = region.engine
    region.sessions?.hasClock = true
    try engine.startLogging(schema: workload.application.sources.first?.text ?? "")
  }

  /// Returns the rows to which a row's foreign keys refer by their primary keys.
  package func parents(of row: RowImage) -> [Key] {
    let tables: [SQLTable] = rows.database.tables
    var keys: [Key] = []
    for reference in tables[row.table].foreignKeys
    where row.exists && reference.parentColumns == tables[reference.parent].key {
      let values: [Datum] = reference.columns.map { row.values[$0] }
      if !values.contains(.null) {
        keys.append(engine.run.rows.key(of: RowIdentity(reference.parent, key: values)))
      }
    }
    return keys
  }

  /// Returns the value of a row's primary key, or its packed values if it has several columns.
  package func primaryKey(of key: Key) -> Datum { rows.identities[Int(key)].key }

  /// Loads other versions of some rows. A row without a register has its initial value.
  package func load(_ keys: [Key], from registers: [Key: Datum]) {
    for key in keys { engine.cache.invalidate(key) }
    engine.cache.refresh { registers[$0] }
  }

  /// The report of the last call.
  package var log: CallLog { engine.log ?? CallLog() }

  /// Runs the application's code before a request's first transaction, and logs its conditions.
  package func start(_ request: SQLRequest, _ arguments: [Datum]) -> Sequel {
    log.clear()
    return request.start(arguments, log: log, knownRuns: engine.run.knownRuns)
  }

  /// Runs a call. The next `load` undoes its changes.
  ///
  /// - Parameters:
  ///   - call: The call.
  ///   - sequences: The state of the sequences, and which of their values the call gets.
  package func execute(
    _ call: Call, sequences: (draws: Draws, offset: Int, stride: Int)
  ) -> Outcome {
    engine.sequences.assume(
      sequences.draws, offset: Int64(sequences.offset), stride: Int64(sequences.stride))
    let earlierSteps: Int = engine.cache.sandbox.totalSteps
    var execution: Execution = engine.execute(call)
    // SQLite reports its steps in batches, and the first batch can include steps of earlier calls.
    let steps: Int = max(0, engine.cache.sandbox.totalSteps - earlierSteps - Sandbox.stepsPerCheck)
    if engine.run.options.transactions?.control == .optimistic {
      execution.validatedRows += engine.loggedLocks
    }
    let searches: [RowSearch] = engine.takeSearches()
    let reads: [Key] = execution.reads.map(\.key) + engine.loggedReads
    return Outcome(
      execution: execution, reads: reads,
      searches: searchesWholeTables ? searches.map { RowSearch(table: $0.table) } : searches,
      visitedRows: engine.lastWork.steps + steps / Self.stepsPerRow,
      limit: engine.run.exceededLimit.take(), isOutOfSteps: log.isOutOfSteps,
      draws: engine.sequences.local)
  }

  /// Returns tables for queries on this region's states.
  package func makeTables(enforcesUniqueness: Bool) throws -> FinalTables {
    try FinalTables(rows, registers: [:], enforcesUniqueness: enforcesUniqueness)
  }
}
