// Identifiers are drawn once. After Jepsen's unique-ids (jepsen.checker/unique-ids): of all draws that
// were answered, no two got the same.

import Histories

/// No identifier is drawn twice.
package struct UniqueIDs: Checker {
  package static let name = "unique-ids"
  package static let summary = "every generated identifier is unique"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var attempted = 0
    var drawn = 0
    var empty: Int?
    let groups = KeyRows(history)
    for group in 0..<groups.count {
      var first: [ValueID: Int] = [:]
      for row in groups[group].lazy.map(Int.init) where history.functions[row] == .generate {
        attempted += 1
        guard history.completions[row] == .ok else { continue }
        guard history.shapes[row] == .scalar else {
          empty = empty ?? row
          continue
        }
        drawn += 1
        let value = history.values[row]
        guard let other = first[value] else {
          first[value] = row
          continue
        }
        findings.add(
          Anomaly(
            "duplicate-id", [other, row], of: history,
            because: .bothGot(one: .row(other), other: .row(row), value: .value(value))))
      }
    }
    return findings.verdict(
      Self.name, judged: drawn,
      unknown: empty.map { "\(history.reference(to: $0)) succeeded without an identifier" },
      summary: drawn == 0
        ? "no identifier was generated"
        : "duplicated \(findings.count) of \(count(drawn, "identifier"))",
      counts: [
        Count("attempted", attempted), Count("drawn", drawn), Count("duplicated", findings.count),
      ])
  }
}
