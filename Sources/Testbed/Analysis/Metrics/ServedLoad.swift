// How much of what was due was served. In an open loop requests are due whether or not a client is free, so a load that finds
// too few clients is not the one that the scenario names.

import Histories
import Recordings
import Simulation

/// What became of the requests that were due.
struct ServedLoad {
  /// Those that found no free client before the load stopped, though they were due long enough before it.
  let neverBegun: Int
  /// The share that was answered in time.
  let share: Double
  /// Of those that were due while no fault had to do with it, the share that no client was free to ask in time, or that nobody
  /// answered.
  let unasked: Double
  /// Whether requests waited for a free client, although most of those that were sent succeeded.
  let lacksClients: Bool

  /// - Parameter rows: The operations of the load.
  init(
    _ clients: ClientRecord, _ rows: Range<Int>, _ loadEnd: LoadEnd, faults: [Range<Instant>],
    timeout: Duration, until end: Instant
  ) {
    let history = clients.history
    let intended = clients.intended
    let ownTime = Duration(nanoseconds: loadEnd.longestWait)
    let late: [Int64] = loadEnd.abandoned.map(\.due)
    neverBegun = late.count
    let hasBegunLate = loadEnd.hasBegunLate
    let served = rows.count { loadEnd.isServed($0) && !hasBegunLate($0) }
    let asked = rows.count { !loadEnd.hides($0) } + late.count
    share = asked == 0 ? 1 : Double(served) / Double(asked)

    // What a fault swallows, and who waits for clients that hang on it, tells nothing of the load; nor does the line that is left
    // when the fault is over, if it ever ends.
    let lastLate = (rows.lazy.filter(hasBegunLate).map { intended[$0] } + late).max() ?? .min
    let endsInTime = lastLate < (end - ownTime - timeout).nanoseconds
    let firstFault = faults.map(\.lowerBound.nanoseconds).min() ?? .max
    func isCalm(_ instant: Int64) -> Bool {
      instant < (end - ownTime).nanoseconds
        && !(endsInTime && instant >= firstFault && instant <= lastLate)
        && !faults.contains { fault in
          // Twice, since the next one may take longer than all before.
          instant >= (fault.lowerBound - ownTime - ownTime).nanoseconds
            && instant < (fault.upperBound + timeout + ownTime).nanoseconds
        }
    }
    var (due, failed) = (0, 0)
    var unanswered = 0
    for row in rows
    where isCalm(intended[row]) && (isCalm(history.calls[row]) || hasBegunLate(row)) {
      due += 1
      if history.completions[row] != .ok, !clients.refusedByCondition[row] { unanswered += 1 }
      if history.completions[row] == .info || hasBegunLate(row) { failed += 1 }
    }
    let left = late.count(where: isCalm)
    // A few timeouts among many requests are chance, as when two proposals collide.
    let isChance = left + failed < 4 && (left + failed) * 10 < due
    unasked = isChance ? 0 : Double(left + failed) / Double(max(1, due + left))
    lacksClients = left + failed > unanswered && unanswered * 2 < due
  }
}
