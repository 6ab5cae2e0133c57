// A session cannot be copied, so a point of a schedule holds the events that have led to its open transactions.
// `SessionEngine` repeats them when it needs those transactions again.

import Histories
import Relational
import Simulation

/// The events since the last point without any session, the last one first.
final class SessionHistory {
  enum Event {
    /// The bits are those of the tables that the call can use, modulo 64.
    case roundTrip(SteppedTransaction, EngineCall, on: SearchState, tables: UInt64)
    /// A committed transaction gives up its locks, on the state that has its rows.
    case release(SteppedTransaction, on: SearchState)
    /// The server names a waiting call that can go on, if there is one.
    case wakeUp
    /// The victim of a deadlock can go on, and then gets its error.
    case deadlockTimeout
  }

  let earlier: SessionHistory?
  let event: Event
  /// The committed rows that its last event has seen.
  let rows: [Key: RowVersion]
  /// Equal for two histories that leave the same sessions.
  let hash: UInt64
  /// The work of repeating all its events. `CallRunner` adds that of the last event.
  var work: Int
  /// A bit for each table that its calls can use, modulo 64.
  private let tables: UInt64

  init(_ event: Event, after earlier: SessionHistory?) {
    (self.earlier, self.event, work) = (earlier, event, earlier?.work ?? 0)
    var (tables, rows): (UInt64, [Key: RowVersion]) = (earlier?.tables ?? 0, earlier?.rows ?? [:])
    let own: UInt64
    switch event {
    case .roundTrip(let transaction, let call, let state, let used):
      (tables, rows) = (tables | used, state.rows)
      own = call.hash(on: state, tables: tables) &+ UInt64(transaction.client)
    case .release(let transaction, let state):
      rows = state.rows
      own = state.versions(in: tables).scrambled &+ UInt64(transaction.client)
    case .wakeUp: own = 1
    case .deadlockTimeout: own = 2
    }
    (self.tables, self.rows) = (tables, rows)
    hash = ((earlier?.hash ?? 0) &+ own.scrambled).scrambled
  }
}
