// Validates a SQL workload with a trial, which runs each transaction once on the initial rows. A transaction that exceeds a
// limit or uses a broken schema is then reported while the scenario is read, and not in the middle of a run.

import Simulation
import Support

extension SQLWorkload {
  /// The result of one transaction's trial.
  struct Trial: Sendable {
    var bulkBytes: Int = 0
    /// Whether a statement failed on a value, and not for a constraint or a rule of the application.
    var hasError: Bool = false
  }

  /// A run limits the memory for "bulk changes", which are the changes of calls that write many rows. The trial's estimate
  /// is an error only above this multiple of the limit, because later calls can change fewer rows.
  private static let bulkTolerance: Double = 100

  /// The cache key of the trial, which lists all its inputs except the database.
  var trialKey: [String] {
    var key: [String] = ["\(transactions.count)"] + clients.regions.prefix(1)
    if commitsEachStatement {
      key.append("\(transactions.map(\.request?.function?.commitsEachStatement))")
    }
    if let isolation {
      let times: [Duration] = [
        isolation.statementDelay, isolation.deadlockTimeout, isolation.clientTimeout,
      ]
      key.append("\(isolation.level.rawValue) \(isolation.control) \(times.map(\.nanoseconds))")
    }
    return key + transactions.map(\.source.text) + application.declarations
      + application.variables.key
  }

  /// Runs the trial unless its result is cached, and reports the first transaction that cannot run.
  package mutating func tryTransactions(_ problems: Problems) {
    guard let database, problems.all.isEmpty, !transactions.isEmpty else { return }
    // `homes.local` changes the arguments that clients draw, and is not in the cache key.
    let isCacheable: Bool = clients.routing?.homes.local == nil
    let cache: Memo<[Trial]>? = isCacheable ? application.shared?.trials : nil
    let key: [String] = trialKey
    if let cached = cache?.value(for: key) {
      trials = cached
      return
    }
    do {
      try runTrial(on: database, problems)
      if problems.all.isEmpty { cache?.store(trials, for: key) }
    } catch {
      problems.report(transactions[0].source.mark, "sql: \(error)")
    }
  }

  private mutating func runTrial(on database: UserDatabase, _ problems: Problems) throws {
    let run: SQLRun = SQLRun(
      database, transactions, SQLOptions(), isolation: isolation?.onOneServer, seed: 0)
    let region: LoneRegion = try LoneRegion(run)
    var trial: SQLClients = clients
    var random: Random = Random(seed: 0)
    for (index, transaction) in transactions.enumerated() where transaction.part == nil {
      // `learnFunctions` has already run each Swift function.
      guard !transaction.isFunction else {
        trials.append(Trial())
        continue
      }
      let execution: Execution = trial.tryRequest(index, of: application, on: region, &random)
      let hasError: Bool =
        execution.failure != nil && execution.failureKind == .other && !execution.isDeclined
      trials.append(Trial(bulkBytes: execution.bulkBytes, hasError: hasError))
      if let error = Self.error(in: execution, of: transaction, on: region) {
        return transaction.source.report(error, problems)
      }
    }
  }

  /// Returns the error of a trial that makes the scenario invalid. An ordinary rollback is not such an error.
  private static func error(
    in execution: Execution, of transaction: SQLTransaction, on region: LoneRegion
  ) -> SQLError? {
    if execution.failureKind == .invalidSchema, let failure = execution.failure {
      return SQLError(failure)
    }
    guard let limit = region.engine.run.exceededLimit else { return nil }
    let message: String = execution.failure ?? limit
    let failedIndex: Int = region.engine.lastStatement
    guard failedIndex < transaction.statements.count else { return SQLError(message) }
    // The offset of a bare expression can be negative, because it includes an added SELECT.
    let offset: Int = max(0, transaction.statements[failedIndex].offset)
    return SQLError(at: offset, in: transaction.source.text, message)
  }

  /// Reports each transaction that would far exceed the limit on bulk changes in a run with the given number of calls.
  package func checkBulkChanges(calls: Double, _ problems: Problems) {
    let totalWeight: Double = Double(application.weights.reduce(0, +))
    let limit: Double = Self.bulkTolerance * Double(Execution.mostBulkBytes)
    for (index, (weight, bytes)) in zip(application.weights, trials.map(\.bulkBytes)).enumerated() {
      let estimate: Double = calls * Double(weight) / totalWeight * Double(bytes)
      if estimate > limit {
        transactions[index].source.report(SQLError(Execution.bulkLimit), problems)
      }
    }
  }
}
