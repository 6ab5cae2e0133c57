// Banks: money moves between accounts and is neither made nor lost. Each read that covers all accounts
// must find the same total; a snapshot taken in the middle of a transfer, or a lost half of one, does
// not, nor does a read that lacks an account with money in it. After Jepsen's bank workload.

import Histories

/// Transfers conserve money, in every read.
package struct BankChecker: Checker {
  package static let name = "bank"
  package static let aliases = ["conservation"]
  package static let summary = "transfers conserve the total of all accounts"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let answered = (0..<history.count).filter {
      history.functions[$0] == .read && history.completions[$0] == .ok
    }
    // Where others find accounts, to find nothing is to find no money.
    let banks = Set(answered.filter { history.shapes[$0] == .map }.map { history.keys[$0] })
    let reads = answered.filter {
      history.shapes[$0] == .map
        || history.shapes[$0] == .none && !facts.emptyReadsSayNothing
          && banks.contains(history.keys[$0])
    }
    let widest = reads.reduce(0) { max($0, history.list(of: $1).count / 2) }
    let accounts = facts.accounts > 0 ? facts.accounts : widest
    var findings = Findings()
    var unknown: String?
    var sums: [Sum] = []
    for read in reads {
      let balances = balances(history, read)
      let numbers = balances.compactMap(history.number)
      if numbers.count == balances.count {
        sums.append(
          Sum(
            read: read, accounts: numbers.count, total: numbers.reduce(0) { $0 + Int128($1) },
            least: numbers.min() ?? 0))
      } else if balances.contains(History.nothing) {
        findings.add(
          Anomaly(
            "nil-balance", [read], of: history, because: .nilBalance(read: .row(read))))
      } else {
        unknown = unknown ?? "\(history.reference(to: read)) read a balance that is not an integer"
      }
    }
    let whole = sums.filter { $0.accounts >= max(1, accounts) }
    let standard =
      facts.total.map { (total: Int128($0), read: Int?.none) } ?? BankChecker.usual(whole)
    for sum in sums {
      if let standard, sum.total != standard.total {
        findings.add(
          sum.accounts >= accounts
            ? wrongTotal(history, sum, standard)
            : Anomaly(
              "missing-account", [sum.read] + (standard.read.map { [$0] } ?? []), of: history,
              because: .missingAccounts(
                read: .row(sum.read), found: sum.accounts, of: accounts, sum: sum.total,
                total: standard.total)))
      }
      if !facts.allowsNegative, sum.least < 0 {
        findings.add(
          Anomaly(
            "negative-balance", [sum.read], of: history,
            because: .negativeBalance(read: .row(sum.read), balance: sum.least)))
      }
    }
    // One read agrees with itself whatever it holds.
    let compared = standard == nil ? 0 : facts.total == nil ? sums.count - 1 : sums.count
    let told = facts.total == nil ? ", inferred from the reads (set it with --total)" : ""
    return findings.verdict(
      Self.name, judged: compared, unknown: unknown,
      summary: compared == 0
        ? (whole.isEmpty
          ? "no read of all accounts"
          : "only one read of all accounts, and no expected total (set it with --total)")
        : "\(count(sums.count, "read")) conserve a total of \(standard?.total ?? 0)\(told)")
  }

  /// What a read found.
  private struct Sum {
    let read: Int
    /// Some leave out accounts that hold 0.
    let accounts: Int
    let total: Int128
    let least: Int64
  }

  /// The balances that a read returned.
  private func balances(_ history: History, _ read: Int) -> [ValueID] {
    let list = history.list(of: read)
    return stride(from: list.startIndex + 1, to: list.endIndex, by: 2).map { list[$0] }
  }

  /// The total that most reads found, of equally many the one found first, and the first read that found it: the first
  /// read of all may be the wrong one.
  private static func usual(_ sums: [Sum]) -> (total: Int128, read: Int?)? {
    var votes: [Int128: Int] = [:]
    for sum in sums { votes[sum.total, default: 0] += 1 }
    let most = votes.values.max()
    return sums.first { votes[$0.total] == most }.map { ($0.total, $0.read) }
  }

  private func wrongTotal(
    _ history: History, _ sum: Sum, _ standard: (total: Int128, read: Int?)
  ) -> Anomaly {
    Anomaly(
      "wrong-total", [sum.read] + (standard.read.map { [$0] } ?? []), of: history,
      because: .wrongTotal(
        read: .row(sum.read), sum: sum.total, total: standard.total,
        usual: standard.read.map(Term.row)))
  }
}
