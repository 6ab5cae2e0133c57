// A call of the search for conflicts, from its plan to what the engine reported about it.

import Histories
import Relational
import SQLExecution
import Simulation

/// The choices that make a call, apart from its client and the state on which it runs.
struct CallPlan {
  let transaction: SearchedTransaction
  /// The position of each argument among its parameter's values.
  var positions: [Int]
  /// The time that passes before it.
  var wait: Duration = .zero
  /// Selects its random numbers and its new keys.
  var luck: Int = 0

  func with(_ position: Int, at place: Int) -> CallPlan {
    var plan: CallPlan = self
    plan.positions[place] = position
    return plan
  }

  func with(wait: Duration? = nil, luck: Int? = nil) -> CallPlan {
    CallPlan(
      transaction: transaction, positions: positions, wait: wait ?? self.wait,
      luck: luck ?? self.luck)
  }

  /// The same call with another value for each key that has some values.
  func replacing(_ original: [Datum], by value: Datum) -> CallPlan {
    transaction.choices.reduce(self) { plan, place in
      let domain: SearchedParameter = transaction.domains[place]
      guard domain.sharesValues, domain.values(at: positions[place]) == original else {
        return plan
      }
      return domain.position(of: value).map { plan.with($0, at: place) } ?? plan
    }
  }

  /// The same call with the next value of one parameter, or else the previous one.
  func nudged(at place: Int) -> CallPlan {
    let isLast: Bool = positions[place] == transaction.domains[place].count - 1
    return with(positions[place] + (isLast ? -1 : 1), at: place)
  }
}

/// Who makes a call.
struct Caller: Hashable {
  /// Calls of different sides get different new keys.
  let side: Int
  let client: Int
  /// The offset of its values in each sequence.
  let sequenceOffset: Int
}

/// A call with its arguments.
final class TrialCall {
  let plan: CallPlan
  let call: Call
  let caller: Caller
  /// The argument that selects its home. Nil unless `homes` routes it.
  let homeKey: Datum?

  init(plan: CallPlan, call: Call, caller: Caller, homeKey: Datum?) {
    (self.plan, self.call, self.caller, self.homeKey) = (plan, call, caller, homeKey)
  }

  var transaction: Int { call.transaction }
  var withoutWait: TrialCall { plan.wait == .zero ? self : with(wait: .zero) }

  func with(wait: Duration) -> TrialCall {
    TrialCall(plan: plan.with(wait: wait), call: call, caller: caller, homeKey: homeKey)
  }
}

/// What the transactions of a call have used, besides the keys of rows.
struct CallAccesses {
  var searches: [RowSearch] = []
  /// The sequences from which they have drawn, also before a rollback.
  var sequences: [String] = []
  /// A row is here once for each transaction that has written it.
  var writes: [Move.Write] = []
}

/// A call between the transactions of its request, with what they have done.
struct CallProgress {
  let call: TrialCall
  /// The transaction that comes next. Nil after the last.
  var next: Call?
  var readings: [CallTrace.Reading] = []
  var statements: [Int] = []
  var reads: [Key] = []
  var accesses: CallAccesses = CallAccesses()
  var writes: [Move.Write] = []
  /// The writes of its last transaction, and the other rows that certification checks for it.
  var lastWrites: [Move.Write] = []
  var lastValidatedRows: [Key] = []
  var pauses: [Duration] = []
  var results: [Datum] = []
  var ending: Attempt.Ending = .committed
  /// The number of transactions that have run.
  var count: Int = 0

  var trace: CallTrace {
    CallTrace(
      readings, statements: statements, rows: reads + writes.map(\.key), pauses: pauses,
      endsEarly: pauses.count == count,
      ending: call.transaction * Attempt.Ending.allCases.count + ending.rawValue)
  }
}

/// What the engine reported about one call.
final class CallTrace {
  typealias Reading = (site: Int, value: CallLog.Reading)

  let readings: [Reading]
  /// The rows that it read or wrote.
  let rows: [Key]
  /// For a request, the pause before each of its transactions, and that after the last. Otherwise it is empty.
  let pauses: [Duration]
  let statementCount: Int
  /// Whether a failure has ended it, so that no pause follows its last transaction.
  let endsEarly: Bool
  /// Hashes of the statements that ran, of those with the results of the conditions, and of those
  /// with the results of the single tests too.
  let path: UInt64
  let behavior: UInt64
  let detail: UInt64

  /// - Parameter ending: Tells the transactions and their outcomes apart.
  init(
    _ readings: [Reading], statements: [Int], rows: [Key], pauses: [Duration], endsEarly: Bool,
    ending: Int
  ) {
    func hash(_ number: Int, stream: UInt64) -> UInt64 {
      (UInt64(truncatingIfNeeded: number) &* 4 &+ stream).scrambled
    }
    (self.readings, self.rows, self.pauses) = (readings, rows, pauses)
    (self.endsEarly, statementCount) = (endsEarly, statements.count)
    path = Set(statements).reduce(hash(ending, stream: 0)) { $0 &+ hash($1, stream: 1) }
    var (conditions, tests): (UInt64, UInt64) = (0, 0)
    for (site, value) in readings {
      let own: UInt64 = hash(4 * site + value.results, stream: 2)
      if value.condition.isTest { tests &+= own } else { conditions &+= own }
    }
    (behavior, detail) = (path &+ conditions, path &+ conditions &+ tests)
  }

  var transactionCount: Int { max(1, pauses.count - (endsEarly ? 0 : 1)) }

  func reading(at site: Int) -> CallLog.Reading? { readings.first { $0.site == site }?.value }

  /// Whether its tests had the same operands as those of another call.
  func hasOperands(of other: CallTrace) -> Bool {
    readings.elementsEqual(other.readings) {
      ($0.site, $0.value.difference, $0.value.otherOperands)
        == ($1.site, $1.value.difference, $1.value.otherOperands)
    }
  }
}

extension CallLog.Reading {
  /// 1 if it was only false, 2 if it was only true, and 3 if it was both.
  var results: Int { (ifFalse == nil ? 0 : 1) + (ifTrue == nil ? 0 : 2) }
}

/// A call that has run on a state.
struct Attempt {
  enum Ending: Int, CaseIterable {
    case committed
    /// The application refused it.
    case refused
    /// It failed otherwise, as with a duplicate key or an overflow.
    case failed
  }

  let call: TrialCall
  let state: SearchState
  let trace: CallTrace
  let accesses: CallAccesses
  let ending: Ending
  /// Nil unless it committed with an effect. A request can do that and then fail.
  let move: Move?

  var plan: CallPlan { call.plan }
  var writes: [Move.Write] { move?.writes ?? [] }
  /// The earlier rows that it has written.
  var changedRows: [Key] { writes.filter(\.before.exists).map(\.key) }
}

/// A call that committed, with its effect.
struct Move {
  struct Write {
    let key: Key
    let before: RowImage
    let after: RowVersion
    /// A hash of both versions.
    let hash: UInt64
  }

  let call: TrialCall
  let trace: CallTrace
  let writes: [Write]
  let next: SearchState

  var changesRows: Bool { writes.contains { $0.before.values != $0.after.image.values } }
}
