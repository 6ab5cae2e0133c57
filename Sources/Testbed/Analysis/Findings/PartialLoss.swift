// Decides whether a share of the requests still failed when the load ended, as under overload or steady packet loss.
// `RecoveryTimes` decides that for an outage, in which all requests fail.

import Histories
import Recordings
import Simulation

extension LostService.Ending {
  /// The shares of the last requests that may get no answer, and that may fail in any way.
  /// Errors have more room, because a design can refuse conflicting transactions as a matter of course.
  private static let mostUnanswered: Double = 0.01
  private static let mostFailed: Double = 0.5
  /// Fewer failures can be bad luck.
  private static let leastFailures: Int = 3

  /// Looks at the last quarter of the time after the last fault and the last recovery.
  ///
  /// - Parameter excluded: The clients whose loss the findings state in another way.
  static func ofPartialLoss(
    in recording: Recording, _ recoveries: RecoveryTimes, _ end: LoadEnd, excluded: Set<Int>
  ) -> Self {
    let (load, clients) = (recording.load, recording.clients)
    let changes: [Instant] = recording.faultTimes
      .flatMap { [$0.window.lowerBound, $0.window.upperBound] }.filter(load.contains)
    let calm: Duration =
      load.upperBound - changes.reduce(recoveries.lastRecovery(within: load), max)
    let last: Range<Int64> =
      load.upperBound.nanoseconds - calm.nanoseconds / 4..<load.upperBound.nanoseconds
    let rows: [Int] = clients.history.rows(calledIn: last).filter { row in
      clients.location(of: row) != nil && !excluded.contains(Int(clients.askers[row]))
        && !end.hides(row)
    }
    let failed: [Int] = rows.filter { !end.isServed($0) }
    let unanswered: Int = failed.count {
      clients.history.returns[$0] - clients.history.calls[$0] >= end.timeout
        || clients.history.completions[$0] == .info
    }
    let served: Set<Int> = Set(rows.compactMap(clients.location))
    // Until then, clients can still wait for the timeouts of requests that a fault has swallowed.
    let free: Int64 = changes.max().map { $0.nanoseconds + end.timeout } ?? 0
    let waiting: Int =
      rows.count { end.isServed($0) && end.hasBegunLate($0) }
      + end.abandoned.count {
        last.contains($0.due) && $0.due >= free && served.contains($0.location)
      }
    func exceeds(_ count: Int, _ share: Double) -> Bool {
      count >= leastFailures && Double(count) > share * Double(rows.count)
    }
    guard exceeds(unanswered, mostUnanswered) || exceeds(failed.count, mostFailed) else {
      // A queue that a fault left behind can still drain.
      return !exceeds(waiting, mostUnanswered) ? .ended : changes.isEmpty ? .never : .unknown
    }
    return changes.isEmpty || calm >= recoveries.timeToRecover ? .never : .unknown
  }
}
