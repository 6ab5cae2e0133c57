// Fencing tokens: who acquires a lock later gets a greater token, and who guards the resource refuses
// tokens older than one it has accepted. Then a holder whose lease has lapsed can do no harm (Kleppmann,
// "How to do distributed locking", 2016, "Making the lock safe with fencing"; Burrows, "The Chubby Lock
// Service for Loosely-Coupled Distributed Systems", 2006, section 2.4, sequencers).
//
// A guarded write is a write to the lock's key of the token under which it is made.

import Histories

/// Tokens grow, and old ones are refused.
package struct Fencing: Checker {
  package static let name = "fencing"
  package static let aliases = ["fencing-tokens", "fenced"]
  package static let summary =
    "fencing tokens increase, and no write with a stale token is accepted"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var tokens = 0
    var writes = 0
    var refused = 0
    var stale = 0
    var judged = 0
    var noNumber: String?
    let groups = KeyRows(history)
    for group in 0..<groups.count {
      let rows = groups[group]
      func select(_ function: Function, _ completion: Completion) -> [Int] {
        rows.map(Int.init).filter {
          history.functions[$0] == function && history.completions[$0] == completion
            && history.shapes[$0] == .scalar
        }
      }
      guard rows.contains(where: { history.functions[Int($0)] == .acquire }) else { continue }
      let unordered = rows.lazy.map(Int.init).first {
        history.shapes[$0] == .scalar && history.functions[$0] != .read
          && history.number(of: history.values[$0]) == nil
      }
      if let unordered {
        let token = history.name(ofValue: history.values[unordered])
        noNumber = noNumber ?? "token \(token) is not a number, so tokens cannot be ordered"
        continue
      }
      let acquired = select(.acquire, .ok)
      let accepted = select(.write, .ok)
      tokens += acquired.count
      judged += max(0, acquired.count - 1) + accepted.count
      writes += accepted.count
      refused += select(.write, .fail).count
      judgeTokens(history, acquired, &findings)
      for (older, newer) in overtaken(history, accepted) {
        stale += 1
        // With who was given these tokens.
        let holders = [newer, older].compactMap { write in
          acquired.first { history.values[$0] == history.values[write] }
        }
        // If nobody was told, with who asked: else it is no lock.
        let asked = rows.lazy.map(Int.init).first { history.functions[$0] == .acquire }
        findings.add(
          Anomaly(
            "stale-token-accepted",
            (holders.isEmpty ? asked.map { [$0] } ?? [] : holders) + [newer, older], of: history,
            because: .tokenOutOfOrder(older: .row(older), newer: .row(newer))))
      }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: noNumber ?? history.valueOutOfNowhere(facts),
      summary: tokens + writes == 0
        ? "no fencing token was issued"
        : "stale tokens accepted in \(stale) of \(count(writes, "guarded write")) under "
          + "\(count(tokens, "token")); \(refused) refused",
      counts: [
        Count("tokens", tokens), Count("writes", writes), Count("stale-accepted", stale),
        Count("refused", refused),
      ])
  }

  private func judgeTokens(
    _ history: History, _ acquired: [Int], _ findings: inout Findings
  ) {
    var first: [ValueID: Int] = [:]
    for row in acquired {
      guard let other = first.updateValue(row, forKey: history.values[row]) else { continue }
      findings.add(
        Anomaly(
          "duplicate-token", [other, row], of: history,
          because: .bothGot(one: .row(other), other: .row(row), value: history.value(of: row))))
    }
    for (older, newer) in overtaken(history, acquired) {
      findings.add(
        Anomaly(
          "shrinking-token", [newer, older], of: history,
          because: .tokenOutOfOrder(older: .row(older), newer: .row(newer))))
    }
  }

  /// Rows whose value is below that of a row that had returned before they were called, or that their process had
  /// done before; each with the greatest such.
  private func overtaken(
    _ history: History, _ rows: [Int]
  ) -> [(older: Int, newer: Int)] {
    let byReturn = rows.sorted { (history.returns[$0], $0) < (history.returns[$1], $1) }
    var next = 0
    var greatest: Int?
    var own: [Int32: Int] = [:]
    func token(_ row: Int) -> Int64 { history.number(of: history.values[row]) ?? 0 }
    func greater(_ row: Int?, _ other: Int?) -> Int? {
      guard let row, let other else { return row ?? other }
      return token(row) < token(other) ? other : row
    }
    return rows.compactMap { row in
      while next < byReturn.count, history.returns[byReturn[next]] < history.calls[row] {
        greatest = greater(greatest, byReturn[next])
        next += 1
      }
      let process = history.processes[row]
      let before = greater(greatest, own[process])
      own[process] = greater(own[process], row)
      return before.flatMap { token(row) < token($0) ? (row, $0) : nil }
    }
  }
}
