// A script can let time pass for SQL alone, so that a hold of 30 days expires in a run of seconds.

import Histories

/// The jumps of SQL's clock in one run.
package struct TimeSkips: Sendable {
  /// When each jump was first seen, and the sum of the jumps from then on, in nanoseconds.
  private var jumps: [(at: Int64, skipped: Int64)] = []

  /// Returns the time that a call sees.
  mutating func time(of call: Call) -> Int64 {
    if call.skipped > jumps.last?.skipped ?? 0 { jumps.append((call.now ?? 0, call.skipped)) }
    return (call.now ?? 0) + call.skipped
  }

  /// Returns the time that rules and replicated changes see at an instant of the simulation.
  func time(at now: Int64) -> Int64 { now + (jumps.last { $0.at <= now }?.skipped ?? 0) }
}
