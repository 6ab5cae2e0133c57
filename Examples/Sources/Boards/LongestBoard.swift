// A figure of one's own: scenarios can expect or require it, and reports tell it.

import Splitbrain

extension Measure {
  /// `longest-board`.
  public static let longestBoard = Measure(
    "longest-board", unit: .count, isBetterHigher: true,
    definition: "Largest number of posts returned by one read of a board."
  ) { history, _ in
    let reads = (0..<history.count).filter { history.shapes[$0] == .list }
    return reads.map { Double(history.list(of: $0).count) }.max()
  }
}
