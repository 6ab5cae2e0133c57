// Divides the load of a run into intervals of equal length, for time series.

import Simulation

/// Consecutive intervals that cover the load. The last interval can be shorter. Times are nanoseconds since boot.
package struct TimeGrid: Sendable {
  package let load: Range<Int64>
  package let step: Duration
  package let count: Int

  init(_ load: Range<Instant>, step: Duration) {
    self.load = load.lowerBound.nanoseconds..<load.upperBound.nanoseconds
    self.step = step
    count = max(1, Int((Int64(self.load.count) + step.nanoseconds - 1) / step.nanoseconds))
  }

  /// Returns a round interval length that gives at most 120 intervals of about 30 operations or more.
  package static func step(for duration: Duration, operations: Int) -> Duration {
    let intervals = Int64(max(10, min(120, operations / 30)))
    let milliseconds: [Int64] = [1, 2, 5, 10, 20, 50, 100, 200, 500]
    let seconds: [Int64] = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800]
    let steps = milliseconds.map(Duration.milliseconds) + seconds.map(Duration.seconds)
    let shortest = duration.nanoseconds / intervals
    let hour: Int64 = 3_600_000_000_000
    return steps.first { $0.nanoseconds >= shortest }
      ?? Duration(nanoseconds: (shortest + hour - 1) / hour * hour)
  }

  /// Returns the interval that contains an instant, or the nearest interval.
  func index(of instant: Int64) -> Int {
    min(count - 1, Int(max(0, instant - load.lowerBound) / step.nanoseconds))
  }

  func range(of index: Int) -> Range<Int64> {
    let begin = load.lowerBound + Int64(index) * step.nanoseconds
    return begin..<min(begin + step.nanoseconds, load.upperBound)
  }

  /// Returns the bounds of an interval in seconds since the first operation.
  package func seconds(of index: Int) -> ClosedRange<Double> {
    let range = range(of: index)
    let from = Double(range.lowerBound - load.lowerBound) / 1e9
    return from...(Double(range.upperBound - load.lowerBound) / 1e9)
  }

  /// Counts the instants in each interval.
  func counts(_ instants: some Sequence<Int64>) -> [Int] {
    var counts = [Int](repeating: 0, count: count)
    for instant in instants { counts[index(of: instant)] += 1 }
    return counts
  }
}
