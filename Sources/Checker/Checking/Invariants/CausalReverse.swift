// Causal reverse: a read sees a write and misses another that had been acknowledged before the first was even
// called. Serializable systems may do this; strict serializability and linearizability forbid it. After Jepsen's
// workload for CockroachDB (jepsen.tests.causal-reverse): inserts of distinct values, and reads of them all.
//
// For each read the latest call among the writes that it saw is compared with the earliest return among
// those that it missed.

import Histories

/// Who sees a write sees all that had returned before it was called.
package struct CausalReverse: Checker {
  package static let name = "causal-reverse"
  package static let aliases = ["no-causal-reverse"]
  package static let summary =
    "a read that sees a write also sees all writes that completed before that write began"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let groups = KeyRows(history)
    var findings = Findings()
    var judged = 0
    for group in 0..<groups.count {
      let rows = groups[group].map(Int.init)
      guard !rows.contains(where: { history.functions[$0] == .remove }) else { continue }
      let writes = rows.filter { row in
        let adds = [.insert, .append, .write].contains(history.functions[row])
        return adds && history.completions[row] != .fail && history.shapes[row] == .scalar
      }
      let byValue = Dictionary(grouping: writes) { history.values[$0] }
      let byCall = Dictionary(grouping: byValue.values) { history.calls[$0[0]] }
      var missing = MissingWrites(history, writes.filter { history.completions[$0] == .ok })
      var (seen, calls) = (ReadElements(history), ListFold<Int64>(history))
      for read in rows
      where history.functions[read] == .read && history.completions[read] == .ok
        && history.shapes[read] == .list
      {
        for change in seen.move(to: read) where change.after == 0 {
          missing.note(byValue[change.value] ?? [])
        }
        judged += seen.distinctCount
        let time = calls.summary(of: read) { part in
          part.reduce(Int64.min) { max($0, byValue[$1].map { history.calls[$0[0]] } ?? .min) }
        } join: {
          max($0, $1)
        }
        let last = (byCall[time] ?? []).filter { seen.times(history.values[$0[0]]) > 0 }
        guard
          let (missed, latest) = missing.reversal(of: last.sorted { $0[0] < $1[0] }, seen)
        else { continue }
        findings.add(
          Anomaly(
            "causal-reverse", [missed, latest, read], of: history,
            because: .sawLaterMissedEarlier(
              read: .row(read), saw: history.value(of: latest), missed: history.value(of: missed))))
      }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no read of a set or list returned an element"
        : "\(count(judged, "observed write")) in order")
  }
}

/// The acknowledged writes that the current read may lack, in the order of their returns.
private struct MissingWrites {
  private let history: History
  /// The last to return comes first, so that the writes to look at are at the end.
  private var rows: [Int]

  init(_ history: History, _ acknowledged: [Int]) {
    self.history = history
    rows = acknowledged.sorted { (history.returns[$0], $0) > (history.returns[$1], $1) }
  }

  /// The current read lacks the value of these writes.
  mutating func note(_ writes: [Int]) {
    for write in writes where history.completions[write] == .ok {
      let place = rows.partition { (history.returns[$0], $0) <= (history.returns[write], write) }
      if place == rows.count || rows[place] != write { rows.insert(write, at: place) }
    }
  }

  /// A missed write that had returned before a seen one was called.
  ///
  /// - Parameter latest: For each seen value that was first written last, its writes in the order of their calls.
  mutating func reversal(of latest: [[Int]], _ seen: ReadElements) -> (missed: Int, latest: Int)? {
    guard let time = latest.first.map({ history.calls[$0[0]] }) else { return nil }
    for place in rows.indices.reversed() {
      let row = rows[place]
      guard history.returns[row] <= time else { return nil }
      guard seen.times(history.values[row]) == 0 else {
        rows.remove(at: place)
        continue
      }
      // At the same instant only what its own process did next came after it.
      let after = latest.first { writes in writes.allSatisfy { history.precedes(row, $0) } }
      if let after { return (row, after[0]) }
    }
    return nil
  }
}
