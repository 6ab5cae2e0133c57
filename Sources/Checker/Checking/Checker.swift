// What a checker is, what it is told besides the history, how much work it may do, and the list of
// all checkers. To add one: write its file, add one line to `Checkers.all`.

import Histories

/// How much work a checker may do. Steps and bytes, not time, so that a verdict is the same on every
/// machine.
public struct Budget: Sendable {
  /// The maximum number of search steps. Checkers that need no search ignore it.
  public var steps: Int
  /// The maximum memory of a search in bytes, by the search's own estimate.
  package var bytes: Int
  /// A closure that a search calls periodically, and that returns true to stop it. It can make verdicts depend on the
  /// machine.
  package var deadline: (@Sendable () -> Bool)?
  /// Whether to check that each counterexample is a violation by itself. A sweep stores none, and does not.
  package var triesWitnesses = true
  /// How many ways to match reads with writes of the same value one search may try.
  var matchings: Int = .max

  /// Creates a budget. The defaults suit the histories of simulated runs.
  public init(
    steps: Int = 20_000_000, bytes: Int = 1 << 30, deadline: (@Sendable () -> Bool)? = nil
  ) {
    self.steps = steps
    self.bytes = bytes
    self.deadline = deadline
  }

  /// What suits so many operations: a long history has more orders of writes to try, a few for each.
  package init(operations: Int) { self.init(steps: 20_000_000 + 200 * operations) }

  /// The budget of a check that nobody asked for, which is in proportion to the history.
  package func unasked(operations: Int) -> Budget {
    var budget = self
    budget.steps = min(steps, 100_000 + 200 * operations)
    budget.bytes = min(bytes, 1 << 24 + 4_096 * operations)
    budget.matchings = 200
    return budget
  }

  /// Whether the person who waits has waited long enough.
  var isLate: Bool { deadline?() == true }

  /// Searches parts that can be judged apart, all of them with few steps first and then those that gave up
  /// with more, so that a hard part does not hide what is easily found in another. One violated part
  /// ends it: then the rest of its round is still judged.
  mutating func inRounds(_ count: Int, _ search: (Int, inout Budget) -> Validity) {
    var open = Array(0..<count)
    var allowance = count > 1 ? 10_000 : steps
    var isViolated = false
    while !open.isEmpty, !isViolated {
      open.removeAll { part in
        var share = self
        share.steps = min(steps, allowance)
        let granted = share.steps
        let found = search(part, &share)
        steps -= granted - max(0, share.steps)
        isViolated = isViolated || found == .violated
        return found != .unknown
      }
      if steps <= 0 || isLate || allowance >= steps { break }
      allowance = allowance > steps / 10 ? steps : 10 * allowance
    }
  }
}

/// Information about the workload that checkers need and that the history does not contain.
public struct Facts: Sendable, Equatable {
  /// The number of accounts in a bank. If it is 0, the read with the most accounts determines it.
  public var accounts: Int
  /// The sum of all balances in a bank. If it is nil, all complete reads must have the same sum.
  public var total: Int64?
  /// Whether a balance may be below zero.
  public var allowsNegative: Bool
  /// The initial value of a register. An empty read counts as a read of this value.
  public var initial: ValueID
  /// What a lock holds that nobody has.
  var free: ValueID { initial == History.nothing ? 0 : initial }
  /// The initial value of a counter.
  public var counterStart: Int64
  /// Whether a failed compare-and-set proves that the register did not hold the expected value. By default, it only
  /// means that the operation had no effect.
  public var failedCompareAndSetObserves: Bool
  /// Whether an empty read matches any value, as in Knossos. By default, it means that the register was never written,
  /// as in Porcupine.
  public var emptyReadsSayNothing: Bool
  /// The assumptions from which transaction checkers may infer the version order of a register.
  public var versionAssumptions: VersionAssumptions
  /// How stale reads may be, for bounded staleness.
  public var maxStaleness: StalenessBound?
  /// How many permits a semaphore has.
  public var permits: Int
  /// Whether objects that nobody changed are counters: reads alone do not tell, but a workload does.
  package var areCounters = false

  /// Creates facts. By default, registers start empty, counters start at 0, and balances cannot be negative.
  public init(
    accounts: Int = 0, total: Int64? = nil, allowsNegative: Bool = false, initial: ValueID? = nil,
    counterStart: Int64 = 0, failedCompareAndSetObserves: Bool = false,
    emptyReadsSayNothing: Bool = false, versionAssumptions: VersionAssumptions = [],
    maxStaleness: StalenessBound? = nil, permits: Int = 2
  ) {
    self.accounts = accounts
    self.total = total
    self.allowsNegative = allowsNegative
    self.initial = initial ?? History.nothing
    self.counterStart = counterStart
    self.failedCompareAndSetObserves = failedCompareAndSetObserves
    self.emptyReadsSayNothing = emptyReadsSayNothing
    self.versionAssumptions = versionAssumptions
    self.maxStaleness = maxStaleness
    self.permits = permits
  }

  /// Of counters.
  package static func ofCounters(from start: Int64 = 0) -> Facts {
    var facts = Facts(counterStart: start)
    facts.areCounters = true
    return facts
  }
}

/// Checks one guarantee on a history. A checker must be deterministic, so that the same history, facts and budget give
/// the same verdict on every machine.
public protocol Checker: Sendable {
  /// The name in scenarios and reports: "linearizable".
  static var name: String { get }
  /// Alternative names of the checker.
  static var aliases: [String] { get }
  /// A one-line description for `splitbrain list models`.
  static var summary: String { get }
  init()
  /// Checks a history within the budget.
  func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict
}

extension Checker {
  public static var aliases: [String] { [] }

  /// Checks a history with the default facts and budget.
  public func check(_ history: History) -> Verdict { check(history, Facts(), Budget()) }
}

/// The registry of built-in checkers.
package enum Checkers {
  /// All built-in checkers.
  package static let all: [any Checker.Type] = [
    Linearizable.self, ReadYourWrites.self, MonotonicReads.self, MonotonicWrites.self,
    WritesFollowReads.self, SessionGuarantees.self, SequentialConsistency.self,
    ConsistentPrefix.self, CausalMemory.self, CausalConvergence.self, WeakCausalConsistency.self,
    PipelinedRAM.self, BoundedStaleness.self, Converged.self, NoLostWrites.self,
    SetChecker.self, CounterChecker.self, BankChecker.self, SessionCausal.self,
    SessionReadAtomic.self, SessionReadCommitted.self, LinearizableBag.self, LinearizableSet.self,
    LinearizableCounter.self, SetFull.self, CounterBounds.self, TotalQueue.self, UniqueIDs.self,
    Uniqueness.self, Stock.self, ReferentialIntegrity.self,
    IndexConsistency.self, MutualExclusion.self, NoOrphanedLocks.self, NoAbandonedLocks.self,
    Fencing.self,
    ExactlyOnce.self, NoDirtyReads.self, LongFork.self, CausalReverse.self, Monotonic.self,
    PredicateSkew.self, OwnerAwareMutex.self, ReentrantMutex.self, AcquiredPermits.self,
    NoLostUpdates.self, ListChecker.self, AtLeastOnce.self,
  ]

  /// Those that no workload has among its models. They judge any history, when they are asked for.
  package static let unassigned: [any Checker.Type] = all.filter { checker in
    !HistoryWorkload.allCases.contains { $0.model(named: checker.name) != nil }
  }

  /// For each name and alias, the position in `all` of the first checker that has it.
  private static let positions: [String: Int] = all.indices.reversed().reduce(into: [:]) {
    for name in [all[$1].name] + all[$1].aliases { $0[name] = $1 }
  }

  /// The checker with this name or alias.
  package static func named(_ name: String) -> (any Checker.Type)? {
    positions[name].map { all[$0] }
  }
}
