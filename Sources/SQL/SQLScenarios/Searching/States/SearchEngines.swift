// The SQL engines of the search for conflicts. They remember each answer, also for the searches of other designs of the same
// application. A search counts the same work for a remembered answer as for a new one, so sharing does not widen its budget.

import Histories
import Relational
import ScenarioFile
import Simulation

/// One engine for whole transactions, and one for open transactions.
final class SearchEngines {
  typealias Answer = (outcome: TrialRegion.Outcome, log: EngineLog)

  /// An answer counts once more for each of this many rows that it names.
  private static let rowsPerAnswer: Int = 100

  let region: TrialRegion
  private(set) lazy var sessions: Result<SessionEngine, any Error> = Result {
    SessionEngine(try TrialRegion(beside: region, of: workload), mostAnswers: mostAnswers)
  }
  /// The number of whole transactions that have really run.
  private(set) var executionCount: Int = 0

  private let workload: SQLWorkload
  /// Equal for two designs whose calls do the same on the same rows. Nil if no other design may use the engines.
  private let identity: String?
  private let mostAnswers: Int
  private var loaded: LoadedRows = LoadedRows()
  /// It keeps the first answers, because every search begins with the same calls.
  private var answers: [UInt64: Answer] = [:]
  private var size: Int = 0

  /// Returns the engines of an earlier search if they can run a design's calls. Otherwise new engines take their place.
  static func engines(
    for workload: SQLWorkload, _ database: UserDatabase, in scenario: Scenario, keepsResults: Bool,
    from memory: ConflictMemory
  ) throws -> SearchEngines {
    let options: SQLOptions = scenario.strategy.capabilities.sqlOptions ?? SQLOptions()
    let identity: String? = identity(of: workload, in: scenario, options, keepsResults)
    if let known = memory.engines as? SearchEngines, identity != nil, known.identity == identity,
      known.region.rows.database === database
    {
      return known
    }
    // The old answers are freed before the new engine loads its rows.
    memory.engines = nil
    let region: TrialRegion = try TrialRegion(
      database, of: workload, options, keepsResults: keepsResults)
    let engines: SearchEngines = SearchEngines(
      region, workload, identity: identity, mostAnswers: memory.mostAnswers)
    memory.engines = engines
    return engines
  }

  private init(_ region: TrialRegion, _ workload: SQLWorkload, identity: String?, mostAnswers: Int)
  {
    self.mostAnswers = mostAnswers
    (self.region, self.workload, self.identity) = (region, workload, identity)
  }

  /// Returns a text of the workload and the options. It omits only the options that cannot change the result of a call.
  private static func identity(
    of workload: SQLWorkload, in scenario: Scenario, _ options: SQLOptions, _ keepsResults: Bool
  ) -> String? {
    // The statements of a function depend on what earlier runs have found, and not only on the settings.
    guard !workload.hasFunctions else { return nil }
    var (own, isolation): (SQLOptions, IsolationOptions?) = (options, workload.isolation)
    own.coordinated = []
    if !own.storesCells { own.deltaColumns = [] }
    isolation?.wholeTransactions = []
    let sections: [Setting?] = [
      scenario.source["workload"]?.without(["schema", "data", "clients-per-region"]),
      scenario.source["script"],
    ]
    return "\(sections.map { $0?.flow }) \(own) \(String(describing: isolation)) \(keepsResults)"
  }

  static func size(ofAnswerWithRows rows: Int) -> Int { 1 + rows / rowsPerAnswer }

  /// Runs a whole transaction, unless its answer is known.
  ///
  /// - Parameter tables: A bit for each table that it can use, modulo 64.
  func answer(to own: EngineCall, on state: SearchState, tables: UInt64) -> Answer {
    let hash: UInt64 = own.hash(on: state, tables: tables)
    if let known = answers[hash] { return known }
    loaded.load(state.rows, into: region)
    region.log.mostSteps = own.mostSteps
    let outcome: TrialRegion.Outcome = region.execute(own.call, sequences: own.sequences)
    let answer: Answer = (outcome, EngineLog(region.log))
    executionCount += 1
    size += Self.size(ofAnswerWithRows: outcome.reads.count + outcome.execution.writes.count)
    if size <= mostAnswers { answers[hash] = answer }
    return answer
  }
}
