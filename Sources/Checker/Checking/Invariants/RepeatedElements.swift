// The rules of the `list` model for values that were appended more than once.

import Histories

/// A list in which some value was appended several times.
struct RepeatedElements {
  private let history: History
  private let elements: ListElements

  /// Returns nil if all values are unique.
  init?(_ history: History, _ elements: ListElements) {
    guard elements.lives.contains(where: { $0.appends.count > 1 }) else { return nil }
    (self.history, self.elements) = (history, elements)
  }

  private func occurrences(in read: Int) -> [ValueID: Int] {
    history.list(of: read).reduce(into: [:]) { $0[$1, default: 0] += 1 }
  }

  /// Finds values that a final read contains, but less often than they were acknowledged.
  func findLosses(in read: Int, _ findings: inout Findings) {
    let counts = occurrences(in: read)
    for (value, life) in zip(elements.values, elements.lives) where !life.mayBeRemoved {
      let appends = life.acknowledged.filter { history.precedes($0, read) }
      guard let times = counts[value], times < appends.count else { continue }
      findings.add(
        Anomaly(
          "lost-element", appends + [read], of: history,
          because: .tooFewCopies(
            read: .row(read), value: .value(value), times: times, writes: appends.count)))
    }
  }

  /// Compares every read with the 16 longest.
  func disagreement(among reads: [Int]) -> Anomaly? {
    let longest = reads.sorted {
      (history.list(of: $1).count, $0) < (history.list(of: $0).count, $1)
    }
    return longest.prefix(16).lazy.compactMap { disagreement(with: $0, among: reads) }.first
  }

  /// A read fixes the order of the values of which it has every copy. Other reads must be subsequences of that order.
  private func disagreement(with reference: Int, among reads: [Int]) -> Anomaly? {
    let complete = occurrences(in: reference).filter { elements[$0.key]?.appends.count == $0.value }
    let order = history.list(of: reference).filter { complete[$0] != nil }
    for read in reads {
      let own = history.list(of: read).filter { complete[$0] != nil }
      var rest = order.makeIterator()
      let isSubsequence = own.allSatisfy { value in
        while let next = rest.next() { if next == value { return true } }
        return false
      }
      // A read with too many copies has already been reported.
      guard !isSubsequence,
        occurrences(in: read).allSatisfy({ $0.value <= complete[$0.key] ?? .max })
      else { continue }
      let appends = Set(own).flatMap { elements[$0]?.appends ?? [] }
      return Anomaly(
        "incompatible-order", (appends + [reference, read]).sorted(), of: history,
        because: .differentOrders(one: .row(reference), other: .row(read)))
    }
    return nil
  }
}
