// Describes a schedule for the simulator, which replays it as a script with a time for each step.

import Histories
import Relational
import ScenarioFile
import Simulation

struct ScheduleTrial {
  private(set) var trial: ConflictTrial

  /// - Parameter end: The position at which a rule is broken. Its open requests go on after that.
  init(_ end: SchedulePosition, _ scheduler: Scheduler) {
    let path: [SchedulePosition] = end.path
    let numbers: [Int] = end.steps.compactMap(\.number).distinct
    // A call is a side if it overlaps another, or meets the standby's lag.
    var sides: Set<Int> = []
    var splitsRequest: Bool = false
    var cause: String?
    var events: [ConflictTrial.Event] = []
    for position in path {
      guard let (earlier, step) = position.origin else { continue }
      let paused: [OpenRequest] = earlier.requests.filter { $0.number != step.number }
      if case .deliver = step {
        events.append(.deliver)
        continue
      }
      let isStale: Bool = position.move?.isStale == true
      if !paused.isEmpty || isStale {
        sides.formUnion(paused.map(\.number) + [step.number].compactMap(\.self))
      }
      let isStaleRequest: Bool =
        isStale && position.move?.call.plan.transaction.hasSeveralTransactions == true
      splitsRequest = splitsRequest || isStaleRequest || paused.contains { $0.progress.count > 0 }
      cause = Self.cause(in: position, of: step, paused: paused.first) ?? cause
      if let move = position.move, let side = step.number.flatMap(numbers.firstIndex) {
        events.append(Self.event(of: move, side))
      } else if let primary = scheduler.standbys?.primary {
        events.append(.lose(primary))
      }
    }
    for request in end.requests {
      guard let side = numbers.firstIndex(of: request.number) else { continue }
      events.append(Self.event(of: ScheduleMove(of: request), side))
    }
    var steps: TrialSteps = TrialSteps(to: scheduler.runner.initialState, scheduler.runner)
    for position in path {
      guard case .start(_, _, let number)? = position.origin?.step, let call = position.move?.call
      else { continue }
      steps.add(
        call, sides.contains(number) ? .side(number) : .before, waited: position.state.waited)
    }
    trial = ConflictTrial(.schedule, steps.all)
    trial.events = events
    trial.hasStandby = scheduler.standbys != nil
    trial.splitsRequest = splitsRequest
    trial.cause = cause
  }

  private static func event(of move: ScheduleMove, _ step: Int) -> ConflictTrial.Event {
    .send(
      ConflictTrial.Sending(
        step: step, earlierTransactions: move.earlierTransactions,
        earlierRoundTrips: move.earlierRoundTrips,
        roundTrips: move.roundTrips, pause: move.pause))
  }

  /// Returns the cause of the violation, if a step has more than an overlap of calls.
  private static func cause(
    in position: SchedulePosition, of step: ScheduleStep, paused: OpenRequest?
  ) -> String? {
    if let move = position.move, move.isStale {
      return
        "if \(move.call.plan.transaction.name) reads from a standby that lacks an earlier commit"
    }
    guard let name = paused?.progress.call.plan.transaction.name else { return nil }
    switch step {
    case .failOver: return "if a failover loses a commit before \(name) has ended"
    case .start(let plan, _, _) where plan.wait > .zero:
      let other: String = plan.transaction.name == name ? "another call" : plan.transaction.name
      return "if \(name) stalls for \(plan.wait), and \(other) runs meanwhile"
    case .start, .advance, .deliver: return nil
    }
  }
}
