// Takes one step of a schedule. A whole transaction runs on the rows that its site has, and its commit goes into the log.
// Scheduler+Statements.swift has the transactions that run statement by statement, and Scheduler+Commits.swift has the log.

import Histories
import Relational
import ScenarioFile
import Simulation

/// Takes the steps of one group of transactions in one layout.
final class Scheduler {
  let group: [SearchedTransaction]
  let layout: Layout
  let runner: CallRunner
  let checker: RuleChecker
  /// A bit for each table that the group writes, modulo 64.
  let writtenTables: UInt64
  /// Whether a partition can move a key from its home.
  private let mayPartition: Bool
  /// The constraints that a site checks for the commits of others.
  let enforcedRules: [SearchedRule]
  private(set) var stepCount: Int = 0
  /// The number of commits that were made without seeing an earlier commit.
  var mergeCount: Int = 0

  init(
    _ group: [SearchedTransaction], _ layout: Layout, _ runner: CallRunner, _ checker: RuleChecker,
    mayPartition: Bool
  ) {
    precondition(layout.clients.allSatisfy { !$0.isEmpty }, "each site needs a client")
    (self.group, self.layout, self.runner, self.checker) = (group, layout, runner, checker)
    self.mayPartition = mayPartition
    writtenTables = group.reduce(0) { $0 | $1.writtenTables }
    enforcedRules = (layout.merger?.enforcedConstraints ?? []).flatMap {
      SearchedRule.all(of: $0, in: runner.tables)
    }.filter { group.contains(where: $0.depends) }
  }

  /// A worker's function brings the expiry times of its whole framework, such as the two weeks of a session. No request lasts so long.
  private var longestStall: Duration { runner.workload.usesDrivers ? .seconds(3_600) : .longest }

  /// Returns nil if the step is not possible there.
  func take(_ step: ScheduleStep, at position: SchedulePosition) -> SchedulePosition? {
    guard !position.isDeadEnd else { return nil }
    let next: SchedulePosition = SchedulePosition(after: position, by: step)
    stepCount += 1
    runner.work += 1
    let isPossible: Bool =
      switch step.action {
      case .start(let call, let site): start(call, at: site, by: step, in: next)
      case .advance:
        next.place(ofRequest: step.number).map { advance($0, by: step, in: next) } == true
      case .deliver: next.log?.commits.isEmpty == false && deliver(in: next)
      case .failOver: failOver(in: next)
      case .loseAnswer(let lost): loseAnswer(of: lost, by: step, in: next)
      }
    return isPossible ? next : nil
  }

  private func start(
    _ call: TrialCall, at site: Int, by step: ScheduleStep, in position: SchedulePosition
  ) -> Bool {
    let isBusy: Bool = position.requests.contains { $0.client == call.caller.client }
    guard let number = step.number, !isBusy, claimHome(of: call, at: site, in: position) else {
      return false
    }
    if layout.separation == .failover, site != position.primarySite { return false }
    if call.plan.wait > .zero {
      // A client repeats a request soon after its timeout.
      guard position.requests.allSatisfy(\.hasSent) else { return false }
      guard position.requests.isEmpty || call.plan.wait <= longestStall else { return false }
      wait(call.plan.wait, in: position)
    }
    position.requests.append(
      OpenRequest(number: number, site: site, progress: runner.begin(call.withoutWait)))
    position.callCount += 1
    let length: Int = position.state.length
    guard advance(position.requests.count - 1, by: step, in: position) else { return false }
    position.state = SearchState(like: position.state)
    position.state.length = length + 1
    return true
  }

  private func wait(_ time: Duration, in position: SchedulePosition) {
    position.state = SearchState(like: position.state)
    position.state.wait(until: position.state.waited + time)
    position.waitCount += 1
  }

  /// Returns false if the call's key has another home than the site.
  private func claimHome(of call: TrialCall, at site: Int, in position: SchedulePosition) -> Bool {
    guard let merger = layout.merger else { return true }
    position.sites[site].isUsed = true
    guard let key = merger.homeKey(of: call), !position.sites[site].homeKeys.contains(key) else {
      return true
    }
    for (index, other) in position.sites.enumerated() {
      let isSameSite: Bool = index == site
      for known in other.homeKeys {
        guard let sharesHome = merger.shareHome(key, known) else { continue }
        if isSameSite, !sharesHome { return false }
        guard !isSameSite, sharesHome else { continue }
        // Only a failover of homes can bring a key to a second site.
        guard merger.homes?.failover != nil else { return false }
        if !mayPartition { position.isUndeclared = true }
      }
    }
    position.sites[site].homeKeys.append(key)
    return true
  }

  private func advance(_ place: Int, by step: ScheduleStep, in position: SchedulePosition) -> Bool {
    guard !position.requests[place].isWaiting, receive(step.received, for: place, in: position)
    else { return false }
    let request: OpenRequest = position.requests[place]
    if step.stall > .zero {
      guard mayStall(request, at: position), step.stall <= longestStall else { return false }
      wait(step.stall, in: position)
    }
    // A coordinated call takes no locks of a site. Its commit arrives there as that of another site does.
    let isCoordinated: Bool = layout.merger?.isCoordinated(request.searched.index) == true
    guard !isCoordinated || position.siteWithSessions != request.site else { return false }
    position.move = ScheduleMove(of: request)
    position.requests[place].hasNews = false
    if let call = request.progress.next {
      let route: TransactionRoute? = runner.region.route(of: call)
      position.move?.route = route
      let isOnStandby: Bool =
        layout.standby?.answers(route) == true && runner.region.canRunOnStandby(call)
      let server: Layout.Standby.Servers = layout.standby?.waitingServer(of: route) ?? []
      if isOnStandby, !position.waitingServers.isDisjoint(with: server) { return false }
      noteRivalry(of: request, isOnStandby: isOnStandby, in: position)
      let runsByStatement: Bool =
        !isOnStandby && needsSession(call, at: request.site, isWhole: step.isWhole, in: position)
      let hasRun: Bool =
        runsByStatement
        ? sendStatements(of: place, in: position)
        : runWhole(place, isOnStandby: isOnStandby, in: position)
      guard hasRun, !readsNeedlesslyEarly(in: position) else { return false }
      if !position.commits.isEmpty { position.waitingServers.formUnion(server) }
    }
    removeEndedRequests(in: position)
    return true
  }

  func needsSession(_ call: Call, at site: Int, isWhole: Bool, in position: SchedulePosition)
    -> Bool
  {
    if let own = position.siteWithSessions { return own == site }
    guard layout.merger?.isCoordinated(call.transaction) != true else { return false }
    return runner.region.takesAdvisoryLocks(call) || !isWhole && splits(call)
  }

  func splits(_ call: Call) -> Bool { layout.splitsTransactions && runner.canSplit(call) }

  private func runWhole(_ place: Int, isOnStandby: Bool, in position: SchedulePosition) -> Bool {
    let request: OpenRequest = position.requests[place]
    var progress: CallProgress = request.progress
    let standby: SearchState? = isOnStandby ? position.log?.settled : nil
    let before: SearchState =
      standby.map { SearchState(like: position.state, withRowsOf: $0) }
      ?? state(of: request.site, in: position)
    let after: SearchState = runner.advance(&progress, on: before, isReachable: false)
    position.move?.length.roundTrips = runner.roundTrips(
      ofStatements: progress.statements.count - request.progress.statements.count)
    if standby == nil { adopt(after, from: request.site, in: position) }
    return endTransaction(of: place, with: progress, in: position)
  }

  private func noteRivalry(
    of request: OpenRequest, isOnStandby: Bool, in position: SchedulePosition
  ) {
    let own: (Int, SearchedTransaction) = (request.number, request.searched)
    for other in position.requests where other.number != request.number && other.hasSent {
      position.rivalry.add(own, (other.number, other.searched))
      if other.progress.count > 0 { position.rivalry.hasSplitRequest = true }
    }
    var missed: [Commit] = position.lostCommits ?? []
    if let log = position.log, isOnStandby || layout.merger != nil {
      let seen: View = isOnStandby ? 0 : position.sites[request.site].view
      missed = log.commits(in: log.all & ~seen)
      position.move?.missed = missed.map(\.id)
    }
    for commit in missed {
      position.rivalry.add(own, (commit.id.call, commit.transaction))
      position.rivalry.hasMissedCommit = true
    }
  }

  /// If only commits in flight can be missed, a query that misses one is the same as a query before it.
  private func readsNeedlesslyEarly(in position: SchedulePosition) -> Bool {
    layout.merger?.isSynchronous == true && position.move?.missed.isEmpty == false
      && position.commits.isEmpty
      && position.failed == nil
  }

  /// Adds a transaction that has ended to its request and to the log. Returns false if the design refuses it, and its client retries.
  func endTransaction(of place: Int, with progress: CallProgress, in position: SchedulePosition)
    -> Bool
  {
    let request: OpenRequest = position.requests[place]
    position.move?.addPause(
      progress.pauses.dropFirst(request.progress.pauses.count).reduce(.zero, +))
    if position.move?.number == request.number { position.move?.ended = progress }
    if progress.next == nil, progress.ending == .failed { position.failed = request.progress }
    position.requests[place] = OpenRequest(
      number: request.number, site: request.site, progress: progress)
    position.requests[place].holdsLocks = request.holdsLocks
    guard !progress.lastWrites.isEmpty else { return true }
    position.hasChanged = true
    if commit(position.requests[place], in: position) { return true }
    position.failed = request.progress
    position.isDeadEnd = true
    position.hasChanged = false
    return !runner.region.retriesConflicts
  }

  private func removeEndedRequests(in position: SchedulePosition) {
    for request in position.requests where request.progress.next == nil {
      runner.noteWrites(of: request.progress)
      // A condition can have a result that only another call gives it.
      if !position.isUndeclared {
        runner.reach.note(request.progress.readings, from: position.base)
      }
      let length: Int = position.state.length
      position.state = runner.finish(request.progress, in: SearchState(like: position.state))
      position.state.length = length
      position.hasChanged = !position.isDeadEnd
    }
    position.requests.removeAll { $0.progress.next == nil }
  }

  private func loseAnswer(of lost: Int, by step: ScheduleStep, in position: SchedulePosition)
    -> Bool
  {
    guard let number = step.number, let (move, beforeCommit) = position.precedingCommit(of: lost)
    else { return false }
    let keepsSession: Bool = position.requests.contains { $0.number == lost && $0.hasSession }
    guard !position.hasLostAnswer, !keepsSession else { return false }
    position.hasLostAnswer = true
    position.requests.removeAll { $0.number == lost }
    let again: TrialCall = runner.repeating(move.call, after: position.state)
    position.requests.append(
      OpenRequest(number: number, site: move.site, progress: runner.begin(again)))
    position.rivalry.add((number, again.plan.transaction), (lost, again.plan.transaction))
    position.callCount += 1
    position.state = SearchState(like: position.state)
    position.state.removeResponses(since: beforeCommit.state)
    position.state.length += 1
    return true
  }
}
