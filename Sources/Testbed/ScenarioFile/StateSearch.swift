// What the two halves of the search for conflicts exchange. A workload walks its states in memory
// and proposes trials. A judge replays each trial in the simulator, under the real design.

import Histories
import Simulation

/// Calls that set up a state, then sides that do not see each other, and then later calls.
package struct ConflictTrial: Sendable, Hashable {
  /// Why the sides do not see each other.
  package enum Kind: Int, Sendable {
    /// They run in different places, and their rows are merged.
    case merge
    /// They overlap on one server, at an isolation level.
    case overlap
    /// A failover loses the writes of the side that runs first.
    case failover
    /// They are requests whose transactions take turns. If there is only one, a fault ends it at its last turn.
    case interleaving
    /// The trial's `events` give the exact order of their statements.
    case schedule
  }

  /// Some round trips of one call, during which no other call sends any.
  package struct Sending: Sendable, Hashable {
    /// The position of the call among the trial's steps.
    package let step: Int
    /// The numbers of the call's earlier transactions, and of this transaction's earlier round trips.
    package let earlierTransactions: Int
    package let earlierRoundTrips: Int
    package let roundTrips: Int
    /// The time that the application sleeps meanwhile.
    package let pause: Duration

    package init(
      step: Int, earlierTransactions: Int, earlierRoundTrips: Int, roundTrips: Int, pause: Duration
    ) {
      self.step = step
      self.earlierTransactions = earlierTransactions
      self.earlierRoundTrips = earlierRoundTrips
      self.roundTrips = roundTrips
      self.pause = pause
    }
  }

  package enum Event: Sendable, Hashable {
    case send(Sending)
    /// The standbys get all commits so far.
    case deliver
    /// The primary is lost, and a standby is promoted.
    case lose(Region.ID)
  }

  package enum Phase: Sendable, Hashable {
    case before
    case side(Int)
    case after
  }

  package struct Step: Sendable, Hashable {
    package var phase: Phase
    /// The name of its transaction.
    package let name: String
    package var turn: ClientTurn
    /// Whether only the turn's own client can make the call. Otherwise a replay chooses the client.
    package let needsClient: Bool
    package let isReadOnly: Bool
    /// The rows that it changed in memory: the name of each initial row, and the table of each other
    /// one, in ascending order. Nil if they are not known.
    package var changes: [String]?
    /// Whether the clock can make it do something else in a replay.
    package var usesClock: Bool = false
    /// For a request, the pause before each of its transactions, and that after the last.
    package var pauses: [Duration] = []
    /// For a request that goes on after the sides have merged, the number of its transactions before that.
    package var transactionsApart: Int?
    /// The value that selects its home. Nil unless `homes` routes it.
    package var homeKey: Datum?

    package var side: Int? { if case .side(let side) = phase { side } else { nil } }

    package init(
      _ phase: Phase, _ name: String, _ turn: ClientTurn, needsClient: Bool, isReadOnly: Bool
    ) {
      self.phase = phase
      self.name = name
      self.turn = turn
      self.needsClient = needsClient
      self.isReadOnly = isReadOnly
    }
  }

  /// No run breaks a rule of this name, so a trial that predicts it gets every schedule.
  package static let anyRule: String = ""

  package let kind: Kind
  /// The rules that mean nothing in it, because a step stands for many calls and adds none of their rows.
  package var unjudged: [String] = []
  /// The rules that its last call breaks only between its own transactions.
  package var brokenMidway: [String] = []
  /// The steps of the sides are in the order of their commits.
  package var steps: [Step]
  /// For an interleaving, the side of each transaction.
  package var turns: [Int] = []
  package var events: [Event] = []
  /// Whether the standbys must get commits only at the events that say so.
  package var hasStandby: Bool = false
  /// Whether an event comes between two transactions of a request.
  package var splitsRequest: Bool = false
  /// What the events have besides an overlap of calls, as a clause that starts with "if".
  package var cause: String?

  package init(_ kind: Kind, _ steps: [Step]) {
    self.kind = kind
    self.steps = steps
  }

  /// The sides, in the order in which they start.
  package var sides: [Int] { steps.compactMap(\.side).distinct }
  package var isConcurrent: Bool { sides.count > 1 }

  /// The transactions of the sides, or else the last one. A read beside a write of its own side
  /// only shows a conflict, and is no part of it.
  package var transactions: [String] {
    let own: [Step] = sides.flatMap { side -> [Step] in
      let all: [Step] = steps.filter { $0.side == side }
      return all.allSatisfy(\.isReadOnly) ? all : all.filter { !$0.isReadOnly }
    }
    return (own.isEmpty ? steps.suffix(1) : own).map(\.name).distinct.sorted()
  }
}

/// What the replays of one trial showed.
package struct TrialResult {
  package var broken: Set<String> = []
  /// Whether every call did in one run what it had done in memory.
  package var ranAsPredicted: Bool = false
  /// What kept the calls from breaking a rule. Nil if the replays could not repeat them.
  package var prevention: String?

  package init() {}
}

/// Runs trials in the simulator, and records the conflicts that they show.
package protocol TrialJudge: AnyObject {
  /// The number of simulated runs so far.
  var runs: Int { get }
  /// The bound on the work of the whole search. A simple call in memory counts 10.
  var mostWork: Int { get }
  /// Whether the search should stop, given its work in memory.
  func isOver(after work: Int) -> Bool
  /// Whether a trial may lose a region for good.
  func mayLose(_ region: Region.ID) -> Bool
  /// - Parameter predicted: The rules that it broke in memory. A trial without any is a probe for
  ///   what only the simulator knows, such as divergence.
  func replay(_ trial: ConflictTrial, predicted: [String]) -> TrialResult
}

/// How far a search got, and what it could not decide.
package struct SearchCoverage: Sendable {
  /// What Swift functions have done that was not known of them. Unless it is empty, the search must start again.
  package var findings: FunctionFindings = [:]

  /// The shape of the concurrent calls.
  package struct Shape: Sendable, Hashable {
    package let sides: Int
    /// The most calls of one side.
    package let calls: Int
    /// The number of values of each key.
    package let values: Int

    package init(sides: Int, calls: Int, values: Int) {
      self.sides = sides
      self.calls = calls
      self.values = values
    }
  }

  /// Why some rules are unknown.
  package struct Gap: Sendable, Hashable {
    package enum Kind: String, Sendable {
      /// A transaction never changed a row.
      case idle
      /// A transaction was not driven to its guard.
      case guardNotReached = "guard-not-reached"
      /// A condition had only one result, and the other one leads to a write.
      case conditionNotReached = "condition-not-reached"
      /// No replay could repeat the calls of a predicted conflict.
      case notReplayed = "not-replayed"
      case other
    }

    package let kind: Kind
    package let transaction: String?
    package var rules: [String]
    /// A sentence without its full stop.
    package let reason: String

    package init(_ kind: Kind, transaction: String? = nil, rules: [String], _ reason: String) {
      self.kind = kind
      self.transaction = transaction
      self.rules = rules
      self.reason = reason
    }
  }

  /// A place in the SQL at which a call can go two ways.
  package struct Condition: Sendable, Hashable {
    /// Such as "schema.sql:12".
    package let place: String
    package let text: String
    /// Whether it is a `WHERE`, whose result is whether it found a row.
    package let isSearch: Bool
    /// Nil if it had both results.
    package let onlyResult: Bool?
    /// Whether some rule is unknown because of it.
    package let isGap: Bool

    package init(place: String, text: String, isSearch: Bool, onlyResult: Bool?, isGap: Bool) {
      (self.place, self.text, self.isSearch) = (place, text, isSearch)
      (self.onlyResult, self.isGap) = (onlyResult, isGap)
    }

    /// Such as "was never true".
    package var fate: String {
      guard let onlyResult else { return "had both results" }
      if isSearch { return onlyResult ? "always found a row" : "never found a row" }
      return onlyResult ? "was never false" : "was never true"
    }
  }

  /// A conflict that the merge in memory predicted, and that the design prevented.
  package struct Prevention: Sendable, Hashable {
    package let transactions: [String]
    package let reason: String

    package init(transactions: [String], reason: String) {
      (self.transactions, self.reason) = (transactions, reason)
    }
  }

  /// The checks of `expect:` that a search can test besides the rules.
  package static let isolationModels: [String] = (Guarantee.isolation + [.noLostUpdates]).map(
    \.rawValue)
  /// Stands for a search of all reachable states.
  package static let anyDepth: Int = .max

  /// For each shape, the number of earlier calls up to which all states were searched. It is -1 if
  /// the initial state was not finished.
  package var depths: [Shape: Int] = [:]
  package var gaps: [Gap] = []
  /// The invariants that the initial data does not meet. They are not searched.
  package var goals: [String] = []
  package var conditions: [Condition] = []
  package var preventions: [Prevention] = []
  /// The times that the search let pass.
  package var waits: [Duration] = []
  /// For each transaction, the parameters that could select its home, the likeliest first.
  package var keys: [String: [String]] = [:]
  package var states: Int = 0
  package var merges: Int = 0

  package init() {}

  /// Adds a gap, or adds its rules to an earlier gap with the same cause.
  package mutating func add(_ gap: Gap) {
    let earlier: Int? = gaps.firstIndex {
      $0.kind == gap.kind && $0.transaction == gap.transaction
        && (gap.kind == .guardNotReached || $0.reason == gap.reason)
    }
    guard let earlier else { return gaps.append(gap) }
    gaps[earlier].rules = (gaps[earlier].rules + gap.rules).distinct
  }
}
