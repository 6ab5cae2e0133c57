// Referential integrity across keys: whoever sees an order sees its items. An order is an insert of a list
// whose first element is the order and whose rest are the items it refers to; a read returns all that it
// saw, orders and items. Items without their order are orphans and allowed: that is how one writes an order
// safely where there are no transactions.
//
// In a transaction the first of several inserts is the order, and the others, be it into other sets, are its
// items; whoever reads in a transaction is only asked for items of the sets that it looked into.
//
// The example is that of Bailis et al., "Scalable Atomic Visibility with RAMP Transactions", 2014,
// section 2.1 (foreign key constraints).

import Histories

/// What refers is never seen without what it refers to.
package struct ReferentialIntegrity: Checker {
  package static let name = "referential-integrity"
  package static let aliases = ["foreign-keys"]
  package static let summary =
    "a read that returns an order also returns all its items (foreign keys hold)"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var judged = 0
    var dangling = 0
    var reads = 0
    let groups = KeyRows(history)
    for group in 0..<groups.count {
      let orders = Orders(history, groups[group])
      guard !orders.isEmpty else { continue }
      var seen = ReadElements(history)
      var ordersSeen = 0
      for read in groups[group].lazy.map(Int.init)
      where history.functions[read] == .read && history.completions[read] == .ok {
        for change in seen.move(to: read) {
          if orders.contains(change.value) { ordersSeen += change.after - change.before }
          for order in orders.ofItem[change.value] ?? [] where change.after == 0 {
            seen.watch(order)
          }
        }
        judged += ordersSeen
        reads += min(1, ordersSeen)
        seen.review { value, times, seen in
          guard let all = orders.inserts[value] else {
            guard let failed = orders.failed[value] else { return false }
            for _ in 0..<times {
              findings.add(
                Anomaly(unwritten: .value(value), read: read, failed: failed, of: history))
            }
            return true
          }
          let inserts = history.sources(all, of: read)
          let missing = inserts.map {
            history.list(of: $0).dropFirst().filter { seen.times($0) == 0 }
          }
          // Which of several inserts a read may have seen depends on its time.
          guard !missing.contains(where: \.isEmpty) else { return all.count > 1 }
          dangling += times
          for _ in 0..<times {
            findings.add(
              Anomaly(
                "dangling-reference", inserts + [read], of: history,
                because: .dangling(read: .row(read), value: .value(value), without: missing[0])))
          }
          return true
        }
      }
    }
    let orders = TransactionOrders(history)
    for read in orders.isEmpty ? 0..<0 : 0..<history.count where history.completions[read] == .ok {
      let judgedBefore = judged
      for sight in orders.sights(of: read) {
        judged += 1
        if sight.isFailed {
          findings.add(
            Anomaly(unwritten: .value(sight.order), read: read, failed: sight.insert, of: history))
        } else if !sight.missing.isEmpty {
          dangling += 1
          findings.add(
            Anomaly(
              "dangling-reference", [sight.insert, read], of: history,
              because: .dangling(
                read: .row(read), value: .value(sight.order), without: sight.missing)))
        }
      }
      reads += judged > judgedBefore ? 1 : 0
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no read returned an order"
        : "dangling \(dangling) of \(judged) orders seen in \(count(reads, "read"))",
      counts: [Count("seen", judged), Count("dangling", dangling), Count("reads", reads)])
  }
}

extension History {
  /// Those of an order's inserts that a read may have seen; all, if it was over before any was called.
  fileprivate func sources(_ inserts: [Int], of read: Int) -> [Int] {
    let begun = inserts.filter { !precedes(read, $0) }
    return begun.isEmpty ? inserts : begun
  }
}

/// Which inserts placed which order, looked up and never iterated. Who sees an order may have seen any of them.
private struct Orders {
  private(set) var inserts: [ValueID: [Int]] = [:]
  private(set) var failed: [ValueID: Int] = [:]
  /// The orders that refer to each item.
  private(set) var ofItem: [ValueID: [ValueID]] = [:]

  var isEmpty: Bool { inserts.isEmpty && failed.isEmpty }

  func contains(_ order: ValueID) -> Bool { inserts[order] != nil || failed[order] != nil }

  init(_ history: History, _ rows: ArraySlice<Int32>) {
    for row in rows.lazy.map(Int.init)
    where history.functions[row] == .insert && history.shapes[row] == .list {
      guard let order = history.list(of: row).first else { continue }
      if history.completions[row] == .fail {
        failed[order] = row
      } else {
        inserts[order, default: []].append(row)
        for item in history.list(of: row).dropFirst() { ofItem[item, default: []].append(order) }
      }
    }
  }
}

/// The same for transactions.
private struct TransactionOrders {
  /// An order that a read saw.
  struct Sight {
    var order: ValueID
    var insert: Int
    var isFailed: Bool
    /// Its items that are not where the reader looked for them.
    var missing: [ValueID]
  }

  private struct Element: Hashable {
    var key: Key
    var value: ValueID
  }

  private let history: History
  private var inserts: [Element: [Int]] = [:]
  private var failed: [Element: Int] = [:]

  var isEmpty: Bool { inserts.isEmpty && failed.isEmpty }

  init(_ history: History) {
    self.history = history
    for row in 0..<history.count {
      let all = elements(insertedBy: row)
      guard all.count > 1 else { continue }
      if history.completions[row] == .fail {
        failed[all[0]] = row
      } else {
        inserts[all[0], default: []].append(row)
      }
    }
  }

  private func elements(insertedBy row: Int) -> [Element] {
    history.steps(of: row).filter { $0.function == .insert }
      .map { Element(key: $0.key, value: $0.value) }
  }

  /// The orders that a transaction saw and of whose items it can tell.
  func sights(of read: Int) -> [Sight] {
    var seen: Set<Element> = []
    var asked: Set<Key> = []
    var inOrder: [Element] = []
    for step in history.steps(of: read) where step.function == .read {
      asked.insert(step.key)
      guard step.shape == .list else { continue }
      for value in history.list(of: step) {
        let element = Element(key: step.key, value: value)
        if seen.insert(element).inserted { inOrder.append(element) }
      }
    }
    return inOrder.compactMap { order in
      guard let rows = inserts[order].map({ history.sources($0, of: read) }) else {
        return failed[order].map {
          Sight(order: order.value, insert: $0, isFailed: true, missing: [])
        }
      }
      let items = rows.map {
        elements(insertedBy: $0).dropFirst().filter { asked.contains($0.key) }
      }
      guard !rows.contains(read), !items.contains(where: \.isEmpty) else { return nil }
      let missing = items.map { $0.filter { !seen.contains($0) }.map(\.value) }
      return Sight(
        order: order.value, insert: rows[0], isFailed: false,
        missing: missing.contains(where: \.isEmpty) ? [] : missing[0])
    }
  }
}
