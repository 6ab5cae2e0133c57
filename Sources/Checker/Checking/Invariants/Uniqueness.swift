// One winner per name: a user name, a seat, a primary key. A claim is a compare-and-set from a value that
// nobody writes: what the register held at first. Once somebody has won it can never hold that value
// again, so at most one claim can succeed. If nothing but such claims changes the register, all reads that
// see it taken must see the same winner, too, and it is the one who was told so.
//
// The invariant is the textbook one that no coordination-free execution can keep (Bailis et al.,
// "Coordination Avoidance in Database Systems", 2014, section 4.2).

import Histories

/// A name is given to one claimant.
package struct Uniqueness: Checker {
  package static let name = "uniqueness"
  package static let aliases = ["unique"]
  package static let summary = "at most one client succeeds in claiming each name"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var names = 0
    var won = 0
    var twice = 0
    let groups = KeyRows(history)
    for group in groups.groups(.register) {
      guard let claims = Claims(history, groups[group]) else { continue }
      names += 1
      let witnesses = claims.winners(history, facts)
      won += witnesses.isEmpty ? 0 : 1
      for read in claims.phantoms(history, facts) {
        findings.add(
          Anomaly(
            "phantom-winner", [read], of: history,
            because: .unclaimed(read: .row(read))))
      }
      guard let first = witnesses.first else { continue }
      if witnesses.count > 1 { twice += 1 }
      for other in witnesses.dropFirst() {
        findings.add(
          Anomaly(
            "two-winners", first.rows + other.rows, of: history,
            because: .twoWinners(
              key: .key(groups.keys[group]), one: .value(first.user), other: .value(other.user))))
      }
    }
    return findings.verdict(
      Self.name, judged: won,
      unknown: history.valueOutOfNowhere(facts, startsAnywhere: true),
      summary: won == 0
        ? "no name was claimed" : "granted twice \(twice) of \(count(won, "name")) claimed",
      counts: [Count("names", names), Count("claimed", won), Count("given-twice", twice)])
  }
}

/// The claims of one name.
private struct Claims {
  private let rows: ArraySlice<Int32>
  /// What the register held at first.
  private let free: ValueID
  private let claims: [Int]
  /// Whether nothing but claims changes the register.
  private let isAlone: Bool

  /// Nil if no operation is a claim.
  init?(_ history: History, _ rows: ArraySlice<Int32>) {
    self.rows = rows
    var written: Set<ValueID> = []
    for row in rows.lazy.map(Int.init) where history.completions[row] != .fail {
      if let value = history.writtenValue(of: row) { written.insert(value) }
    }
    let changes = rows.map(Int.init).filter {
      history.completions[$0] != .fail && history.writtenValue(of: $0) != nil
    }
    let swaps = changes.filter {
      history.functions[$0] == .compareAndSet && !written.contains(history.expected(of: $0))
    }
    // One that nobody answered may have expected anything.
    guard let first = swaps.first(where: { history.completions[$0] == .ok }) ?? swaps.first else {
      return nil
    }
    let free = history.expected(of: first)
    self.free = free
    claims = swaps.filter { history.expected(of: $0) == free }
    isAlone = claims.count == changes.count
  }

  /// Everybody who has won, each with what shows it: a claim that was acknowledged, or one of unknown
  /// outcome and a read.
  func winners(_ history: History, _ facts: Facts) -> [(user: ValueID, rows: [Int])] {
    var winners: [(user: ValueID, rows: [Int])] = []
    for row in claims where history.completions[row] == .ok {
      winners.append((history.values[row], [row]))
    }
    for (user, read) in usersSeen(history, facts)
    where !winners.contains(where: { $0.user == user }) {
      guard let claim = claims.first(where: { history.values[$0] == user }) else { continue }
      winners.append((user, [claim, read]))
    }
    return winners
  }

  /// Reads that see the name taken by nobody whose claim may have succeeded.
  func phantoms(_ history: History, _ facts: Facts) -> [Int] {
    let claimed = Set(claims.map { history.values[$0] })
    return usersSeen(history, facts).filter { !claimed.contains($0.user) }.map(\.row)
  }

  /// Whom reads see as winner; nobody, if others than claims change the register.
  private func usersSeen(_ history: History, _ facts: Facts) -> [(user: ValueID, row: Int)] {
    guard isAlone else { return [] }
    return rows.map(Int.init).flatMap { row -> [(user: ValueID, row: Int)] in
      guard history.functions[row] == .read, history.completions[row] == .ok else { return [] }
      return history.valuesSeen(by: row).filter { $0 != free && $0 != facts.initial }.map {
        ($0, row)
      }
    }
  }
}
