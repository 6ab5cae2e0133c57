// Runs calls in an order that the search chooses step by step. With two calls of `SELECT n; UPDATE n = :n + 1`, one schedule is:
//
//     step        A                 B                 committed n
//     start A     SELECT gives 0                      0
//     start B                       SELECT gives 0    0
//     advance B                     UPDATE            0
//     advance A   UPDATE waits                        0
//     advance B   (gets the lock)   COMMIT            1
//     advance A   COMMIT                              1
//
// A step takes a request to its next point at which another call can matter: the end of a statement that has used shared data, or
// the end of a transaction. A transaction that is serializable, or that has one round trip, is one step.
//
// A schedule ends at a deadlock or a serialization failure. The victim changes nothing, so a schedule without it has the same rows.
//
// With a standby, every transaction is one step, and there are two more: the standby catches up, or it is promoted.

import Histories
import Relational
import ScenarioFile
import Simulation

/// Takes the steps of one group of transactions.
final class Scheduler {
  /// The most times that time passes in one schedule.
  private static let mostWaits: Int = 2
  private static let workOfRoundTrip: Int = 3

  let group: [SearchedTransaction]
  let runner: CallRunner
  /// The clients that make the calls. They are in one region.
  let clients: [Int]
  /// Nil if the clients use one server, which never fails.
  let standbys: LaggingStandbys?
  /// The times that can pass before a call.
  let waits: [Duration]
  /// A bit for each table that the group writes, modulo 64.
  private let writtenTables: UInt64
  /// The position whose open transactions the region's sessions have.
  private var present: SchedulePosition?

  init(
    _ group: [SearchedTransaction], _ runner: CallRunner, clients: [Int], standbys: LaggingStandbys?
  ) {
    precondition(!clients.isEmpty, "a schedule needs a client")
    self.group = group
    self.runner = runner
    self.clients = clients
    self.standbys = standbys
    waits = group.flatMap(\.waits).distinct.sorted()
    writtenTables = group.flatMap(\.writes).reduce(0) { $0 | 1 << ($1 % 64) }
  }

  deinit { runner.region.closeSessions() }

  var start: SchedulePosition {
    let state: SearchState = runner.initialState
    return SchedulePosition(state: state, standby: standbys == nil ? nil : state)
  }

  // MARK: The possible steps

  /// Returns the steps that start no call.
  func continuations(of position: SchedulePosition) -> [ScheduleStep] {
    var steps: [ScheduleStep] = position.requests.filter { !$0.isWaiting }.map {
      .advance($0.number)
    }
    guard let standby = position.standby, standby.hashes != position.state.hashes else {
      return steps
    }
    steps.append(.deliver)
    // Without an open request, a failover only returns to an earlier state.
    if standbys?.failsOver == true, !position.requests.isEmpty { steps.append(.failOver) }
    return steps
  }

  /// Returns the steps that start one call. Only a parameter tells the clients apart.
  func starts(of plan: CallPlan, at position: SchedulePosition) -> [ScheduleStep] {
    let free: [Int] = clients.filter { client in !position.requests.contains { $0.client == client }
    }
    let canWait: Bool = position.callCount > 0 && position.waitCount < Self.mostWaits
    let plans: [CallPlan] = [plan] + (canWait ? waits.map { plan.with(wait: $0) } : [])
    return free.prefix(group.contains(where: \.needsClient) ? clients.count : 1).flatMap { client in
      plans.map { .start($0, client: client, number: position.callCount) }
    }
  }

  // MARK: Taking a step

  /// Returns nil if the step is not possible, or if a transaction fails because of another.
  func take(_ step: ScheduleStep, at position: SchedulePosition) -> SchedulePosition? {
    restoreSessions(of: position)
    let next: SchedulePosition? = perform(step, at: position)
    present = next
    return next
  }

  /// Sends the statements again that have led to a position since its last point without open transactions.
  private func restoreSessions(of position: SchedulePosition) {
    guard present !== position else { return }
    guard position.hasSessions, let (earlier, step) = position.origin else {
      return runner.region.closeSessions()
    }
    restoreSessions(of: earlier)
    _ = perform(step, at: earlier)
  }

  private func perform(_ step: ScheduleStep, at position: SchedulePosition) -> SchedulePosition? {
    let next: SchedulePosition = SchedulePosition(after: position, by: step)
    runner.work += 1
    switch step {
    case .deliver:
      guard position.standby != nil else { return nil }
      next.standby = position.state
      return next
    case .failOver:
      guard let standby = position.standby, !position.hasSessions else { return nil }
      next.state = SearchState(like: position.state, withRowsOf: standby)
      next.standby = nil
      return next
    case .start(let plan, let client, let number):
      guard !position.requests.contains(where: { $0.client == client }) else { return nil }
      let caller: Caller = Caller(side: 0, client: client, sequenceOffset: 0)
      let call: TrialCall = runner.call(plan.with(wait: .zero), by: caller, earlierCalls: number)
      next.begin(OpenRequest(number: number, progress: runner.begin(call)), after: plan.wait)
      return advance(next.requests.count - 1, in: next) ? next : nil
    case .advance(let number):
      guard let place = position.requests.firstIndex(where: { $0.number == number }),
        !position.requests[place].isWaiting
      else { return nil }
      return advance(place, in: next) ? next : nil
    }
  }

  /// Returns false if a transaction fails because of another.
  private func advance(_ place: Int, in position: SchedulePosition) -> Bool {
    let request: OpenRequest = position.requests[place]
    position.move = ScheduleMove(of: request)
    guard let call = request.progress.next else {
      position.removeEndedRequests(runner)
      return true
    }
    let needsSession: Bool =
      position.hasSessions || runner.region.takesLocks(call) || splits(call)
    if needsSession {
      guard sendToNextPoint(place, in: position), resumeWaiters(in: position) else { return false }
    } else {
      runWhole(call, of: place, in: position)
    }
    position.removeEndedRequests(runner)
    return true
  }

  private func splits(_ call: Call) -> Bool { standbys == nil && runner.region.canSplit(call) }

  private func runWhole(_ call: Call, of place: Int, in position: SchedulePosition) {
    var progress: CallProgress = position.requests[place].progress
    if let standby = position.standby, let standbys,
      runner.region.canRunOnStandby(call, ifReadsAreLocal: standbys.servesReads)
    {
      _ = runner.advance(
        &progress, on: SearchState(like: position.state, withRowsOf: standby), isReachable: false)
      position.move?.isStale = standby.hashes != position.state.hashes
    } else {
      position.state = runner.advance(&progress, on: position.state, isReachable: false)
    }
    position.move?.roundTrips = runner.workload.transactions[call.transaction].splits + 2
    position.endTransaction(of: place, with: progress)
  }

  private func sendToNextPoint(_ place: Int, in position: SchedulePosition) -> Bool {
    if position.requests[place].transaction == nil {
      let call: Call = runner.timedCall(of: position.requests[place].progress, on: position.state)
      position.requests[place].transaction = runner.region.begin(
        call, client: position.requests[place].number)
    }
    while true {
      switch send(place, in: position) {
      case .aborted: return false
      case .waiting, .ended: return true
      case .open(_, let searchedTables, let hasHeldMore):
        guard let call = position.requests[place].transaction?.call else { return true }
        let hasUsedSharedData: Bool = hasHeldMore || searchedTables & writtenTables != 0
        if hasUsedSharedData, splits(call) { return true }
      }
    }
  }

  /// A server continues a statement as soon as its lock is free, so that is no step of its own.
  private func resumeWaiters(in position: SchedulePosition) -> Bool {
    while let number = runner.region.nextRunnable() {
      guard
        let place = position.requests.firstIndex(where: { $0.transaction?.call.number == number })
      else { continue }
      if case .aborted = send(place, in: position) { return false }
    }
    return true
  }

  private func send(_ place: Int, in position: SchedulePosition) -> TrialRegion.Reply {
    guard var transaction = position.requests[place].transaction else {
      preconditionFailure("the request has no open transaction")
    }
    runner.load(position.state)
    runner.work += Self.workOfRoundTrip
    let (reply, draws) = runner.region.send(
      &transaction, draws: position.state.draws, stride: runner.sequenceStride)
    position.requests[place].transaction = transaction
    position.move?.roundTrips += 1
    if !draws.isEmpty {
      position.state = SearchState(like: position.state)
      position.state.draws = draws
    }
    switch reply {
    case .aborted: break
    case .waiting: position.requests[place].observe(position.state, in: runner.region)
    case .open(let pause, _, _):
      position.move?.addPause(pause)
      position.requests[place].observe(position.state, in: runner.region)
    case .ended(let outcome):
      var progress: CallProgress = position.requests[place].progress
      position.state = runner.absorb(
        outcome, into: &progress, on: position.state, isReachable: false)
      position.endTransaction(of: place, with: progress)
      runner.load(position.state)
      runner.region.release(transaction.call)
      position.requests[place].holdsLocks = runner.region.holdsLocks(
        client: position.requests[place].number)
    }
    return reply
  }
}
