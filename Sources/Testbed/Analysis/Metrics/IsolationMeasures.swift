// The metrics of SQL transactions that overlap inside a region.

import ScenarioFile
import Simulation

extension Measure {
  package static let ofIsolation: [Measure] = [
    .lockWaits, .longestLockWait, .deadlocks, .serializationFailures, .transactionRetries,
  ]

  /// The statements that waited for a lock.
  public static let lockWaits: Measure = Measure(
    "lock-waits", in: .count, better: .lower, needs: .isolation,
    "Statements and replicated transactions that waited for a lock, or for another transaction's uncommitted key."
  ) { $0.database.contention.map { Int64($0.lockWaits) } }

  /// The longest wait for a lock.
  public static let longestLockWait: Measure = Measure(
    "longest-lock-wait", in: .time, better: .lower, needs: .isolation,
    "The longest of the waits that lock-waits counts."
  ) { $0.database.contention?.longestLockWait.nanoseconds }

  /// The deadlocks that a region ended.
  public static let deadlocks: Measure = Measure(
    "deadlocks", in: .count, better: .lower, needs: .isolation,
    "Cycles of transactions that waited for each other, and that a region ended by failing one of them."
  ) { $0.database.contention.map { Int64($0.deadlocks) } }

  /// The transactions that had a serialization failure.
  public static let serializationFailures: Measure = Measure(
    "serialization-failures", in: .count, better: .lower, needs: .isolation,
    "Attempts that failed at repeatable read or serializable because of a concurrent transaction (SQLSTATE 40001)."
  ) { $0.database.contention.map { Int64($0.serializationFailures) } }

  /// The transactions that clients sent again.
  public static let transactionRetries: Measure = Measure(
    "transaction-retries", in: .count, better: .lower, needs: .isolation,
    "New attempts that clients made after a serialization failure or a deadlock."
  ) { $0.requests.transactionRetries.map(Int64.init) }
}
