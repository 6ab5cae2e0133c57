// More taken out of something than can have been put in. What some takes had in common to draw on is whatever was not put
// in after all of them; if that is less than they took, no order explains them, and if it never is, some order does
// (Hall, "On Representatives of Subsets", 1935). It is enough to look at what was taken by some time, and, of
// operations that touch, at what was over before one process went on.

import Histories

/// The moment at which most had been taken in excess.
struct Overdraft {
  let time: Int64
  let taken: Int64
  let supply: Int64
  /// What had been taken out by then: rows in the order in which they were over.
  let takes: [Int]

  /// Nil if never more was taken than there can have been.
  /// - Parameters:
  ///   - takes: Acknowledged operations that took something out.
  ///   - puts: Operations that may have put something in.
  ///   - start: How much there was at first.
  init?(
    _ history: History, takes: [Int], puts: [Int], start: Int64 = 0, amount: (Int) -> Int64
  ) {
    let taken = RunningSums(history, takes, by: \.returns, amount: amount)
    let supplied = RunningSums(history, puts, by: \.calls, amount: amount)
    let ordered = takes.sorted { (history.returns[$0], $0) < (history.returns[$1], $1) }
    var worst: (row: Int, isOfOne: Bool, taken: Int64, supply: Int64)?
    for row in ordered {
      let time = history.returns[row]
      let cuts = [
        (false, taken.sum(through: time), start &+ supplied.sum(through: time)),
        (true, taken.sum(endingWith: row), start &+ supplied.sum(notAfter: row)),
      ]
      for (isOfOne, taken, supply) in cuts
      where taken &- supply > worst.map({ $0.taken &- $0.supply }) ?? 0 {
        worst = (row, isOfOne, taken, supply)
      }
    }
    guard let worst else { return nil }
    time = history.returns[worst.row]
    (self.taken, supply) = (worst.taken, worst.supply)
    self.takes = ordered.filter { row in
      guard history.returns[row] == history.returns[worst.row], worst.isOfOne else {
        return history.returns[row] <= history.returns[worst.row]
      }
      return history.processes[row] == history.processes[worst.row] && row <= worst.row
    }
  }
}
