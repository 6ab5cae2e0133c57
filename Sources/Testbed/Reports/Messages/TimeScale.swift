// Where instants are on a drawing in which order matters and distance hardly does.

import Foundation
import Simulation

/// Heights for instants: the later the lower, each text with a line of its own.
struct TimeScale {
  private let times: [Int64]
  private let heights: [Double]
  /// Below everything.
  let end: Double

  /// - Parameters:
  ///   - texts: Instants at which something is written, each as often as that is.
  ///   - others: Instants without a text.
  ///   - top: Where the first one is.
  ///   - line: How high a line of text is.
  init(texts: [Int64], others: [Int64], from top: Double, line: Double) {
    let lines = Dictionary(texts.map { ($0, 1) }, uniquingKeysWith: +)
    times = Set(texts + others).sorted()
    var heights: [Double] = []
    var next = top
    for (place, time) in times.enumerated() {
      let gap = place == 0 ? 0 : Double(time - times[place - 1]) / 1e6
      next += place == 0 ? 0 : 3 + 5 * log10(1 + gap)
      heights.append(next)
      next += Double(lines[time] ?? 0) * line
    }
    self.heights = heights
    end = next + 12
  }

  /// Whether an instant is between the first and the last one.
  func covers(_ time: Int64) -> Bool {
    guard let first = times.first, let last = times.last else { return false }
    return (first...last).contains(time)
  }

  /// The height of an instant; between two of them that of the earlier one.
  func y(_ time: Int64) -> Double {
    let place = times.partition { $0 > time } - 1
    return place < 0 ? heights.first ?? 0 : heights[place]
  }
}
