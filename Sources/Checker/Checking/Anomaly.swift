// What a checker found, as data: the operations that show it, and the reasons why they contradict each other. Each report
// makes of it what it needs: text (Witnesses/ReasonProse.swift), JSON, a drawing.

import Histories

/// A violation of a guarantee, with a small counterexample.
public struct Anomaly: Sendable {
  /// A stable name: "stale-read", "lost-write".
  public let name: String
  /// The counterexample, as a history that can be checked again. It is empty if no operation shows the anomaly.
  public let operations: History
  /// Why they contradict each other; the last one is the conclusion.
  package let reasons: [Reason]
  /// Whether the proof needs more of the history than `operations` contains.
  package internal(set) var isPartial = false
  /// Whether the reasons introduce the operations themselves, so that `explanation` does not list them.
  package var isSelfContained = false
  /// For SQL transactions that overlapped, a table of their statements: the headings, and then the time and a cell for each.
  package var interleaving: [[String]] = []
  /// By which row the reasons know each operation: that of the history which the checker had, a part or a view of the whole.
  private let rowsInReasons: [Int]

  /// A dependency that orders one operation before another.
  package struct Link: Sendable, Equatable {
    /// The history index of the earlier operation.
    package let before: Int
    /// The history index of the later operation.
    package let after: Int
    /// The kind of dependency: ww, wr, rw, process, realtime or commit order.
    package let reason: String
  }

  /// An anomaly whose operations are told in the order that is given.
  package init(_ name: String, inOrder rows: [Int], of history: History, because reasons: [Reason])
  {
    self.name = name
    self.reasons = reasons
    operations = history.excerpt(rows)
    rowsInReasons = rows
  }

  /// An anomaly of some rows, in any order.
  package init(_ name: String, _ rows: [Int], of history: History, because reasons: [Reason]) {
    self.init(name, inOrder: Set(rows).sorted(), of: history, because: reasons)
  }

  package init(_ name: String, _ rows: [Int], of history: History, because reason: Reason) {
    self.init(name, rows, of: history, because: [reason])
  }

  /// Creates an anomaly with a counterexample.
  ///
  /// - Parameters:
  ///   - name: A stable name, in words joined by hyphens.
  ///   - rows: The indices of the counterexample's operations, in any order.
  ///   - history: The history that was checked.
  ///   - reasons: The proof, with one sentence for each step and the conclusion last. Transactions are called T1, T2
  ///     and so on, in history order.
  public init(_ name: String, _ rows: [Int], of history: History, because reasons: String...) {
    self.init(name, rows, of: history, because: reasons.map(Reason.stated))
  }

  /// Creates an anomaly without operations, such as one in the contents of a database.
  public init(_ name: String, because reasons: String...) { self.init(name, stating: reasons) }

  package init(_ name: String, stating reasons: [String]) {
    self.init(name, [], of: History(), because: reasons.map(Reason.stated))
  }

  /// An anomaly whose sentences describe its operations too, as T1, T2, ... in the order of their rows.
  package init(_ name: String, _ rows: [Int], of history: History, stating reasons: [String]) {
    self.init(name, rows, of: history, because: reasons.map(Reason.stated))
    isSelfContained = true
  }

  /// The distinct indices of the counterexample's operations in the history that was checked.
  public var rows: [Int] { (0..<operations.count).map(operations.origin).distinct }

  /// Where an operation of which a reason speaks is among `operations`; nil for any other term.
  package func place(of term: Term) -> Int? {
    guard case .row(let row) = term else { return nil }
    return rowsInReasons.firstIndex(of: row)
  }

  /// The edges of the dependency cycle, if the proof has one. For a proof by cases over version orders, these are the
  /// edges that are certain.
  package var links: [Link] {
    var links: [Link] = []
    for case .cycle(let steps) in reasons { links += steps.compactMap(link) }
    for case .cycleIf(_, let steps) in reasons {
      for link in steps.compactMap(link) where !links.contains(link) { links.append(link) }
    }
    return links
  }

  private func link(_ step: Dependency) -> Link? {
    guard !step.isSupposed, let before = place(of: step.before), let after = place(of: step.after)
    else { return nil }
    return Link(
      before: operations.origin(of: before), after: operations.origin(of: after),
      reason: step.kind.rawValue)
  }
}

extension Anomaly: CustomStringConvertible {
  public var description: String { "\(name): " + explanation.joined(separator: "; ") }
}
