// Tries every schedule within a scope, depth first. A position that was reached before with no more calls is not expanded again.
// A search can pause, so that several take turns within one amount of work.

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

  /// The schedules of some calls from one state.
  struct Origin {
    let state: SearchState
    let bounds: Bounds
    let menu: any CallMenu
  }

  enum Progress {
    case paused
    case finished
    /// It has no bound on its calls, and they keep reaching new states.
    case abandoned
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

  /// The least work of a turn. Each change of the search has to send the open transactions again.
  private static let shortestTurn: Int = 200

  private(set) var progress: Progress = .paused
  private(set) var begunOrigins: Int = 0
  private let origins: [Origin]
  private let monitor: RuleMonitor
  private var random: Random?
  private var stack: [Frame] = []
  /// The fewest calls with which each position was reached from the present origin.
  private var seen: [UInt64: Int] = [:]
  private var scheduler: Scheduler { monitor.scheduler }
  private var runner: CallRunner { scheduler.runner }

  /// - Parameter seed: Orders the steps at random. Searches that do not finish would otherwise all try the same first calls.
  init(_ origins: [Origin], _ monitor: RuleMonitor, shuffledBy seed: UInt64? = nil) {
    (self.origins, self.monitor) = (origins, monitor)
    random = seed.map { Random(seed: $0, stream: "order of steps") }
  }

  var isPromised: Bool { scheduler.layout.isPromised }

  /// Gives some searches equal parts of the work up to a limit. One that ends passes on the work that it does not need.
  static func takeTurns(_ searches: [ScheduleSearch], until limit: Int) {
    var open: [ScheduleSearch] = searches
    while let first = open.first, first.mayGoOn(until: limit) || first.monitor.isDone {
      for (index, search) in open.enumerated() {
        let turn: Int = max(shortestTurn, (limit - first.runner.work) / (open.count - index))
        search.run(until: first.runner.work + min(turn, limit - first.runner.work))
      }
      open.removeAll { $0.progress != .paused }
    }
  }

  private func mayGoOn(until limit: Int) -> Bool {
    runner.work < min(limit, monitor.findings.workLimit) && !monitor.findings.isOver
  }

  /// Goes on until the runner's work reaches a limit.
  func run(until limit: Int) {
    while progress == .paused {
      if monitor.isDone || stack.isEmpty && begunOrigins == origins.count {
        (progress, stack, seen) = (.finished, [], [:])
      } else if !mayGoOn(until: limit) {
        return
      } else if stack.isEmpty {
        begunOrigins += 1
        let base: SearchState = origins[begunOrigins - 1].state
        (stack, seen) = ([frame(at: SchedulePosition(at: base, in: scheduler.layout))], [:])
      } else {
        takeNextStep()
      }
    }
  }

  private var bounds: Bounds { origins[begunOrigins - 1].bounds }

  private func takeNextStep() {
    let (top, bounds): (Int, Bounds) = (stack.count - 1, bounds)
    let isUnbounded: Bool = bounds.calls == SearchCoverage.Scope.unbounded
    var reached: SchedulePosition? = stack[top].first.take()
    if reached == nil {
      guard let step = stack[top].steps.popFirst() else {
        stack.removeLast()
        return
      }
      reached = scheduler.take(step, at: stack[top].position)
    }
    guard let next = reached else { return }
    var asleep: SleepSet = stack[top].asleep.after(stepTo: next, runner)
    stack[top].asleep.add(stepTo: next)
    monitor.checkRules(at: next)
    guard !next.isDeadEnd else { return }
    let loss: ScheduleStep? =
      next.callCount < bounds.calls ? scheduler.lossOfAnswer(at: next) : nil
    if let loss { stack.append(Frame(position: next, steps: [loss])) }
    let isEnd: Bool =
      next.callCount == bounds.calls && next.requests.isEmpty && !scheduler.layout.hasStandby
    guard !isEnd, let open = monitor.openRules(at: next) else { return }
    // Rows that come and go advance their sequences for ever, so a search without a bound ignores that.
    let draws: UInt64 = isUnbounded ? 0 : UInt64(bitPattern: next.state.draws.total).scrambled
    let hash: UInt64 =
      next.hash(runner, areSitesAlike: scheduler.layout.areClientsAlike) &+ open &+ draws
    let calls: Int = isUnbounded ? 0 : next.callCount
    if let known = seen[hash], known <= calls { return }
    guard !isUnbounded || next.callCount < Self.mostCallsOfUnbounded else {
      return progress = .abandoned
    }
    seen[hash] = calls
    var frame: Frame = frame(at: next)
    // Two calls that compete for the last open place cannot be swapped.
    if next.requests.count >= bounds.overlap { asleep.wakeStarts() }
    frame.asleep = asleep
    frame.steps.removeAll(where: asleep.contains)
    if let step = frame.first?.origin?.step, asleep.contains(step) { frame.first = nil }
    stack.append(frame)
  }

  private func frame(at position: SchedulePosition) -> Frame {
    let (bounds, menu): (Bounds, any CallMenu) = (bounds, origins[begunOrigins - 1].menu)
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
    starts = random?.shuffled(starts) ?? starts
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
    // A call that shares no written table with the open requests can as well run before or after them. Only a rule can tell, if it
    // sees both between their transactions.
    let meetsRequest: Bool = position.requests.contains {
      own.writtenTables & $0.searched.usedTables != 0
        || $0.searched.writtenTables & own.usedTables != 0
        || own.hasSeveralTransactions && !$0.progress.writes.isEmpty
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
    let content: UInt64 = state.rowContent(of: request.searched.uses)
    guard request.firstContent ?? content == content, !request.hasNews else { return nil }
    return Footprint(of: request, on: state, runner)
  }
}
