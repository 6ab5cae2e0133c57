// How much of the work a design does before the first fault, and whether its queues grow.

import Histories
import Recordings
import Simulation

/// The outcomes of the requests that no fault could have affected.
struct SteadyService {
  struct Requests {
    var count = 0
    /// Requests that were aborted, refused or timed out. A condition that fails is an answer.
    var refused = 0

    var refusedShare: Double { Double(refused) / Double(max(1, count)) }

    fileprivate mutating func add(isServed: Bool) {
      count += 1
      refused += isServed ? 0 : 1
    }
  }

  private(set) var all = Requests()
  private(set) var writes = Requests()
  /// Whether the mean service time rises through every quarter of the period, or has risen until requests time out. Both happen above
  /// the capacity of a queue.
  let isQueueGrowing: Bool

  init(_ recording: Recording) {
    let clients = recording.clients
    let history = clients.history
    let firstFault = recording.faultTimes.map(\.window.lowerBound).min() ?? .never
    let end = min(firstFault, recording.load.upperBound)
    let rows = history.rows(calledIn: recording.load.lowerBound.nanoseconds..<end.nanoseconds)
    // A request that timed out has no return time. One that was sent just before a fault may have met it.
    let settled = firstFault == .never ? Int64.max : (firstFault - .seconds(1)).nanoseconds
    var quarters = Array(repeating: (seconds: 0.0, count: 0.0, refused: 0.0), count: 4)
    var first: [Double] = []
    for row in rows where history.calls[row] < settled {
      let isServed = clients.isServed(row)
      all.add(isServed: isServed)
      if !history.isReadOnly(row) { writes.add(isServed: isServed) }
      let quarter = (row - rows.lowerBound) * 4 / rows.count
      if !isServed { quarters[quarter].refused += 1 }
      guard isServed, history.returns[row] < firstFault.nanoseconds else { continue }
      let seconds = Double(history.returns[row] - history.calls[row]) / 1e9
      quarters[quarter].seconds += seconds
      quarters[quarter].count += 1
      if first.count < 20 { first.append(seconds) }
    }
    let means = quarters.map { $0.seconds / max(1, $0.count) }
    let isRising =
      quarters.allSatisfy { $0.count >= 100 } && means[3] > 1.5 * means[1]
      && zip(means, means.dropFirst()).allSatisfy { $1 > $0 + 0.05 }
    let atFirst = first.reduce(0, +) / Double(max(1, first.count))
    let isTimingOut =
      quarters[3].refused >= max(20, quarters[3].count / 10)
      && means.dropFirst().contains { $0 > 4 * atFirst }
    isQueueGrowing = isRising || isTimingOut
  }
}
