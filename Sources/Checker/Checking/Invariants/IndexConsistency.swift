// A secondary index says what the rows say: whoever reads rows and index together finds an entry for every row
// and a row for every entry. A read returns both in one list: rows as positive numbers, the entry that leads
// to row 7 as -7; inserts and removes name both.
//
// What FaunaDB's users were told of its indexes, and what Jepsen found not to hold where a transaction's
// index entries became visible apart from its rows (Kingsbury, "Jepsen: FaunaDB 2.5.4", 2019).

import Histories

/// No row is missing from the index, and no entry leads nowhere.
package struct IndexConsistency: Checker {
  package static let name = "index-consistency"
  package static let aliases = ["index"]
  package static let summary =
    "every visible row has an index entry, and every index entry has a row"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var judged = 0
    var missing = 0
    var dangling = 0
    let groups = KeyRows(history)
    for group in 0..<groups.count {
      let rows = groups[group].map(Int.init)
      var seen = ReadElements(history)
      // The numbers in the current read. Names are neither rows nor entries.
      var present: [Int64: ValueID] = [:]
      for read in rows
      where history.functions[read] == .read && history.completions[read] == .ok
        && history.shapes[read] == .list
      {
        for change in seen.move(to: read) {
          guard let number = history.number(of: change.value) else { continue }
          present[number] = change.after > 0 ? change.value : nil
          if change.after == 0, let partner = present[0 &- number] { seen.watch(partner) }
        }
        judged += present.count
        var unmatched: [Int64] = []
        seen.review { value, times, _ in
          guard let number = history.number(of: value), number == .min || present[-number] == nil
          else { return false }
          unmatched += repeatElement(number, count: times)
          return true
        }
        for value in unmatched where value > 0 {
          missing += 1
          findings.add(
            anomaly(
              history, "missing-from-index", value, rows, read,
              .unindexed(read: .row(read), record: value)))
        }
        for value in unmatched where value < 0 {
          dangling += 1
          findings.add(
            anomaly(
              history, "dangling-entry", 0 &- value, rows, read,
              .danglingEntry(read: .row(read), record: value.magnitude)))
        }
      }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no read returned rows or index entries"
        : """
        missing from the index \(missing), dangling \(dangling) of \
        \(count(judged, "observation"))
        """,
      counts: [
        Count("seen", judged), Count("missing-from-index", missing),
        Count("dangling-entry", dangling),
      ])
  }

  /// With what last changed the row before the read was over.
  private func anomaly(
    _ history: History, _ name: String, _ record: Int64, _ rows: [Int], _ read: Int,
    _ reason: Reason
  ) -> Anomaly {
    let changed = rows.last { row in
      [.insert, .remove].contains(history.functions[row]) && history.completions[row] != .fail
        && history.calls[row] <= history.returns[read]
        && history.list(of: row).contains { history.number(of: $0) == record }
    }
    return Anomaly(name, [read] + (changed.map { [$0] } ?? []), of: history, because: reason)
  }
}
