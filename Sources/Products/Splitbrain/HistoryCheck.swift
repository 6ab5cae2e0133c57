// Checks a history, for `splitbrain check` and for programs. Both get the same answer because they share this code.

/// A check of a history. Each property is the option of `splitbrain check` with a similar name.
///
///     var check = HistoryCheck()
///     check.models = ["serializable"]
///     let report = try check.run(path: "history.edn")
public struct HistoryCheck: Sendable {
  /// The kind of history; inferred if nil.
  public var workload: HistoryWorkload?
  /// The models that must hold, or `["auto"]` for all that apply. If empty, the strongest that the history can show.
  public var models: [String] = []
  /// The name of a `HistoryFormat`, `csv`, or the name of a reader in the catalog; detected if nil.
  public var format: String?
  /// Functions whose operations are skipped while a file is read.
  public var ignoredFunctions: Set<String> = []
  /// The initial value of registers and counters, as the file would write it.
  public var initial: String?
  /// The limit of the model `bounded-staleness`, such as `5s` or `10 versions`.
  public var maxStaleness: String?
  /// The order in which the database ran the transactions, by operation number.
  public var transactionOrder: [Int]?
  /// Whether to ignore the order of versions that the history states.
  public var isBlackBox = false
  /// Assumptions about the system, such as a bank's total. `initial` and `maxStaleness` are set from the above.
  public var facts = Facts()
  /// Provides custom checkers and readers.
  public var catalog: Catalog
  /// Standard names of functions and fields, by the names that the file uses.
  package var names: [String: String] = [:]
  /// The unit of the file's numeric timestamps.
  package var timeUnit: TimeUnit?
  /// Returns true when the search should stop.
  package var deadline: (@Sendable () -> Bool)?

  public init(catalog: Catalog = .standard) { self.catalog = catalog }

  /// Reads and checks a history file.
  public func run(path: String) throws -> CheckReport { try run(read(path), name: path) }

  /// Checks a history.
  ///
  /// - Parameters:
  ///   - history: The operations and their results.
  ///   - name: Stands for the file in reports and errors.
  /// - Throws: `HistoryCheckError`.
  public func run(_ history: History, name: String = "history") throws -> CheckReport {
    try run(prepared(history, name: name), name: name) { _ in }
  }

  /// Checks a history that `prepared` returned.
  ///
  /// - Parameter willSearch: Receives a function that makes the report of a search that ran out of time.
  package func run(
    _ history: History, name: String, willSearch: (@escaping @Sendable () -> CheckReport) -> Void
  ) throws -> CheckReport {
    let choice = try RequestedModels(
      models, workload: workload, checkers: catalog.checkers, for: history)
    let kind = choice.kind
    let models = choice.chosen
    let guess = choice.guess
    let facts = try completeFacts(history, models)
    let began = Sweep.wallClock()
    var budget = Budget(operations: history.count)
    budget.deadline = deadline
    // An order that the caller states is not second-guessed.
    let noOrder = transactionOrder == nil ? ToldVersions.objection(history, facts, budget) : nil
    @Sendable func report(_ result: HistoryVerdict) -> CheckReport {
      CheckReport(
        file: name, models: models, operations: history.count, result: result,
        seconds: Sweep.wallClock() - began, isGuessed: guess != nil, leftOut: history.leftOut,
        noOrder: noOrder)
    }
    willSearch { report(HistoryVerdict(tooLateFor: models, kind)) }
    let believed = noOrder == nil ? history : history.blackBox
    var verdict = choice.verdict(on: believed, facts, budget)
    if lacksUnitForStaleness(history) {
      verdict = verdict.leavingUnknown(
        BoundedStaleness.name,
        because: history.ticksPerUnit > 0
          ? "the unit of the timestamps is not known; pass --time-unit ns, us, ms or s"
          : "the history has no timestamps; give --max-staleness in versions")
    }
    var checked = report(verdict)
    checked.warnings = CheckReport.blindSpots(of: checked.result, history)
    // The verdict stands even if time runs out during the remaining steps.
    let (result, warnings) = (checked.result, checked.warnings)
    willSearch {
      var late = report(result)
      late.warnings = warnings
      return late
    }
    if self.models.isEmpty, result.validity == .violated {
      checked.weaker = WeakerModels(
        than: models[0], believed, kind, facts, budget, doubt: guess?.doubt)
    }
    checked.metrics = HistoryMetrics(history)
    checked.seconds = Sweep.wallClock() - began
    return checked
  }
}
