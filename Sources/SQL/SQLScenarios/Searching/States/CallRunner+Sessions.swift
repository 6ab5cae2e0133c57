// Sends the events of open transactions to their engine, and counts their work.

import Histories
import Relational
import Simulation

extension CallRunner {
  private static let workOfRoundTrip: Int = 3

  /// Whether a client sends a call statement by statement.
  func canSplit(_ call: Call) -> Bool {
    region.canSplit(call)
      && workload.isolation?.wholeTransactions.contains(
        workload.transactions[call.transaction].name) == false
  }

  /// Sends the next round trip of an open transaction.
  func send(
    _ transaction: SteppedTransaction, of progress: inout CallProgress, on state: SearchState,
    after history: inout SessionHistory?
  ) -> SessionEngine.RoundTrip {
    let call: EngineCall = engineCall(
      transaction.call, by: progress.call.caller, on: state, isReachable: false)
    let event: SessionHistory.Event = .roundTrip(
      transaction, call, on: state, tables: progress.call.plan.transaction.usedTables)
    guard let trip = answer(to: event, after: &history).roundTrip else {
      preconditionFailure("a round trip has a reply")
    }
    let start: Int = work
    work += Self.workOfRoundTrip + trip.log.evaluations / 8
    add(trip.log, to: &progress)
    history?.work += work - start
    return trip
  }

  /// Adds an event to a history, and returns its answer.
  ///
  /// - Precondition: `sessions` is not nil.
  func answer(to event: SessionHistory.Event, after history: inout SessionHistory?)
    -> SessionEngine.Answer
  {
    guard let sessions else { preconditionFailure("the sessions have no engine") }
    // The work is that of an engine which remembers no answer, and so repeats a history that it has left.
    if history !== lastHistory { work += history?.work ?? 0 }
    let next: SessionHistory = SessionHistory(event, after: history)
    let loading: Int = LoadedRows.work(from: (history ?? lastHistory)?.rows ?? [:], to: next.rows)
    next.work += loading
    work += loading
    (history, lastHistory) = (next, next)
    return sessions.answer(to: next)
  }
}
