// Lists to which everybody appends: no element is lost, doubled or out of nowhere, and there is one order of
// all elements that every read agrees with. Where an element comes is the list's own affair: beside others it
// may come before or after them, but not so for one reader and otherwise for another.
//
// The order is that of the strong list specification (Attiya, Burckhardt, Gotsman, Morrison, Yang and
// Zawirski, "Specification and Complexity of Collaborative Text Editing", 2016, section 3): elements that
// were removed keep their place in it. Of values that were appended more than once nobody can tell which is
// which, so that only their number counts. Staleness is no violation; that is for `linearizable` to say.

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
      var reads: [Int] = []
      for row in rows.lazy.map(Int.init)
      where history.functions[row] == .read && history.completions[row] == .ok {
        judged += history.list(of: row).count
        screen(history, row, elements, &findings)
        reads.append(row)
      }
      for read in FinalReads(history, rows, areMarked: areMarked).rows {
        judged += elements.values.count
        judgeFinal(history, read, elements, &findings)
      }
      if let anomaly = ListOrder(history, reads, elements).anomaly() { findings.add(anomaly) }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no list was read" : "\(count(judged, "element")) compared, in one order")
  }

  /// Elements that are there more often than they were appended by the time a read returned.
  private func screen(
    _ history: History, _ read: Int, _ elements: ListElements, _ findings: inout Findings
  ) {
    for (value, times) in occurrences(history.list(of: read)) {
      let life = elements[value]
      let begun = life?.appends.filter { !history.precedes(read, $0) } ?? []
      guard times > begun.count else { continue }
      let value = Term.value(value)
      if !begun.isEmpty {
        findings.add(
          Anomaly(
            "duplicate-element", begun + [read], of: history,
            because: .repeated(value: value, times: times, writes: begun.count)))
      } else if let later = life?.appends.first {
        findings.add(Anomaly(early: value, read: read, write: later, of: history))
      } else {
        findings.add(
          Anomaly(
            "phantom-element", unwritten: value, read: read, failed: life?.failed, of: history))
      }
    }
  }

  /// Each value of a list with how often it is there, in the order in which they come.
  private func occurrences(_ list: some Sequence<ValueID>) -> [(value: ValueID, times: Int)] {
    var places = ValueIndex()
    var found: [(value: ValueID, times: Int)] = []
    for value in list {
      if let place = places[value] {
        found[place].times += 1
      } else {
        places[value] = found.count
        found.append((value, 1))
      }
    }
    return found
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

/// Whether some order of a list's elements agrees with all reads: whether "comes before, in some read" has no
/// cycle.
struct ListOrder {
  private let history: History
  private let elements: ListElements
  /// What each read saw, without elements that cannot be told from others.
  private let reads: [(row: Int, values: [ValueID])]

  init(_ history: History, _ rows: [Int], _ elements: ListElements) {
    self.history = history
    self.elements = elements
    reads = rows.map { row in
      var seen: Set<ValueID> = []
      var doubled: Set<ValueID> = []
      for value in history.list(of: row) where !seen.insert(value).inserted {
        doubled.insert(value)
      }
      let told = history.list(of: row).filter { value in
        elements[value]?.appends.count == 1 && !doubled.contains(value)
      }
      return (row, told)
    }
  }

  /// Reads that agree on no order.
  func anomaly() -> Anomaly? { disagreement() ?? cycle() }

  /// A read that has two elements the other way round than the longest read: the common case, in one pass.
  private func disagreement() -> Anomaly? {
    guard let longest = reads.max(by: { $0.values.count < $1.values.count }) else { return nil }
    var places = ValueIndex()
    for (place, value) in longest.values.enumerated() { places[value] = place }
    for read in reads {
      var last: (place: Int, value: ValueID)?
      for value in read.values {
        guard let place = places[value] else { continue }
        if let last, place < last.place {
          return anomaly([(value, last.value, longest.row), (last.value, value, read.row)])
        }
        last = (place, value)
      }
    }
    return nil
  }

  /// A cycle of elements, each before the next in some read.
  private func cycle() -> Anomaly? {
    var graph = OrderGraph(nodeRows: [])
    var nodes: [ValueID: Int] = [:]
    var values: [ValueID] = []
    // Most reads have the same neighbours: each pair once.
    var known: Set<Int> = []
    for read in reads {
      var last: Int?
      for value in read.values {
        let next = nodes[value] ?? graph.addNode()
        if next == values.count {
          nodes[value] = next
          values.append(value)
        }
        if let last, known.insert(last << 32 | next).inserted {
          graph.addEdge(last, next, row: read.row)
        }
        last = next
      }
    }
    return graph.cycles().first.map { cycle in
      anomaly(cycle.map { (values[$0.source], values[$0.target], $0.row) })
    }
  }

  /// The reads that have each first element before the second.
  private func anomaly(_ links: [(first: ValueID, second: ValueID, read: Int)]) -> Anomaly {
    var rows: Set<Int> = []
    for link in links {
      rows.insert(link.read)
      for value in [link.first, link.second] { rows.formUnion(elements[value]?.appends ?? []) }
    }
    let claims = links.map {
      Reason.listedBefore(read: .row($0.read), first: .value($0.first), second: .value($0.second))
    }
    return Anomaly(
      "incompatible-order", Array(rows), of: history,
      because: claims + [.circular(members: links.map { .value($0.first) })])
  }
}
