// Exactly once under retry: each operation takes effect once, however often its client had to send it.
//
// Of lists, to which each operation appends a value of its own, every read tells which effects there are:
// one that is there more often than operations may have put it there was applied twice. Of counters, final
// reads that exceed all that was asked for tell the same of their sum.
// What was acknowledged must be there in the end. Retries are the client's own business: only their effect
// shows in a history. (Helland, "Life beyond Distributed Transactions", 2007, section 4; Redis Labs and
// Kafka both learned it from duplicates after a timeout.)

import Histories

/// Each operation takes effect once.
package struct ExactlyOnce: Checker {
  package static let name = "exactly-once"
  package static let aliases = ["idempotent"]
  package static let summary = "each operation takes effect exactly once, even if it is retried"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let counters = CounterReads(history, facts, allSettled: true, onlyFinal: true)
    var findings = counters.findings
    var totals = Totals()
    let areMarked = FinalReads.areMarked(in: history)
    let groups = KeyRows(history)
    for group in 0..<groups.count {
      let rows = groups[group]
      let ledger = Ledger(history, rows)
      guard !ledger.entries.isEmpty else { continue }
      totals.operations += ledger.entries.reduce(0) { $0 + $1.acknowledged.count }
      var reads = ReadElements(history)
      for row in rows.lazy.map(Int.init)
      where history.functions[row] == .read && history.completions[row] == .ok {
        totals.reads += 1
        reads.move(to: row)
        reads.review { value, times, _ in
          judge(history, row, value, times, ledger[value], &totals, &findings)
        }
      }
      for read in FinalReads(history, rows, areMarked: areMarked).rows {
        judgeFinal(history, read, ledger, &totals, &findings)
      }
    }
    let judged = totals.reads + counters.judged
    return findings.verdict(
      Self.name, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0 ? "no read observed the effect of an operation" : totals.text,
      counts: totals.counts)
  }

  /// Reports an effect that is there too often, or out of nowhere. Returns whether the next read would be wrong in the same way.
  private func judge(
    _ history: History, _ read: Int, _ value: ValueID, _ times: Int, _ entry: Ledger.Entry?,
    _ totals: inout Totals, _ findings: inout Findings
  ) -> Bool {
    let attempts = entry?.attempts ?? []
    guard !attempts.isEmpty else {
      findings.add(
        Anomaly(
          "phantom-effect", unwritten: .value(value), read: read, failed: entry?.failed, of: history
        ))
      return true
    }
    if times > attempts.count, totals.doubled.insert(attempts[0]).inserted {
      findings.add(
        Anomaly(
          "applied-twice", attempts + [read], of: history,
          because: .repeated(value: .value(value), times: times, writes: attempts.count)))
    }
    return false
  }

  /// Acknowledged operations without effect.
  private func judgeFinal(
    _ history: History, _ read: Int, _ ledger: Ledger, _ totals: inout Totals,
    _ findings: inout Findings
  ) {
    let present = Set(history.list(of: read))
    for entry in ledger.entries where !present.contains(entry.value) {
      let lost = entry.acknowledged.first { history.precedes($0, read) }
      guard let lost, totals.lost.insert(lost).inserted else { continue }
      findings.add(
        Anomaly(
          "never-applied", [lost, read], of: history,
          because: .missing(write: .row(lost), value: .value(entry.value), read: .row(read))))
    }
  }
}

private struct Totals {
  var operations = 0
  var reads = 0
  /// Operations that took effect twice, and that took none; each counted once, whatever reads show it.
  var doubled: Set<Int> = []
  var lost: Set<Int> = []

  var counts: [Count] {
    [
      Count("acknowledged", operations), Count("applied-twice", doubled.count),
      Count("never-applied", lost.count),
    ]
  }

  var text: String {
    "applied twice \(doubled.count), never applied \(lost.count) of "
      + count(operations, "acknowledged operation")
  }
}

/// The operations on one list, by the value that each appends.
private struct Ledger {
  struct Entry {
    let value: ValueID
    /// Appends that may have happened, and those acknowledged.
    var attempts: [Int] = []
    var acknowledged: [Int] = []
    var failed: Int?
  }
  private(set) var entries: [Entry] = []
  private var places = ValueIndex()

  init(_ history: History, _ rows: ArraySlice<Int32>) {
    for row in rows.lazy.map(Int.init)
    where history.functions[row] == .append && history.shapes[row] == .scalar {
      let value = history.values[row]
      let place = places[value] ?? entries.count
      if place == entries.count {
        places[value] = place
        entries.append(Entry(value: value))
      }
      switch history.completions[row] {
      case .ok:
        entries[place].attempts.append(row)
        entries[place].acknowledged.append(row)
      case .info: entries[place].attempts.append(row)
      case .fail: entries[place].failed = row
      }
    }
  }

  subscript(value: ValueID) -> Entry? { places[value].map { entries[$0] } }
}
