// Dirty reads: somebody saw what never came to be. After Jepsen's dirty-read workload for Elasticsearch and
// CrateDB: a record that a read returned and the final reads miss was never committed.
//
//   phantom-read        a read sees a value that nobody wrote
//   failed-but-visible  a read sees a value although all that wrote it failed
//   dirty-read          a read saw a value that is gone in the end, though nobody removed it: an element
//                       that all final reads miss, or a register all of whose final values were written by
//                       something that was over before the value's write was called: the write was undone
//
// Whether the write was acknowledged does not matter: `no-lost-writes` asks that. Transactions are taken apart:
// of one that failed nothing may be seen, and of one whose writes are undone nothing was to be.

import Histories

/// What was read had happened, and stays so.
package struct NoDirtyReads: Checker {
  package static let name = "no-dirty-reads"
  package static let aliases = ["dirty-read", "dirty-reads", "failed-but-visible"]
  package static let summary =
    "no read returns a value that was never written, failed, or was later rolled back"

  package init() {}

  package func check(_ whole: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let history = whole.hasTransactions ? whole.singleSteps : whole
    var screening = Screening(history, facts)
    let groups = KeyRows(history, facts)
    let areMarked = FinalReads.areMarked(in: whole)
    for group in 0..<groups.count {
      let rows = groups[group]
      let final = FinalReads(history, rows, areMarked: areMarked).rows
      switch groups.kinds[group] {
      case .register: screening.judgeRegister(rows, final)
      case .set: screening.judgeElements(rows, final)
      case .other where rows.contains(where: { history.functions[Int($0)] == .append }):
        screening.judgeElements(rows, final)
      default: break
      }
    }
    return screening.verdict(Self.name)
  }
}

private struct Screening {
  private let history: History
  private let facts: Facts
  private var findings = Findings()
  private var judged = 0
  private var invented = 0
  private var failed = 0
  private var dirty = 0

  init(_ history: History, _ facts: Facts) {
    self.history = history
    self.facts = facts
  }

  mutating func judgeRegister(_ rows: ArraySlice<Int32>, _ final: [Int]) {
    let writes = WriteIndex(history, rows)
    let failures = WriteIndex(history, rows, failed: true)
    let last = lastEnd(of: final, ValueEnds(history, rows, seenBy: final))
    for read in reads(rows) {
      for value in history.valuesSeen(by: read) where value != facts.initial {
        judged += 1
        guard let write = writes.row(of: value) else {
          noteUnwritten(failures.row(of: value), read, value)
          continue
        }
        guard let last, last.end.precedes(write, in: history),
          writes.rows(of: value).allSatisfy({ last.end.precedes(Int($0), in: history) })
        else { continue }
        noteDirty([write, read] + last.rows, value)
      }
    }
  }

  /// When the writes of all final values were over, and the rows that show it; nil without final reads, or
  /// if nobody can say.
  private func lastEnd(of final: [Int], _ ends: ValueEnds) -> (end: LatestEnd, rows: [Int])? {
    guard let first = final.first else { return nil }
    var last = (end: LatestEnd(), rows: [first])
    for read in final {
      for value in history.valuesSeen(by: read) {
        guard let found = ends[value] else {
          // Nobody wrote it: it was there at the start, or nobody can say.
          if value == facts.initial { continue }
          return nil
        }
        if found.end.time >= last.end.time { last.rows = [found.write, read] }
        last.end.add(found.end, in: history)
      }
    }
    return last
  }

  mutating func judgeElements(_ rows: ArraySlice<Int32>, _ final: [Int]) {
    let origins = Origins(history, rows)
    var inFinal = ValueIndex()
    for read in final {
      for value in history.list(of: read) { inFinal[value] = read }
    }
    var seen = ReadElements(history)
    for read in reads(rows) {
      judged += history.listCount(of: read)
      seen.move(to: read)
      seen.review { value, times, _ in
        guard let origin = origins.done[value] else {
          for _ in 0..<times { noteUnwritten(origins.failed[value], read, value) }
          return true
        }
        guard let first = final.first, !inFinal.contains(value), !origins.removed.contains(value),
          !origins.areReplaced
        else { return false }
        if final.allSatisfy({ history.precedes(read, $0) }) {
          for _ in 0..<times { noteDirty([origin, read, first], value) }
        }
        return true
      }
    }
  }

  private func reads(_ rows: ArraySlice<Int32>) -> [Int] {
    rows.map(Int.init).filter {
      history.functions[$0] == .read && history.completions[$0] == .ok
    }
  }

  private mutating func noteUnwritten(_ failure: Int?, _ read: Int, _ value: ValueID) {
    if failure == nil { invented += 1 } else { failed += 1 }
    let history = history
    findings.add(Anomaly(unwritten: .value(value), read: read, failed: failure, of: history))
  }

  private mutating func noteDirty(_ rows: [Int], _ value: ValueID) {
    dirty += 1
    let history = history
    findings.add(
      Anomaly(
        "dirty-read", rows, of: history,
        because: .uncommitted(value: .value(value))))
  }

  func verdict(_ checker: String) -> Verdict {
    findings.verdict(
      checker, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no value was read"
        : (invented > 0 ? "never written \(invented), " : "")
          + "failed but visible \(failed), dirty \(dirty) of \(count(judged, "value")) read",
      counts: [Count("read", judged), Count("failed-but-visible", failed), Count("dirty", dirty)])
  }
}

/// Which operation put an element there, or took it away.
private struct Origins {
  private(set) var done = ValueIndex()
  private(set) var failed = ValueIndex()
  private(set) var removed = ValueIndex()
  /// Whether somebody wrote another list over all of them.
  private(set) var areReplaced = false

  init(_ history: History, _ rows: ArraySlice<Int32>) {
    for row in rows.lazy.map(Int.init) where history.functions[row] != .read {
      if history.functions[row] == .write, history.completions[row] != .fail { areReplaced = true }
      for value in history.valuesSeen(by: row) {
        switch (history.functions[row], history.completions[row]) {
        case (.insert, .fail), (.append, .fail), (.write, .fail): failed[value] = row
        case (.insert, _), (.append, _), (.write, _): if done[value] == nil { done[value] = row }
        case (.remove, .ok), (.remove, .info): removed[value] = row
        default: break
        }
      }
    }
  }
}
