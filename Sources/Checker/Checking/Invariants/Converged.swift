// Convergence: after the faults are over and the network is quiet, all regions answer alike, and with
// something that somebody wrote. Siblings converge if they are the same everywhere. Whether the value
// is the right one is for `no-lost-writes` to say.

import Histories

/// All regions end with the same values, and somebody wrote them.
package struct Converged: Checker {
  package static let name = "converged"
  package static let aliases = ["convergence", "eventual-convergence", "convergent"]
  package static let summary = "all regions converge on values that clients wrote"

  package init() {}

  package func check(_ whole: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let history = whole.hasTransactions ? whole.singleSteps : whole
    var findings = Findings()
    var judged = 0
    var invention: String?
    let groups = KeyRows(history, facts)
    // Taken apart, the appends of transactions look like inserts.
    let lists = Set(whole.steps.lazy.filter { $0.function == .append }.map(\.key))
    for group in 0..<groups.count {
      let final = groups[group].map(Int.init).filter {
        history.finals[$0] && history.functions[$0] == .read && history.completions[$0] == .ok
      }
      guard let first = final.first else { continue }
      let isOrdered = groups.kinds[group] == .other || lists.contains(groups.keys[group])
      let value = answer(history, first, facts, isOrdered)
      for read in final.dropFirst() {
        judged += 1
        guard answer(history, read, facts, isOrdered) != value else { continue }
        findings.add(
          Anomaly(
            "diverged", [first, read], of: history,
            because: .diverged(one: .row(first), other: .row(read), key: .key(groups.keys[group]))))
      }
      screen(history, facts, groups, group, final, &findings)
      if history.shapes[first] == .string, !isMadeOfWrites(history, first, groups[group]) {
        invention = "no operation wrote the string that \(history.reference(to: first)) read"
      }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: invention ?? history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no key has two final reads" : "\(count(judged, "pair")) of final reads agree")
  }

  /// What a read returned, in one form: ascending values, or key and value in turn for maps. Where
  /// elements were appended, their order is part of it.
  private func answer(
    _ history: History, _ row: Int, _ facts: Facts, _ isOrdered: Bool
  ) -> [ValueID] {
    switch history.shapes[row] {
    case .scalar: return history.values[row] == facts.initial ? [] : [history.values[row]]
    case .list where isOrdered: return Array(history.list(of: row))
    case .list: return history.list(of: row).sortedByID()
    case .string: return history.string(of: row).utf8.map { ValueID($0) }
    case .map:
      let list = Array(history.list(of: row))
      let pairs = stride(from: 0, to: list.count - 1, by: 2).map { (list[$0], list[$0 + 1]) }
      return pairs.sorted { ($0.0.code, $0.1.code) < ($1.0.code, $1.1.code) }.flatMap {
        [$0.0, $0.1]
      }
    default: return []
    }
  }

  /// Whether the string of a read is a sequence of strings that were put or appended.
  private func isMadeOfWrites(_ history: History, _ read: Int, _ rows: ArraySlice<Int32>) -> Bool {
    let writes = rows.map(Int.init).filter {
      history.functions[$0] != .read && history.shapes[$0] == .string
        && history.completions[$0] != .fail
    }
    let pieces = Set(writes.map { ArraySlice(history.string(of: $0).utf8) })
    let (text, lengths) = (Array(history.string(of: read).utf8), Set(pieces.map(\.count)))
    var ends: Set = [0]
    for start in text.indices where ends.contains(start) {
      let written = lengths.map { text[start...].prefix($0) }.filter(pieces.contains)
      ends.formUnion(written.map(\.endIndex))
    }
    return ends.contains(text.count)
  }

  /// Finds final values that nobody wrote.
  private func screen(
    _ history: History, _ facts: Facts, _ groups: KeyRows, _ group: Int, _ final: [Int],
    _ findings: inout Findings
  ) {
    let kind = groups.kinds[group]
    guard kind == .register || kind == .set else { return }
    let rows = groups[group]
    let register = WriteIndex(history, rows)
    lazy var failed = WriteIndex(history, rows, failed: true)
    let elements = SetElements(history, kind == .set ? rows : [])
    for read in final {
      let values = history.shapes[read] == .scalar ? [history.values[read]] : history.list(of: read)
      for value in values where value != facts.initial {
        let write: Int?
        if kind == .set {
          if elements.mayBeInserted(value) { continue }
          write = elements[value].flatMap { $0.failedInsert >= 0 ? $0.failedInsert : nil }
        } else {
          if register.row(of: value) != nil { continue }
          write = failed.row(of: value)
        }
        findings.add(Anomaly(unwritten: .value(value), read: read, failed: write, of: history))
      }
    }
  }
}
