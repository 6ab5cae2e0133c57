// Lists to which everybody appends: no element is lost, doubled or out of nowhere, and there is one order of
// all elements that every read agrees with. Where an element comes is the list's own affair: beside others it
// may come before or after them, but not so for one reader and otherwise for another.
//
// The order is that of the strong list specification (Attiya, Burckhardt, Gotsman, Morrison, Yang and
// Zawirski, "Specification and Complexity of Collaborative Text Editing", 2016, section 3): elements that
// were removed keep their place in it. Of values that were appended more than once nobody can tell which is
// which, so their number counts, and their positions in a read that has all of them. Staleness is no violation;
// that is for `linearizable` to say.

import Histories

/// No element of a list is lost, doubled or out of nowhere, and reads agree on one order.
package struct ListChecker: Checker {
  package static let name = "list"
  package static let aliases = ["lists"]
  package static let summary =
    "no list element is lost, duplicated or unexpected, and all reads agree on one order"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var judged = 0
    let areMarked = FinalReads.areMarked(in: history)
    let groups = KeyRows(history)
    for group in 0..<groups.count where groups.kinds[group] == .other {
      let rows = groups[group]
      let elements = ListElements(history, rows)
      guard !elements.values.isEmpty else { continue }
      let copies = RepeatedElements(history, elements)
      var reads: [Int] = []
      var seen = ReadElements(history)
      for row in rows.lazy.map(Int.init)
      where history.functions[row] == .read && history.completions[row] == .ok {
        judged += history.listCount(of: row)
        seen.move(to: row)
        seen.review { value, times, _ in
          screen(history, row, value, times, elements[value], &findings)
        }
        reads.append(row)
      }
      for read in FinalReads(history, rows, areMarked: areMarked).rows {
        judged += elements.values.count
        judgeFinal(history, read, elements, &findings)
        copies?.findLosses(in: read, &findings)
      }
      if let anomaly = ListOrder.anomaly(history, reads, elements)
        ?? copies?.disagreement(among: reads)
      {
        findings.add(anomaly)
      }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no list was read" : "\(count(judged, "element")) compared, in one order")
  }

  /// Reports an element that is there more often than it was appended by the time a read returned. Returns whether that can be so
  /// for a later read.
  private func screen(
    _ history: History, _ read: Int, _ value: ValueID, _ times: Int, _ life: ListElements.Life?,
    _ findings: inout Findings
  ) -> Bool {
    let appends = life?.appends ?? []
    if times <= appends.count, history.calls[appends[times - 1]] < history.calls[read] {
      return false
    }
    let begun = appends.filter { !history.precedes(read, $0) }
    guard times > begun.count else { return true }
    let value = Term.value(value)
    if !begun.isEmpty {
      findings.add(
        Anomaly(
          "duplicate-element", begun + [read], of: history,
          because: .repeated(value: value, times: times, writes: begun.count)))
    } else if let later = appends.first {
      findings.add(Anomaly(early: value, read: read, write: later, of: history))
    } else {
      findings.add(
        Anomaly("phantom-element", unwritten: value, read: read, failed: life?.failed, of: history))
    }
    return true
  }

  /// Acknowledged elements that a final read misses and that nobody may have removed.
  private func judgeFinal(
    _ history: History, _ read: Int, _ elements: ListElements, _ findings: inout Findings
  ) {
    let present = Set(history.list(of: read))
    for (value, life) in zip(elements.values, elements.lives)
    where !life.mayBeRemoved && !present.contains(value) {
      let append = life.acknowledged.first { history.precedes($0, read) }
      guard let append else { continue }
      findings.add(
        Anomaly(
          "lost-element", [append, read], of: history,
          because: .missing(write: .row(append), value: .value(value), read: .row(read))))
    }
  }
}

/// What is known of each element of one list.
struct ListElements {
  struct Life {
    /// Appends that may have happened, and those that were acknowledged.
    var appends: [Int] = []
    var acknowledged: [Int] = []
    var failed: Int?
    var mayBeRemoved = false
  }
  private(set) var values: [ValueID] = []
  private(set) var lives: [Life] = []
  private var places = ValueIndex()

  init(_ history: History, _ rows: ArraySlice<Int32>) {
    for row in rows.lazy.map(Int.init) where history.shapes[row] == .scalar {
      let completion = history.completions[row]
      switch history.functions[row] {
      case .append:
        let place = place(history.values[row])
        if completion == .fail {
          lives[place].failed = row
        } else {
          lives[place].appends.append(row)
        }
        if completion == .ok { lives[place].acknowledged.append(row) }
      case .remove where completion != .fail:
        lives[place(history.values[row])].mayBeRemoved = true
      default: break
      }
    }
  }

  subscript(value: ValueID) -> Life? { places[value].map { lives[$0] } }

  private mutating func place(_ value: ValueID) -> Int {
    if let place = places[value] { return place }
    places[value] = values.count
    values.append(value)
    lives.append(Life())
    return values.count - 1
  }
}
