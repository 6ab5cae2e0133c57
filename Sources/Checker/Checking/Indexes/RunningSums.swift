// How much was added to something before an operation, or by the time it was over: sums of amounts in the order of
// moments, so that each question is a search and not a pass. Of one process at one instant the order of its
// operations decides, as in ProcessOrder.swift.

import Histories

/// When an operation was called, or when it was over.
private struct Moment: Comparable {
  var time: Int64
  var process = Int32.min
  var row = Int.min

  /// The moment of another row of the same process at the same time.
  func of(_ row: Int) -> Moment { Moment(time: time, process: process, row: row) }

  static func < (left: Moment, right: Moment) -> Bool {
    (left.time, left.process, left.row) < (right.time, right.process, right.row)
  }
}

/// Sums of the amounts of some operations, by when these were called or were over.
struct RunningSums {
  private let history: History
  private let moments: [Moment]
  private var sums: [Int64] = [0]

  /// - Parameter times: The history's calls, or its returns.
  init(
    _ history: History, _ rows: [Int], by times: KeyPath<History, [Int64]>,
    amount: (Int) -> Int64
  ) {
    self.history = history
    let all = history[keyPath: times]
    moments = rows.map { Moment(time: all[$0], process: history.processes[$0], row: $0) }.sorted()
    sums.reserveCapacity(rows.count + 1)
    for moment in moments { sums.append(sums[sums.count - 1] &+ amount(moment.row)) }
  }

  private func sum(before moment: Moment) -> Int64 {
    sums[firstIndex(in: moments, notBelow: moment)]
  }

  /// Of all until a time, that included.
  func sum(through time: Int64) -> Int64 {
    sum(before: Moment(time: time, process: .max, row: .max))
  }

  /// Of all that were over before an operation was called; these sums are by returns.
  func sum(preceding row: Int) -> Int64 {
    let own = Moment(time: history.calls[row], process: history.processes[row])
    return sum(before: Moment(time: own.time)) &+ sum(before: own.of(row))
      &- sum(before: own)
  }

  /// Of an operation and of all that were over before whatever it came before; these sums are by returns.
  func sum(endingWith row: Int) -> Int64 {
    let own = Moment(time: history.returns[row], process: history.processes[row])
    return sum(before: Moment(time: own.time)) &+ sum(before: own.of(row + 1))
      &- sum(before: own)
  }

  /// Of all that were not called after an operation was over; these sums are by calls.
  func sum(notAfter row: Int) -> Int64 {
    let own = Moment(time: history.returns[row], process: history.processes[row])
    return sum(through: own.time) &- sum(before: own.of(.max))
      &+ sum(before: own.of(row + 1))
  }
}
