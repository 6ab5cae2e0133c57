// Queues whose order does not matter: what was put in comes out, once. Each element is counted in and out.
// Jepsen's total-queue (jepsen.checker/total-queue) allows duplicates, and is `at-least-once` here.
//
//   lost        acknowledged, and neither taken nor left when the queue was seen empty or read out
//   unexpected  elements taken though nobody (or only a failed operation) put them in, or before that
//   duplicated  elements taken, or taken and left in the end, more often than they were put in
//   recovered   taken although nobody told whether it was put in: allowed, and counted
//
// A loss is judged only against evidence that the queue was drained after the acknowledgement: a final
// read of what is left, or a dequeue that found nothing. One that failed says nothing, since it may have reached
// nobody. Without evidence nobody can tell whether what was not taken is lost. Each dequeue of unknown outcome may
// have taken one of the missing.

import Histories

/// What was enqueued is dequeued, once.
package struct TotalQueue: Checker {
  package static let name = "total-queue"
  package static let aliases = ["queue"]
  package static let summary =
    "every enqueued element is dequeued exactly once, and no other element is dequeued"

  fileprivate var allowsRedelivery = false

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let groups = KeyRows(history)
    var findings = Findings()
    var totals = QueueTotals()
    for group in 0..<groups.count {
      let rows = groups[group]
      let isQueue = rows.contains {
        history.functions[Int($0)] == .enqueue || history.functions[Int($0)] == .dequeue
      }
      if isQueue { judge(history, rows, &totals, &findings) }
    }
    return findings.verdict(
      allowsRedelivery ? AtLeastOnce.name : Self.name, judged: totals.taken + totals.drained,
      unknown: history.valueOutOfNowhere(facts) ?? totals.doubt, summary: totals.text,
      counts: totals.counts)
  }

  private func judge(
    _ history: History, _ rows: ArraySlice<Int32>, _ totals: inout QueueTotals,
    _ findings: inout Findings
  ) {
    let queue = QueueElements(history, rows)
    totals.enqueued += queue.acknowledged
    for element in queue.elements {
      totals.taken += element.taken.count
      totals.recovered +=
        element.acknowledged.isEmpty && !element.attempts.isEmpty
        ? min(element.attempts.count, element.taken.count) : 0
      let found = allowsRedelivery ? unexplained(history, element) : excess(history, element)
      guard let anomaly = found else {
        if allowsRedelivery {
          totals.duplicated += max(0, element.taken.count - element.attempts.count)
        }
        continue
      }
      if anomaly.name == "duplicate-delivery" {
        totals.duplicated += 1
      } else {
        totals.unexpected += 1
      }
      findings.add(anomaly)
    }
    let (missing, untold) = queue.missing(history)
    // Each of these may have taken one.
    let spared = queue.unknownDequeues
    totals.untold += max(0, untold - max(0, spared - missing.count))
    guard let end = queue.end else { return }
    totals.drained += queue.acknowledged
    for (enqueue, element) in missing.dropFirst(spared) {
      totals.lost += 1
      let reason = Reason.undelivered(
        value: .value(element.value), enqueued: element.acknowledged.count,
        taken: element.taken.count, unknownDequeues: spared)
      let others = element.acknowledged.filter { $0 != enqueue } + element.taken
      findings.add(
        Anomaly("lost-element", [enqueue] + others + [end], of: history, because: reason))
    }
  }

  /// Whether an element came out more often than it can have been put in by then. A final read takes out what is left
  /// after the dequeues before it; those beside it and other reads may have the same.
  private func excess(_ history: History, _ element: QueueElements.Element) -> Anomaly? {
    if let excess = Overdraft(
      history, takes: element.taken, puts: element.attempts, amount: { _ in 1 })
    {
      return anomaly(history, element, excess)
    }
    for (read, times) in element.finalReads {
      let takes = element.taken.filter { history.precedes($0, read) } + [read]
      let excess = Overdraft(history, takes: takes, puts: element.attempts) {
        $0 == read ? Int64(times) : 1
      }
      if let excess { return anomaly(history, element, excess) }
    }
    return nil
  }

  /// Returns an anomaly if an element came out before any enqueue of it had started.
  private func unexplained(_ history: History, _ element: QueueElements.Element) -> Anomaly? {
    let early = (element.taken + element.finalReads.map(\.row)).first { take in
      element.attempts.allSatisfy { history.precedes(take, $0) }
    }
    return early.flatMap { Overdraft(history, takes: [$0], puts: element.attempts) { _ in 1 } }
      .map { anomaly(history, element, $0) }
  }

  private func anomaly(_ history: History, _ element: QueueElements.Element, _ excess: Overdraft)
    -> Anomaly
  {
    let (value, attempts) = (Term.value(element.value), element.attempts)
    let last = excess.takes[excess.takes.count - 1]
    guard let latest = attempts.last else {
      return Anomaly(
        "unexpected-element", unwritten: value, read: last, failed: element.failed, of: history)
    }
    let rows = excess.takes + attempts
    guard excess.supply == attempts.count else {
      return Anomaly(
        "future-read", rows, of: history,
        because: .readTooEarly(read: .row(last), value: value, write: .row(latest)))
    }
    let taken = excess.takes.count { history.functions[$0] == .dequeue }
    let left = Int(excess.taken) - taken
    return Anomaly(
      "duplicate-delivery", rows, of: history,
      because: left == 0 || taken == 0
        ? .repeated(value: value, times: taken + left, writes: attempts.count)
        : .takenAndLeft(
          read: .row(last), value: value, taken: taken, left: left, enqueued: attempts.count))
  }
}

/// Every enqueued element is dequeued, possibly several times.
package struct AtLeastOnce: Checker {
  package static let name = "at-least-once"
  package static let summary =
    "every enqueued element is dequeued at least once, and no other element is dequeued"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var queue = TotalQueue()
    queue.allowsRedelivery = true
    return queue.check(history, facts, budget)
  }
}

/// What went into and came out of one queue.
struct QueueElements {
  struct Element {
    let value: ValueID
    /// Enqueues that may have happened, and the acknowledged ones among them.
    var attempts: [Int] = []
    var acknowledged: [Int] = []
    var failed: Int?
    /// Dequeues that returned it.
    var taken: [Int] = []
    /// Those that have it, and how often.
    var finalReads: [(row: Int, times: Int)] = []

    /// How often it is left, in the final read that has most of it.
    var left: Int { finalReads.map(\.times).max() ?? 0 }
  }

  private(set) var elements: [Element] = []
  private(set) var acknowledged = 0
  private(set) var unknownDequeues = 0
  /// What was called last of all that show that the queue was drained.
  private(set) var end: Int?
  private var places = ValueIndex()

  init(_ history: History, _ rows: ArraySlice<Int32>) {
    for row in rows.lazy.map(Int.init) {
      let completion = history.completions[row]
      switch history.functions[row] {
      case .enqueue: put(history, row)
      case .dequeue where completion == .info: unknownDequeues += 1
      case .dequeue where completion == .fail: break
      case .dequeue where history.shapes[row] == .scalar:
        elements[place(history.values[row])].taken.append(row)
      case .dequeue: end = row
      case .read where completion == .ok && history.finals[row]:
        end = row
        readOut(row, history.list(of: row))
      default: break
      }
    }
  }

  private mutating func put(_ history: History, _ row: Int) {
    let place = place(history.values[row])
    guard history.completions[row] != .fail else {
      elements[place].failed = row
      return
    }
    elements[place].attempts.append(row)
    guard history.completions[row] == .ok else { return }
    elements[place].acknowledged.append(row)
    acknowledged += 1
  }

  private mutating func readOut(_ row: Int, _ list: ArraySlice<ValueID>) {
    let sorted = list.sortedByID()
    var start = 0
    for next in sorted.indices.dropFirst() + [sorted.count] where start < sorted.count {
      guard next == sorted.count || sorted[next] != sorted[start] else { continue }
      let place = place(sorted[start])
      elements[place].finalReads.append((row, next - start))
      start = next
    }
  }

  private mutating func place(_ value: ValueID) -> Int {
    if let place = places[value] { return place }
    places[value] = elements.count
    elements.append(Element(value: value))
    return elements.count - 1
  }

  /// Acknowledged enqueues whose elements nobody took and that are not left, in the order of their calls, of those that
  /// were over when the end was called; and how many others, of which nobody can tell.
  func missing(_ history: History) -> (lost: [(enqueue: Int, of: Element)], untold: Int) {
    var lost: [(enqueue: Int, of: Element)] = []
    var untold = 0
    for element in elements {
      let accounted = element.taken.count + element.left
      let sure = element.acknowledged.filter { row in
        end.map { history.precedes(row, $0) } ?? false
      }
      let missing = sure.suffix(max(0, sure.count - accounted))
      lost += missing.map { ($0, element) }
      untold += max(0, element.acknowledged.count - accounted) - missing.count
    }
    return (lost.sorted { $0.enqueue < $1.enqueue }, untold)
  }
}

private struct QueueTotals {
  var enqueued = 0
  var taken = 0
  var drained = 0
  var lost = 0
  var unexpected = 0
  var duplicated = 0
  var recovered = 0
  /// Acknowledged, not taken, and nobody knows whether they are still there.
  var untold = 0

  /// Why nobody can say that nothing is lost.
  var doubt: String? {
    untold == 0
      ? nil
      : """
      \(count(untold, "acknowledged element")) not dequeued, and the queue was not drained or \
      read at the end
      """
  }

  var counts: [Count] {
    [
      Count("enqueued", enqueued), Count("taken", taken), Count("lost", lost),
      Count("unexpected", unexpected), Count("duplicated", duplicated),
      Count("recovered", recovered),
    ]
  }

  var text: String {
    guard taken + drained > 0 else {
      return enqueued > 0
        ? "the queue was never drained, so lost elements cannot be detected" : "no queue was used"
    }
    return
      "lost \(lost), unexpected \(unexpected), duplicated \(duplicated), recovered \(recovered)"
      + " of \(enqueued) enqueued and \(taken) dequeued"
      + (doubt.map { "; \($0)" } ?? "")
  }
}
