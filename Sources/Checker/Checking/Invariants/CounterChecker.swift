// Counters: whether reads lie between what must have been added and what may have been added, as
// Jepsen's counter checker (jepsen.checker/counter), with decrements.
//
// Settled bounds: all increments that were acknowledged before the read was called must be in it; those
// of unknown outcome, and those that ran beside the read, may be.
// Possible bounds, which the stalest read must keep: at most all increments called before it returned,
// at least all decrements.
// Within its bounds a read must be a sum that the increments can make: by the settled bounds, of all that must be in it
// and some of those that may be.
// `counter` holds final reads to the settled bounds and others to the possible ones; `counter-bounds`,
// which is Jepsen's, holds all reads to the settled ones.

import Histories

/// Counters count what was acknowledged, once each.
package struct CounterChecker: Checker {
  package static let name = "counter"
  package static let aliases = ["counters"]
  package static let summary = "counters count every acknowledged increment, once"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    CounterReads(history, facts, allSettled: false).verdict(Self.name)
  }
}

/// Every read of a counter lies within bounds: none is stale.
package struct CounterBounds: Checker {
  package static let name = "counter-bounds"
  package static let summary = "every counter read includes all increments acknowledged before it"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    CounterReads(history, facts, allSettled: true).verdict(Self.name)
  }
}

/// The reads of all counters of a history, compared with their bounds.
struct CounterReads {
  private(set) var findings = Findings()
  private(set) var judged = 0
  /// Whether anybody changed a counter: reads alone show nothing.
  private var isChanged = false
  /// Why some counter was not judged.
  private(set) var unknown: String?
  private var below = 0
  private var above = 0
  /// Reads of what is no integer.
  private var uncounted = 0

  /// Judges; only final reads by settled bounds, or all.
  init(_ history: History, _ facts: Facts, allSettled: Bool, onlyFinal: Bool = false) {
    let areMarked = FinalReads.areMarked(in: history)
    let groups = KeyRows(history, facts)
    for group in groups.groups(.counter) {
      if let reason = history.uncountable(groups[group], start: facts.counterStart) {
        unknown = unknown ?? reason
        continue
      }
      let sums = CounterSums(history, groups[group])
      isChanged = isChanged || !sums.increments.isEmpty
      let final = FinalReads(history, groups[group], areMarked: areMarked).rows
      // Increments called so far that may still have run.
      var running: [Int] = []
      for (place, row) in groups[group].enumerated() {
        let row = Int(row)
        if history.mayAdd(row) { running.append(row) }
        guard history.functions[row] == .read, history.completions[row] == .ok else { continue }
        let isFinal = firstIndex(in: final, notBelow: row) < firstIndex(in: final, above: row)
        if onlyFinal, !isFinal { continue }
        let isSettled = isFinal || allSettled
        judged += 1
        guard let seen = history.count(seenBy: row, start: facts.counterStart) else {
          uncounted += 1
          complain(history, row, sums, .noSum(read: .row(row), increments: sums.increments.count))
          continue
        }
        let found = findings.count
        judge(history, row, seen, isSettled, sums, facts)
        guard findings.count == found else { continue }
        let value = seen &- facts.counterStart
        if isSettled {
          running.removeAll { history.end(of: $0) < history.calls[row] }
          judgeSettled(history, row, value, sums, running, groups[group].dropFirst(place + 1))
        } else if !isSum(value, of: sums.possible, history, row) {
          complain(history, row, sums, .noSum(read: .row(row), increments: sums.increments.count))
        }
      }
    }
  }

  /// Returns false if no increments make a value. After a search has given up, the verdict cannot be "holds", and no more are made.
  private mutating func isSum(
    _ value: Int64, of sums: PossibleSums, _ history: History, _ read: Int
  ) -> Bool {
    guard unknown == nil else { return sums.contains(value) }
    if let isSum = sums.decide(value) { return isSum }
    unknown =
      "the search for increments that add up to the value of \(history.reference(to: read)) gave up"
    return true
  }

  /// A read within its bounds, of all that was acknowledged and some of what ran beside it or may happen at any time.
  private mutating func judgeSettled(
    _ history: History, _ row: Int, _ value: Int64, _ sums: CounterSums, _ running: [Int],
    _ later: ArraySlice<Int32>
  ) {
    let beside = later.lazy.map(Int.init).prefix { history.calls[$0] <= history.returns[row] }
      .filter(history.mayAdd)
    let others =
      running.filter { !history.precedes($0, row) } + beside.filter { !history.precedes(row, $0) }
    let known = sums.acknowledged(before: row)
    guard !isSum(value &- known, of: PossibleSums(of: others.map(history.amount)), history, row)
    else {
      return
    }
    complain(
      history, row, sums,
      .noSum(read: .row(row), increments: others.count, acknowledged: known)
    )
  }

  private mutating func judge(
    _ history: History, _ row: Int, _ value: Int64, _ isSettled: Bool, _ sums: CounterSums,
    _ facts: Facts
  ) {
    let bounds = isSettled ? sums.finalBounds(of: row) : sums.possibleBounds(of: row)
    let low = facts.counterStart &+ bounds.low
    let high = facts.counterStart &+ bounds.high
    guard value < low || value > high else { return }
    if value < low { below += 1 } else { above += 1 }
    let name =
      isSettled ? (value < low ? "lost-increment" : "extra-increment") : "impossible-count"
    let seen = value &- facts.counterStart
    findings.add(
      Anomaly(
        name, sums.evidence(row, seen: seen, isTooLow: value < low) + [row], of: history,
        because: .outOfBounds(read: .row(row), least: low, most: high)))
  }

  /// Within bounds there are counts that nobody can have made: no 7 of two increments by 5.
  private mutating func complain(
    _ history: History, _ row: Int, _ sums: CounterSums, _ reason: Reason
  ) {
    findings.add(
      Anomaly(
        "impossible-count", sums.increments + [row], of: history,
        because: reason))
  }

  func verdict(_ checker: String) -> Verdict {
    findings.verdict(
      checker, judged: isChanged || findings.count > 0 ? judged : 0, unknown: unknown,
      summary: judged == 0 || !isChanged
        ? "no counter was both updated and read"
        : below + above == 0
          ? "\(count(judged - uncounted, "read")) within bounds"
          : "\(below) below and \(above) above their bounds, of \(count(judged, "read"))",
      counts: [Count("reads", judged), Count("below", below), Count("above", above)])
  }
}

extension History {
  /// Whether a row is an increment that may have happened.
  fileprivate func mayAdd(_ row: Int) -> Bool {
    functions[row] == .increment && completions[row] != .fail
  }
}

/// What one counter's increments make by the time of a read.
struct CounterSums {
  /// More increments nobody wants in a witness.
  private static let mostShown = 1_000

  private let history: History
  private let rows: ArraySlice<Int32>
  /// Increments that may have happened.
  let increments: [Int]
  /// All that some of them make.
  let possible: PossibleSums
  /// Those up and those down: acknowledged ones by their returns, and all by their calls.
  private let returned: (up: RunningSums, down: RunningSums)
  private let called: (up: RunningSums, down: RunningSums)

  init(_ history: History, _ rows: ArraySlice<Int32>) {
    self.history = history
    self.rows = rows
    increments = rows.map(Int.init).filter(history.mayAdd)
    possible = PossibleSums(of: increments.map(history.amount))
    func sums(
      _ rows: [Int], by times: KeyPath<History, [Int64]>
    ) -> (up: RunningSums, down: RunningSums) {
      func sums(_ rows: [Int]) -> RunningSums {
        RunningSums(history, rows, by: times) { history.amount(of: $0) }
      }
      return (
        sums(rows.filter { history.amount(of: $0) > 0 }),
        sums(rows.filter { history.amount(of: $0) < 0 })
      )
    }
    returned = sums(increments.filter { history.completions[$0] == .ok }, by: \.returns)
    called = sums(increments, by: \.calls)
  }

  /// The increments that show that a read is out of bounds: as few as possible of those acknowledged before it that
  /// are more than it saw, or less; if none are needed one of all.
  func evidence(_ read: Int, seen: Int64, isTooLow: Bool) -> [Int] {
    let known = increments.filter {
      history.completions[$0] == .ok && history.precedes($0, read)
    }
    let largest = known.sorted {
      (history.amount(of: $1).magnitude, $0) < (history.amount(of: $0).magnitude, $1)
    }
    var shown: [Int] = []
    var sum: Int64 = 0
    for row in largest where isTooLow == (history.amount(of: row) > 0) {
      if !shown.isEmpty, isTooLow ? sum > seen : sum < seen { break }
      sum &+= history.amount(of: row)
      shown.append(row)
    }
    if shown.isEmpty { return history.change(among: rows) }
    return shown.prefix(CounterSums.mostShown).sorted()
  }

  /// What was acknowledged before a read was called.
  func acknowledged(before read: Int) -> Int64 {
    returned.up.sum(preceding: read) &+ returned.down.sum(preceding: read)
  }

  /// Bounds that even the stalest read must keep.
  func possibleBounds(of read: Int) -> (low: Int64, high: Int64) {
    (called.down.sum(notAfter: read), called.up.sum(notAfter: read))
  }

  /// Bounds of a read that sees everything that was acknowledged before it.
  func finalBounds(of read: Int) -> (low: Int64, high: Int64) {
    let most = possibleBounds(of: read)
    return (
      returned.up.sum(preceding: read) &+ most.low, returned.down.sum(preceding: read) &+ most.high
    )
  }
}
