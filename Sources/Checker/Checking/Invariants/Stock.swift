// Stock is never sold twice: what was taken never exceeds what was there. Decrements that were acknowledged
// are sales. At each moment, all sales that had returned can not exceed the stock at first and all that
// may have been added by then; and no read finds less than nothing.
//
// Bounded counters keep this without a primary, by giving each replica rights to sell (O'Neil, "The Escrow
// Transactional Method", 1986, section 3; Balegas et al., "Extending Eventually Consistent Cloud Databases
// for Enforcing Numeric Invariants", 2015, section 3).

import Histories

/// No more is taken than there was.
package struct Stock: Checker {
  package static let name = "stock"
  package static let aliases = ["escrow", "non-negative"]
  package static let summary = "sales never exceed the available stock"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var judged = 0
    var sold: Int64 = 0
    var oversold: Int64 = 0
    var refused = 0
    // Whether more was asked for, of some article, than there was at first: otherwise nobody can oversell.
    var ranLow = false
    let groups = KeyRows(history, facts)
    for group in groups.groups(.counter) {
      let rows = groups[group]
      // `valueOutOfNowhere` tells why not.
      guard history.uncountable(rows, start: facts.counterStart) == nil else { continue }
      let sales = Sales(history, rows, start: facts.counterStart)
      let change = history.change(among: rows)
      judged += sales.acknowledged.count
      sold &+= sales.sold
      refused += sales.refused
      ranLow = ranLow || sales.asked > facts.counterStart
      if let (excess, rows) = sales.worst {
        oversold &+= excess.taken &- excess.supply
        let reason = Reason.oversold(
          sold: excess.taken, by: .instant(excess.time), supply: excess.supply)
        findings.add(Anomaly("oversold", rows, of: history, because: reason))
      }
      for row in rows.lazy.map(Int.init)
      where history.functions[row] == .read && history.completions[row] == .ok
        && history.shapes[row] == .scalar
      {
        judged += 1
        guard let left = history.number(of: history.values[row]), left < 0 else { continue }
        findings.add(
          Anomaly(
            "negative-stock", change + [row], of: history,
            because: .negativeStock(read: .row(row))))
      }
    }
    return findings.verdict(
      Self.name, judged: ranLow || findings.count > 0 ? judged : 0,
      unknown: history.valueOutOfNowhere(facts),
      summary: ranLow
        ? "oversold \(oversold) of \(sold) sold; \(refused) refused"
        : sold == 0
          ? "nothing was sold" : "no item ran low, so no request exceeded the stock",
      counts: [
        Count("sold", sold), Count("oversold", oversold), Count("refused", refused),
      ])
  }
}

/// The sales of one article.
private struct Sales {
  /// Acknowledged decrements.
  private(set) var acknowledged: [Int] = []
  private(set) var sold: Int64 = 0
  private(set) var refused = 0
  /// What all together asked for, whatever came of it.
  private(set) var asked: Int64 = 0
  /// The moment at which most was sold in excess, and the fewest sales that exceed what there was.
  private(set) var worst: (moment: Overdraft, sales: [Int])?

  init(_ history: History, _ rows: ArraySlice<Int32>, start: Int64) {
    var additions: [Int] = []
    for row in rows.lazy.map(Int.init) where history.functions[row] == .increment {
      let amount = history.amount(of: row)
      if amount < 0 { asked &-= amount }
      if amount < 0, history.completions[row] == .fail { refused += 1 }
      if amount > 0, history.completions[row] != .fail { additions.append(row) }
      if amount < 0, history.completions[row] == .ok { acknowledged.append(row) }
    }
    sold = acknowledged.reduce(0) { $0 &- history.amount(of: $1) }
    guard
      let found = Overdraft(
        history, takes: acknowledged, puts: additions, start: start,
        amount: { Int64(clamping: history.amount(of: $0).magnitude) })
    else { return }
    // The largest first: so few suffice.
    let largest = found.takes.sorted { (history.amount(of: $0), $0) < (history.amount(of: $1), $1) }
    var sum: Int64 = 0
    let enough = largest.prefix { row in
      guard sum <= found.supply else { return false }
      sum &-= history.amount(of: row)
      return true
    }
    worst = (found, enough.sorted())
  }
}
