// Follows random schedules, which have more calls and values than any scope. They can find a conflict, and add nothing to the promise.

import Histories
import Relational
import Simulation

/// The random schedules of one layout. Their draws do not depend on the scenario's seed.
struct RandomWalks {
  private static let mostCalls: Int = 20
  private static let mostValues: Int = 5
  private static let mostOverlap: Int = 4
  /// The probability, in percent, that a walk stays with the request that it has just advanced, so that the others stall.
  private static let stickiness: Int = 60
  /// The number of consecutive walks without a new state at which the search ends.
  private static let mostIdleWalks: Int = 50
  /// The number of impossible steps at which a walk ends.
  private static let mostRefusals: Int = 8

  private let scheduler: Scheduler
  private let monitor: RuleMonitor
  private var random: Random = Random(seed: 0, stream: "schedules")
  private var states: Set<UInt64> = []

  init(_ monitor: RuleMonitor) { (scheduler, self.monitor) = (monitor.scheduler, monitor) }

  mutating func run(until limit: Int) {
    var idleWalks: Int = 0
    while !isOver(limit), idleWalks < Self.mostIdleWalks {
      let known: Int = states.count
      walk(until: limit)
      idleWalks = states.count == known ? idleWalks + 1 : 0
    }
  }

  private func isOver(_ limit: Int) -> Bool {
    scheduler.runner.work >= limit || monitor.findings.isOver
      || !monitor.findings.hasRuleWithoutConflict
  }

  private mutating func walk(until limit: Int) {
    let values: Int = 1 + random.below(Self.mostValues)
    let calls: Int = 2 + random.below(Self.mostCalls - 1)
    // One transaction can undo the states that another needs, so a walk leaves some out.
    let kept: SearchedTransaction = random.pick(scheduler.group)
    let transactions: [SearchedTransaction] = scheduler.group.filter {
      $0 === kept || random.below(3) > 0
    }
    var position: SchedulePosition = SchedulePosition(
      at: scheduler.runner.initialState, in: scheduler.layout)
    var refusals: Int = 0
    while !isOver(limit), refusals < Self.mostRefusals {
      var steps: [ScheduleStep] = scheduler.continuations(of: position)
      if position.callCount < calls {
        steps += [
          start(of: random.pick(transactions), values: values, at: position),
          scheduler.lossOfAnswer(at: position),
        ]
        .compactMap(\.self)
      }
      guard !steps.isEmpty else { return }
      if !position.sites.isEmpty, random.below(4) < position.log?.commits.count ?? 0 {
        steps.append(ScheduleStep(action: .deliver))
      }
      let running: ScheduleStep? = steps.first {
        $0.number != nil && $0.number == position.move?.number
      }
      let stays: Bool = random.below(100) < Self.stickiness
      guard let next = scheduler.take((stays ? running : nil) ?? random.pick(steps), at: position),
        !next.isDeadEnd
      else {
        refusals += 1
        continue
      }
      monitor.checkRules(at: next)
      guard monitor.openRules(at: next) != nil else { return }
      states.insert(next.state.fingerprint)
      position = next
    }
  }

  /// Draws a call whose keys have only their first values.
  private mutating func start(
    of transaction: SearchedTransaction, values: Int, at position: SchedulePosition
  ) -> ScheduleStep? {
    let callers: [(site: Int, client: Int)] = scheduler.callers(
      at: position, overlap: Self.mostOverlap)
    guard !callers.isEmpty, position.requests.count < Self.mostOverlap else { return nil }
    var plan: CallPlan = transaction.draw(&random)
    for place in transaction.choices where transaction.domains[place].use != .amount {
      plan.positions[place] = random.below(min(values, transaction.domains[place].count))
    }
    if transaction.usesChance { plan.luck = random.below(values) }
    let waits: [Duration] =
      position.waitCount < Scheduler.mostWaits ? scheduler.group.flatMap(\.waits) : []
    if !waits.isEmpty, random.below(3) == 0 { plan.wait = random.pick(waits) }
    let (site, client): (Int, Int) = random.pick(callers)
    let view: View = random.pick(scheduler.views(for: transaction, at: site, in: position))
    let call: TrialCall = scheduler.runner.call(
      plan, by: scheduler.layout.caller(client, at: site), after: position.state)
    return ScheduleStep(
      action: .start(call, site: site), number: position.callCount,
      received: scheduler.received(view, at: site, in: position))
  }
}
