// Finds reads of a list that have its elements in incompatible orders, for `ListChecker`.

import Histories

/// Whether some order of a list's elements agrees with all reads: whether "comes before, in some read" has no
/// cycle.
struct ListOrder {
  private let history: History
  private let elements: ListElements
  /// What each read saw, without elements that cannot be told from others.
  private let reads: [(row: Int, values: [ValueID])]

  /// Finds reads that agree on no order. Only the reads that may be involved are compared element by element.
  static func anomaly(_ history: History, _ rows: [Int], _ elements: ListElements) -> Anomaly? {
    var (graph, fold) = (Neighbours(), ListFold<(first: ValueID, last: ValueID)?>(history))
    for row in rows {
      _ = fold.summary(of: row) { part in
        let told = part.filter { elements[$0]?.appends.count == 1 }
        graph.add(told, in: row)
        return told.first.map { ($0, told[told.endIndex - 1]) }
      } join: { one, other in
        guard let one, let other else { return one ?? other }
        graph.add([one.last, other.first], in: row)
        return (one.first, other.last)
      }
    }
    guard let cycle = graph.cycle() else { return nil }
    let longest = rows.max { history.listCount(of: $0) < history.listCount(of: $1) }
    let suspects = Set(cycle.map(\.read) + [longest].compactMap { $0 }).sorted()
    // An element that a read has twice makes a cycle that is no disagreement.
    return ListOrder(history, suspects, elements).anomaly()
      ?? ListOrder(history, rows, elements).anomaly()
  }

  private init(_ history: History, _ rows: [Int], _ elements: ListElements) {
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

  private func anomaly() -> Anomaly? { disagreement() ?? cycle() }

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
    var graph = Neighbours()
    for read in reads { graph.add(read.values, in: read.row) }
    return graph.cycle().map(anomaly)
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

/// Which element directly follows which, with the first read that shows it.
private struct Neighbours {
  private var graph = OrderGraph(nodeRows: [])
  private var nodes = ValueIndex()
  private var values: [ValueID] = []
  private var known: Set<Int> = []
  /// For each node, the successor that was added last. Most reads repeat it.
  private var successors: [Int] = []

  mutating func add(_ list: some Sequence<ValueID>, in read: Int) {
    var last: Int?
    for value in list {
      let next = nodes[value] ?? graph.addNode()
      if next == values.count {
        nodes[value] = next
        values.append(value)
        successors.append(-1)
      }
      if let last, successors[last] != next {
        successors[last] = next
        if known.insert(last << 32 | next).inserted { graph.addEdge(last, next, row: read) }
      }
      last = next
    }
  }

  func cycle() -> [(first: ValueID, second: ValueID, read: Int)]? {
    graph.cycles().first?.map { (values[$0.source], values[$0.target], $0.row) }
  }
}
