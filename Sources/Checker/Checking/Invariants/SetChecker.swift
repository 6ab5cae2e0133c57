// Sets that grow and shrink: whether elements that were acknowledged are there in the end, elements
// that were removed are gone, and nothing is there that nobody inserted. Each finding is certain
// whatever order the operations of unknown outcome took effect in, and whether inserts or removes win
// when they are concurrent.
//
// As Jepsen's set checker (jepsen.checker/set), with removes. Reads during the run are for `set-full`.

import Histories

/// Elements are neither lost, nor resurrected, nor out of nowhere.
package struct SetChecker: Checker {
  package static let name = "set"
  package static let aliases = ["sets"]
  package static let summary = "no set element is lost, resurrected or unexpected"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let areMarked = FinalReads.areMarked(in: history)
    let groups = KeyRows(history)
    var findings = Findings()
    var judged = 0
    var unjudged = 0
    for group in groups.groups(.set) {
      let rows = groups[group]
      let elements = SetElements(history, rows)
      var reads = ReadElements(history)
      for row in rows.lazy.map(Int.init)
      where history.functions[row] == .read && history.completions[row] == .ok {
        judged += history.listCount(of: row)
        reads.move(to: row)
        reads.review { value, times, _ in
          if elements.isInserted(value, before: row, history) { return false }
          for _ in 0..<times { screen(history, row, value, elements, &findings) }
          return true
        }
      }
      for read in FinalReads(history, rows, areMarked: areMarked).rows {
        guard !budget.isLate else {
          unjudged += 1
          continue
        }
        judged += elements.lives.count
        judgeFinal(history, read, elements, &findings)
      }
    }
    return findings.verdict(
      Self.name, judged: judged,
      unknown: unjudged == 0
        ? nil
        : """
        time limit reached: \(count(judged, "element")) compared, no anomalies; \
        \(count(unjudged, "final read")) not checked
        """,
      summary: judged == 0
        ? "no set was read" : "\(count(judged, "element")) compared, no anomalies")
  }

  /// Reports an element that nobody had inserted when a read returned.
  private func screen(
    _ history: History, _ read: Int, _ value: ValueID, _ elements: SetElements,
    _ findings: inout Findings
  ) {
    if elements.mayBeSeen(value, by: read, history) { return }
    let life = elements[value]
    if let insert = life?.inserts.first {
      findings.add(Anomaly(early: .value(value), read: read, write: Int(insert), of: history))
    } else {
      let failed = life.flatMap { $0.failedInsert >= 0 ? $0.failedInsert : nil }
      findings.add(
        Anomaly(
          "phantom-element", unwritten: .value(value), read: read, failed: failed, of: history))
    }
  }

  private func judgeFinal(
    _ history: History, _ read: Int, _ elements: SetElements, _ findings: inout Findings
  ) {
    let list = history.list(of: read)
    for insert in elements.missing(in: read, history).lost {
      findings.add(
        Anomaly(
          "lost-element", [insert, read], of: history,
          because: .missing(write: .row(insert), value: history.value(of: insert), read: .row(read))
        ))
    }
    var sorted: [ValueID] = []
    for value in list.sortedByID() {
      if value == sorted.last {
        findings.add(
          Anomaly(
            "duplicate-element", [read], of: history,
            because: .repeated(value: .value(value), times: list.count { $0 == value }, writes: nil)
          ))
        continue
      }
      sorted.append(value)
      guard let life = elements[value], let insert = life.inserts.first,
        let remove = life.lastingRemove(before: read, history)
      else { continue }
      findings.add(
        Anomaly(
          "resurrected-element", [Int(insert), remove, read], of: history,
          because: .resurrected(read: .row(read), value: .value(value), remove: .row(remove)))
      )
    }
  }
}
