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
  /// The most values that a short run remembers.
  private static let memory: Int = 24

  private let group: [SearchedTransaction]
  private let runner: CallRunner
  private let callers: [Caller]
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
    return waits.isEmpty || random.below(chance) > 0 ? plan : plan.with(wait: random.pick(waits))
  }

  /// Runs the workload's own calls. Returns the states that they reach, beginning with the initial one.
  mutating func runLong(until limit: Int, visit: (SearchState) -> Void) -> [SearchState] {
    var states: [SearchState] = [runner.initialState]
    for _ in 0..<Self.longRun where runner.work < limit {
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
  mutating func runShort(until limit: Int, visit: (SearchState) -> Void) {
    while runner.work < limit {
      let moves: [Move] = runner.reach.examples(of: group).compactMap(\.move)
      let first: Move? = moves.isEmpty || random.below(2) == 0 ? nil : random.pick(moves)
      var state: SearchState = first?.next ?? runner.initialState
      var values: [Datum] = first.map(values(of:)) ?? []
      for _ in 0..<Self.shortRun where runner.work < limit {
        let plan: CallPlan = call(of: random.pick(group), near: values)
        guard let move = runner.run(plan, by: random.pick(callers), on: state).move else {
          continue
        }
        (state, values) = (move.next, Array((self.values(of: move) + values).prefix(Self.memory)))
        visit(state)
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
