// Runs calls one after another before anything is known about them. Its random numbers do not depend
// on the scenario's seed.

import Histories
import Relational
import Simulation

/// The serial runs of one group of transactions.
struct Survey {
  /// The calls of a short run, and the most calls of the long one.
  private static let shortRun: Int = 12
  private static let longRun: Int = 300
  /// The calls of the other runs of drawn calls.
  private static let drawnRun: Int = 60
  private static let mostRepeatedCalls: Int = 4
  /// The most values that a short run remembers, and that an example is repeated with.
  private static let memory: Int = 24

  private let group: [SearchedTransaction]
  private let runner: CallRunner
  private let callers: [Caller]
  /// Whether calls sometimes wait. Most runs do not, because a wait can end an offer for good.
  private var letsTimePass: Bool = false
  /// The number of short runs that have begun with each example.
  private var starts: [UInt64: Int] = [:]
  private var random: Random = Random(seed: 0, stream: "survey")

  init(_ group: [SearchedTransaction], _ runner: CallRunner, callers: [Caller]) {
    (self.group, self.runner, self.callers) = (group, runner, callers)
  }

  /// Draws a call as the workload's clients do. A transaction that only a script calls is drawn too.
  mutating func drawnCall() -> (plan: CallPlan, caller: Caller) {
    // A rare transaction gets more than its share, because a survey is shorter than real life.
    let total: Int = group.reduce(0) { $0 + $1.weight }
    var rest: Int = total > 0 && random.below(4) > 0 ? random.below(total) : -1
    let weighted: SearchedTransaction? = group.first { own in
      defer { rest -= own.weight }
      return (0..<own.weight).contains(rest)
    }
    let transaction: SearchedTransaction = weighted ?? random.pick(group)
    return (waiting(transaction.draw(&random), oneIn: 16), random.pick(callers))
  }

  private mutating func waiting(_ plan: CallPlan, oneIn chance: Int) -> CallPlan {
    let waits: [Duration] = group.flatMap(\.waits)
    return waits.isEmpty || !letsTimePass || random.below(chance) > 0
      ? plan : plan.with(wait: random.pick(waits))
  }

  /// Runs the workload's own calls. Returns the states that they reach, beginning with the initial one.
  mutating func runLong(until limit: Int, visit: (SearchState) -> Void) -> [SearchState] {
    var states: [SearchState] = [runner.initialState]
    for call in 0..<Self.longRun where runner.work < limit {
      letsTimePass = call >= Self.longRun / 3
      let (plan, caller) = drawnCall()
      guard let move = runner.run(plan, by: caller, on: states[states.count - 1]).move else {
        continue
      }
      states.append(move.next)
      visit(move.next)
    }
    return states
  }

  /// Makes short runs whose calls meet on the same rows. Drawn calls rarely do, if keys have many
  /// values. A run begins with the initial data, or after an example.
  ///
  /// - Parameters:
  ///   - mixesDrawnCalls: Whether some runs are longer, and have the workload's own calls.
  ///   - visit: Gets each call, with the earlier ones since some state.
  mutating func runShort(
    until limit: () -> Int, mixesDrawnCalls: Bool = false,
    visit: (Attempt, [Move], SearchState) -> Void
  ) {
    while runner.work < limit() {
      let examples: [Attempt] = runner.reach.examples(of: group).filter { $0.move != nil }
      // A new example gets the runs that the others have had.
      let first: Attempt? =
        random.below(3) == 0
        ? nil
        : examples.min { starts[$0.trace.detail, default: 0] < starts[$1.trace.detail, default: 0] }
      if let first { starts[first.trace.detail, default: 0] += 1 }
      let start: SearchState = first?.state ?? runner.initialState
      var moves: [Move] = [first?.move].compactMap(\.self)
      var values: [Datum] = moves.flatMap(values(of:))
      letsTimePass = random.below(3) == 0
      let isDrawn: Bool = mixesDrawnCalls && random.below(4) == 0
      for _ in 0..<(isDrawn ? Self.drawnRun : Self.shortRun) where runner.work < limit() {
        let (plan, caller) =
          isDrawn ? drawnCall() : (call(of: random.pick(group), near: values), random.pick(callers))
        let attempt: Attempt = runner.run(plan, by: caller, on: moves.last?.next ?? start)
        visit(attempt, moves, start)
        guard let move = attempt.move, move.changesRows || move.writes.isEmpty else { continue }
        moves.append(move)
        values = Array((self.values(of: move) + values).prefix(Self.memory))
      }
    }
  }

  /// Repeats each example, together with the calls that have prepared its rows, for other values of one key.
  /// That fills a quota which each order uses only once.
  func repeatExamples(until limit: () -> Int, visit: (Attempt, [Move], SearchState) -> Void) {
    // The examples with a test that has had only one result come first.
    let all: [Attempt] = runner.reach.examples(of: group).filter {
      $0.move?.changesRows == true && $0.state.jump == nil
    }
    let isOpen = { (own: Attempt) in
      own.trace.readings.contains {
        !runner.reach.sites[$0.site].hasBothResults && $0.value.condition.isTest
      }
    }
    for example in all.filter(isOpen) + all.filter({ !isOpen($0) }) where runner.work < limit() {
      let start: SearchState = example.state.shortened(runner, keeping: example.trace.rows) {
        runner.run(example.call, on: $0).trace.detail == example.trace.detail
      }
      let calls: [TrialCall] = start.calls + [example.call]
      let domains: [SearchedParameter] = example.plan.transaction.domains
      for place in example.plan.transaction.choices
      where domains[place].use == .key && calls.count <= Self.mostRepeatedCalls {
        var moves: [Move] = []
        let own: Int = example.plan.positions[place]
        for distance in 0..<min(domains[place].count, Self.memory) where runner.work < limit() {
          let value: Datum = domains[place].values(at: (own + distance) % domains[place].count)[0]
          let plans: [CallPlan] =
            calls.dropLast().map { $0.plan.replacing(domains[place].values(at: own), by: value) }
            + [example.plan.with((own + distance) % domains[place].count, at: place)]
          for (plan, call) in zip(plans, calls) {
            let attempt: Attempt = runner.run(
              plan, by: call.caller, on: moves.last?.next ?? runner.initialState)
            visit(attempt, moves, runner.initialState)
            if let move = attempt.move { moves.append(move) }
          }
        }
      }
    }
  }

  /// The values that a call was given, and those of the first rows that it wrote.
  private func values(of move: Move) -> [Datum] {
    let plan: CallPlan = move.call.plan
    let given: [Datum] = plan.transaction.choices.flatMap {
      plan.transaction.domains[$0].values(at: plan.positions[$0])
    }
    return (given + move.writes.prefix(2).flatMap(\.after.image.values)).distinct
  }

  private mutating func call(of transaction: SearchedTransaction, near values: [Datum]) -> CallPlan
  {
    var plan: CallPlan = transaction.draw(&random)
    for place in transaction.choices {
      let domain: SearchedParameter = transaction.domains[place]
      let known: [Int] = values.compactMap(domain.position)
      switch random.below(8) {
      case 0..<4 where !known.isEmpty: plan.positions[place] = random.pick(known)
      case 0..<5: plan.positions[place] = random.below(3) / 2
      case 5: plan.positions[place] = domain.count - 1
      default: break
      }
    }
    return waiting(plan, oneIn: 4)
  }
}
