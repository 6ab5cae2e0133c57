// Tries every schedule within a scope, depth first. A position that was reached before with no more calls is not expanded again.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The exhaustive search of one layout.
final class ScheduleSearch {
  /// The bounds of one search.
  struct Bounds {
    var calls: Int
    var overlap: Int
    /// Whether it leaves out the schedules whose calls run one after another.
    var skipsSerialRuns: Bool = false
    /// Unless it is empty, each schedule has a call of one of these transactions.
    var subjects: Set<Int> = []
  }

  /// A position, and its successors that are still to be tried.
  private struct Frame {
    let position: SchedulePosition
    var steps: ArraySlice<ScheduleStep>
    /// The result of a step that was taken ahead, and that comes first.
    var first: SchedulePosition?
    var asleep: SleepSet = .empty
  }

  /// A search without a bound on its calls gives up at a schedule of this many.
  private static let mostCallsOfUnbounded: Int = 24

  let scheduler: Scheduler
  let monitor: RuleMonitor
  private var runner: CallRunner { scheduler.runner }

  init(_ scheduler: Scheduler, _ findings: Findings) {
    self.scheduler = scheduler
    monitor = RuleMonitor(scheduler, findings)
  }

  /// Returns whether it has finished before the runner's work reached a limit.
  func explore(
    from base: SearchState, within bounds: Bounds, _ menu: some CallMenu, until limit: Int
  ) -> Bool {
    let isUnbounded: Bool = bounds.calls == SearchCoverage.Scope.unbounded
    /// The fewest calls with which each position was reached.
    var seen: [UInt64: Int] = [:]
    var stack: [Frame] = [frame(at: SchedulePosition(at: base, in: scheduler.layout), bounds, menu)]
    while let top = stack.indices.last {
      guard !monitor.isDone else { return true }
      guard runner.work < min(limit, monitor.findings.workLimit), !monitor.findings.isOver else {
        return false
      }
      var reached: SchedulePosition? = stack[top].first.take()
      if reached == nil {
        guard let step = stack[top].steps.popFirst() else {
          stack.removeLast()
          continue
        }
        reached = scheduler.take(step, at: stack[top].position)
      }
      guard let next = reached else { continue }
      var asleep: SleepSet = stack[top].asleep.after(stepTo: next, runner)
      stack[top].asleep.add(stepTo: next)
      monitor.checkRules(at: next)
      guard !next.isDeadEnd else { continue }
      let loss: ScheduleStep? =
        next.callCount < bounds.calls ? scheduler.lossOfAnswer(at: next) : nil
      if let loss { stack.append(Frame(position: next, steps: [loss])) }
      let isEnd: Bool =
        next.callCount == bounds.calls && next.requests.isEmpty && !scheduler.layout.hasStandby
      guard !isEnd, let open = monitor.openRules(at: next) else { continue }
      let hash: UInt64 = next.hash(runner, areSitesAlike: scheduler.layout.areClientsAlike) &+ open
      let calls: Int = isUnbounded ? 0 : next.callCount
      if let known = seen[hash], known <= calls { continue }
      guard !isUnbounded || next.callCount < Self.mostCallsOfUnbounded else { return false }
      seen[hash] = calls
      var frame: Frame = frame(at: next, bounds, menu)
      // Two calls that compete for the last open place cannot be swapped.
      if next.requests.count >= bounds.overlap { asleep.wakeStarts() }
      frame.asleep = asleep
      frame.steps.removeAll(where: asleep.contains)
      if let step = frame.first?.origin?.step, asleep.contains(step) { frame.first = nil }
      stack.append(frame)
    }
    return true
  }

  private func frame(at position: SchedulePosition, _ bounds: Bounds, _ menu: some CallMenu)
    -> Frame
  {
    let callsLeft: Int = bounds.calls - position.callCount
    var steps: [ScheduleStep] = scheduler.continuations(of: position)
    var starts: [Scheduler.Start] = []
    let overlap: Int = scheduler.layout.separation == .failover ? 1 : bounds.overlap
    if callsLeft > 0, position.requests.count < overlap {
      starts = scheduler.starts(
        from: menu, at: position, overlap: bounds.overlap, isLast: callsLeft == 1,
        needsRivalry: bounds.skipsSerialRuns && position.rivalry.isEmpty)
    }
    if callsLeft == 1 { starts.removeAll { !isWanted($0.step, asLastCallAt: position, bounds) } }
    if callsLeft == 0, position.requests.count == 1 {
      for index in steps.indices { steps[index].isWhole = true }
    }
    let all: [ScheduleStep] = steps + starts.map(\.step)
    // The reduction needs to know all that can happen before the next statement, so only one other call may be left.
    guard callsLeft <= 1, position.requests.count + callsLeft == 2, !scheduler.layout.hasStandby,
      let running = position.requests.filter({ $0.transaction != nil && !$0.isWaiting })
        .max(by: { $1.number == position.move?.number && $0.number != $1.number }),
      case let own = steps.filter({ $0.number == running.number }), own.count == 1,
      let next = scheduler.take(own[0], at: position), let move = next.move,
      !next.requests.contains(where: \.isWaiting)
    else { return Frame(position: position, steps: all[...]) }
    let others: [Scheduler.Start] =
      steps.filter { $0.number != running.number }.map { ($0, nil) } + starts
    let dependent: [Scheduler.Start] = others.filter {
      ($0.footprint ?? footprint(of: $0.step, at: position))?.depends(on: move, runner) != false
    }
    runner.work += others.count / 8
    return Frame(position: position, steps: dependent.map(\.step)[...], first: next)
  }

  private func isWanted(
    _ step: ScheduleStep, asLastCallAt position: SchedulePosition, _ bounds: Bounds
  ) -> Bool {
    guard let call = step.call else { return true }
    let own: SearchedTransaction = call.plan.transaction
    // A call that shares no written table with the open requests can as well run before or after them.
    let meetsRequest: Bool = position.requests.contains {
      own.writtenTables & $0.searched.usedTables != 0
        || $0.searched.writtenTables & own.usedTables != 0
    }
    guard
      position.requests.isEmpty || meetsRequest || call.plan.wait > .zero
        || scheduler.layout.hasStandby
    else { return false }
    return bounds.subjects.isEmpty || bounds.subjects.contains(own.index)
      || position.steps.contains {
        $0.call.map { bounds.subjects.contains($0.transaction) } == true
      }
  }

  /// Returns what the rest of an open request uses, or nil if that is not known.
  private func footprint(of step: ScheduleStep, at position: SchedulePosition) -> Footprint? {
    guard step.received.isEmpty, step.stall == .zero,
      let place = position.place(ofRequest: step.number)
    else {
      return nil
    }
    let request: OpenRequest = position.requests[place]
    let state: SearchState = scheduler.state(of: request.site, in: position)
    let content: UInt64 = state.content(of: request.searched.uses)
    guard request.firstContent ?? content == content, !request.hasNews else { return nil }
    return Footprint(of: request.progress, on: state, runner)
  }
}
