// Runs a transaction on a session, up to its next statement that another call can affect. With two calls of
// `SELECT n; UPDATE n = :n + 1`, one schedule is:
//
//     step        A                 B                 committed n
//     start A     SELECT gives 0                      0
//     start B                       SELECT gives 0    0
//     advance B                     UPDATE            0
//     advance A   UPDATE waits                        0
//     advance B   (gets the lock)   COMMIT            1
//     advance A   COMMIT                              1

import Histories
import Relational
import Simulation

extension Scheduler {
  /// Returns false if a transaction fails because of another, and its client retries it. A schedule in which it starts later has the
  /// same rows.
  func sendStatements(of place: Int, in position: SchedulePosition) -> Bool {
    guard runner.sessions != nil, sendToNextPoint(place, in: position), resumeWaiters(in: position)
    else { return false }
    if canCatchDeadlock(at: position) {
      let pause: Duration = runner.answer(to: .deadlockTimeout, after: &position.sessions).pause
      position.move?.addPause(pause)
      guard resumeWaiters(in: position) else { return false }
    }
    let hasSessions: Bool = position.requests.contains { $0.hasSession && $0.progress.next != nil }
    if !hasSessions { position.sessions = nil }
    guard let victim = position.deadlockedRequests.first else { return true }
    position.failed = victim.progress
    position.isDeadEnd = true
    return !runner.region.retriesConflicts
  }

  /// Whether there is a deadlock, after which the application's own code goes on.
  private func canCatchDeadlock(at position: SchedulePosition) -> Bool {
    let calls: [Call] = position.deadlockedRequests.compactMap(\.transaction?.call)
    return !runner.region.retriesConflicts && calls.contains(where: runner.region.catchesErrors)
  }

  private func sendToNextPoint(_ place: Int, in position: SchedulePosition) -> Bool {
    let request: OpenRequest = position.requests[place]
    if request.transaction == nil {
      let state: SearchState = state(of: request.site, in: position)
      position.requests[place].transaction = runner.region.begin(
        runner.timedCall(of: request.progress, on: state), client: request.number)
      position.requests[place].firstContent = state.rowContent(of: request.searched.uses)
    }
    while true {
      switch send(place, in: position) {
      case .aborted: return false
      case .waiting, .ended: return true
      case .open(_, let access):
        guard let own = position.requests[place].transaction else { return true }
        if isShared(access, by: request.searched) || position.move?.sequences.isEmpty == false,
          splits(own.call)
        {
          return true
        }
      }
    }
  }

  /// Whether another call can tell when a statement has run, or can change its result. Otherwise it joins the next step.
  private func isShared(_ access: StatementAccess, by transaction: SearchedTransaction) -> Bool {
    guard !transaction.meetsOpenTransactions else { return true }
    let searchesCommits: Bool = access.searchedTables & writtenTables != 0
    guard !runner.region.locksGaps, !transaction.observesSessions else {
      return access.holdsMore || access.takesSnapshot || searchesCommits
    }
    let onlyAddsOwnRows: Bool =
      !access.heldRows.isEmpty && access.readRows.allSatisfy(access.heldRows.contains)
      && access.heldRows.allSatisfy(runner.hasOnlyNewKey)
    return access.takesSnapshot || access.holdsMore && !onlyAddsOwnRows
      || searchesCommits && !access.hasSnapshot
  }

  /// A server continues a statement as soon as its lock is free, so that is no step of its own.
  private func resumeWaiters(in position: SchedulePosition) -> Bool {
    while let number = runner.answer(to: .wakeUp, after: &position.sessions).runnableCall {
      guard
        let place = position.requests.firstIndex(where: { $0.transaction?.call.number == number })
      else { continue }
      var reply: TrialRegion.Reply = send(place, in: position)
      // The rest of a transaction that no client can pause follows at once.
      while case .open = reply, let own = position.requests[place].transaction, !splits(own.call) {
        reply = send(place, in: position)
      }
      if case .aborted = reply { return false }
    }
    return true
  }

  private func send(_ place: Int, in position: SchedulePosition) -> TrialRegion.Reply {
    let site: Int = position.requests[place].site
    guard let transaction = position.requests[place].transaction else {
      preconditionFailure("the request has no open transaction")
    }
    var state: SearchState = state(of: site, in: position)
    let trip: SessionEngine.RoundTrip = runner.send(
      transaction, of: &position.requests[place].progress, on: state, after: &position.sessions)
    let (reply, draws): (TrialRegion.Reply, TrialRegion.Draws) = (trip.reply, trip.draws)
    position.requests[place].transaction = trip.transaction
    position.move?.length.roundTrips += 1
    if case let drawn = draws.advanced(since: state.draws), !drawn.isEmpty {
      position.move?.sequences += drawn
      position.requests[place].noteDraws(from: drawn, before: state.draws, after: draws)
      state = SearchState(like: state)
      state.draws = draws
      adopt(state, from: site, in: position)
    }
    switch reply {
    case .aborted: break
    case .waiting(let access):
      position.move?.access.add(access)
      position.requests[place].observe(access, on: state)
    case .open(let pause, let access):
      position.move?.addPause(pause)
      position.move?.access.add(access)
      position.requests[place].observe(access, on: state)
    case .ended(let outcome):
      var progress: CallProgress = position.requests[place].progress
      adopt(runner.absorb(outcome, into: &progress, on: state), from: site, in: position)
      guard endTransaction(of: place, with: progress, in: position) else { return .aborted }
      let release: SessionHistory.Event = .release(
        transaction, on: self.state(of: site, in: position))
      position.requests[place].holdsLocks =
        runner.answer(to: release, after: &position.sessions).holdsLocks
    }
    return reply
  }
}

extension SchedulePosition {
  /// The requests with a session, if all of them wait for each other.
  fileprivate var deadlockedRequests: [OpenRequest] {
    guard requests.indices.count(where: { requests[$0].isWaiting }) > 1 else { return [] }
    let open: [OpenRequest] = requests.filter(\.hasSession)
    return open.count > 1 && open.allSatisfy(\.isWaiting) ? open : []
  }
}
