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
      let acknowledged = writes.filter { history.completions[$0] == .ok }
        .sorted { (history.returns[$0], $0) < (history.returns[$1], $1) }
      for read in rows
      where history.functions[read] == .read && history.completions[read] == .ok
        && history.shapes[read] == .list
      {
        let seen = Set(history.list(of: read))
        judged += seen.count
        let missed = acknowledged.lazy.filter { !seen.contains(history.values[$0]) }
        guard
          let (missed, latest) = reversal(
            history, seen: history.list(of: read).compactMap { byValue[$0] }, missed: missed)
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

  /// A missed write that had returned before a seen one was called.
  /// - Parameters:
  ///   - seen: The writes of each value that was seen, in the order of their calls: any of them may be why.
  ///   - missed: In the order of their returns.
  private func reversal(
    _ history: History, seen: [[Int]], missed: some Sequence<Int>
  ) -> (missed: Int, latest: Int)? {
    guard let time = seen.lazy.map({ history.calls[$0[0]] }).max() else { return nil }
    let latest = seen.filter { history.calls[$0[0]] == time }
    for row in missed {
      guard history.returns[row] <= time else { return nil }
      // At the same instant only what its own process did next came after it.
      let after = latest.first { writes in writes.allSatisfy { history.precedes(row, $0) } }
      if let after { return (row, after[0]) }
    }
    return nil
  }
}
