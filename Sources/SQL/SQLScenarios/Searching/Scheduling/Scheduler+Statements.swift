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
    guard let sessions = runner.sessions, let earlier = position.origin?.earlier else {
      return false
    }
    restore(sessions, to: earlier)
    sessions.version = nil
    guard sendToNextPoint(place, sessions, in: position), resumeWaiters(sessions, in: position)
    else { return false }
    if canCatchDeadlock(at: position) {
      position.move?.addPause(sessions.region.resolveDeadlock())
      guard resumeWaiters(sessions, in: position) else { return false }
    }
    let hasSessions: Bool = position.requests.contains { $0.hasSession && $0.progress.next != nil }
    position.sessionsVersion = hasSessions ? sessions.newVersion() : 0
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

  /// Sends the statements again that have led to a position since its last point without open transactions.
  private func restore(_ sessions: SearchSessions, to position: SchedulePosition) {
    let later: [SchedulePosition] = Array(
      sequence(first: position) { $0.origin?.earlier }.prefix {
        $0.sessionsVersion != 0 && $0.sessionsVersion != sessions.version
      })
    if (later.last?.origin?.earlier ?? position).sessionsVersion == 0 { sessions.close() }
    for own in later.reversed() {
      guard let (earlier, step) = own.origin, earlier.sessionsVersion != own.sessionsVersion else {
        continue
      }
      _ = take(step, at: earlier)
      sessions.version = own.sessionsVersion
    }
  }

  private func sendToNextPoint(
    _ place: Int, _ sessions: SearchSessions, in position: SchedulePosition
  ) -> Bool {
    let request: OpenRequest = position.requests[place]
    if request.transaction == nil {
      let state: SearchState = state(of: request.site, in: position)
      position.requests[place].transaction = sessions.region.begin(
        runner.timedCall(of: request.progress, on: state), client: request.number)
      position.requests[place].firstContent = state.rowContent(of: request.searched.uses)
    }
    while true {
      switch send(place, sessions, in: position) {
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
  private func resumeWaiters(_ sessions: SearchSessions, in position: SchedulePosition) -> Bool {
    while let number = sessions.region.nextRunnable() {
      guard
        let place = position.requests.firstIndex(where: { $0.transaction?.call.number == number })
      else { continue }
      var reply: TrialRegion.Reply = send(place, sessions, in: position)
      // The rest of a transaction that no client can pause follows at once.
      while case .open = reply, let own = position.requests[place].transaction, !splits(own.call) {
        reply = send(place, sessions, in: position)
      }
      if case .aborted = reply { return false }
    }
    return true
  }

  private func send(_ place: Int, _ sessions: SearchSessions, in position: SchedulePosition)
    -> TrialRegion.Reply
  {
    let (site, number): (Int, Int) = (
      position.requests[place].site, position.requests[place].number
    )
    guard var transaction = position.requests[place].transaction else {
      preconditionFailure("the request has no open transaction")
    }
    var state: SearchState = state(of: site, in: position)
    let (reply, draws) = runner.send(
      &transaction, of: &position.requests[place].progress, on: state, sessions)
    position.requests[place].transaction = transaction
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
      runner.load(self.state(of: site, in: position), into: sessions)
      sessions.region.release(transaction.call)
      position.requests[place].holdsLocks = sessions.region.holdsLocks(client: number)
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
