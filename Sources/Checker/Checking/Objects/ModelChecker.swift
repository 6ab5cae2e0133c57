// Linearizability of any model: each part of the history is searched on its own (locality: Herlihy and
// Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990).

import Histories

/// Checks that a history is linearizable with respect to a sequential model.
public struct ModelChecker<Model: SequentialModel>: Sendable {
  /// What a faster way than search says about a part.
  enum Quick { case holds, violated(Anomaly) }

  private let model: Model
  private let quick: @Sendable (History, [Int]) -> Quick?

  /// Creates a checker for a custom model.
  public init(_ model: Model) { self.init(model) { _, _ in nil } }

  /// - Parameter quick: Judges a part without search; nil where that does not apply.
  init(_ model: Model, quick: @escaping @Sendable (History, [Int]) -> Quick?) {
    self.model = model
    self.quick = quick
  }

  /// Whether there is an order of all operations, compatible with their real times, that the model
  /// allows.
  public func check(_ history: History, _ budget: Budget = Budget()) -> Verdict {
    check(history, Linearizable.name, budget, refusesChanges: true)
  }

  /// - Parameter refusesChanges: whether the model may refuse what changes its object. Else every order fits where nobody
  ///   looked, and that shows nothing.
  func check(
    _ history: History, _ name: String, _ budget: Budget, refusesChanges: Bool = false
  ) -> Verdict {
    if let reason = unreadable(history) {
      return Verdict(checker: name, judged: 0, anomalies: [], unknown: reason)
    }
    var budget = budget
    var findings = Findings()
    var judged = 0
    let parts = model.partition(history)
    for rows in parts {
      guard refusesChanges || rows.contains(where: history.isTelling) else { continue }
      judged += rows.count { history.completions[$0] == .ok }
    }
    var reasons = [String?](repeating: nil, count: parts.count)
    budget.inRounds(parts.count) { part, share in
      switch quick(history, parts[part]) {
      case .holds: return .holds
      case .violated(let anomaly):
        findings.add(anomaly)
        return .violated
      case nil: break
      }
      var search = ModelSearch(model, history, parts[part])
      let outcome = search.run(&share)
      reasons[part] = nil
      switch outcome {
      case .found: return .holds
      case .none:
        findings.add(anomaly(history, parts[part], search, share))
        return .violated
      case .tooWide:
        reasons[part] =
          "more than 128 concurrent operations: \(proven(search, history, parts[part]))"
      case .exhausted:
        reasons[part] = "search budget exhausted: \(proven(search, history, parts[part]))"
      }
      return .unknown
    }
    return findings.verdict(
      name, judged: judged, unknown: reasons.lazy.compactMap { $0 }.first,
      summary: judged == 0
        ? "no response reveals the object's state"
        : "\(count(judged, "operation")) \(judged == 1 ? "fits" : "fit") one order")
  }

  /// The first operation that the model cannot read, if there is one.
  private func unreadable(_ history: History) -> String? {
    let row = (0..<history.count).first {
      history.completions[$0] != .fail && !model.canRead(history, $0)
    }
    return row.map {
      "\(history.sentence($0)): the value does not match the type of object being checked"
    }
  }

  /// What is certain although the search gave up.
  private func proven(_ search: ModelSearch<Model>, _ history: History, _ rows: [Int]) -> String {
    let placed = search.placed
    let last = placed.last.map {
      ", that is, those that returned by \(history.time(history.returns[$0]))"
    }
    return
      """
      a linearization exists for the first \(placed.count) of \(rows.count) operations of one \
      subhistory
      """
        + (last ?? "")
  }

  /// A few operations that have no order by themselves; if they are many, the one at which the search gave up hope,
  /// and those that ran beside it.
  private func anomaly(
    _ history: History, _ rows: [Int], _ search: ModelSearch<Model>, _ budget: Budget
  ) -> Anomaly {
    let witness = ModelWitness(model, history, rows, upTo: search.stuck, budget)
    if let anomaly = witness.anomaly() { return anomaly }
    let shown = (search.pending.suffix(7) + [search.stuck]).sorted()
    return Anomaly(
      "no-order", shown, of: history,
      because: [
        .linearized(operations: search.placed.count),
        .noLinearization(stuck: .row(search.stuck), states: search.stuckStates),
      ])
  }
}

extension Function {
  /// Whether it changes something whatever the state, so that its success tells nothing.
  fileprivate var isAlwaysPossible: Bool {
    switch self {
    case .write, .increment, .insert, .remove, .append, .enqueue: true
    default: false
    }
  }
}

extension History {
  /// Whether an operation's answer says something of the object's state.
  fileprivate func isTelling(_ row: Int) -> Bool {
    guard completions[row] == .ok else { return false }
    if functions[row] == .transaction {
      return steps(of: row).contains { !$0.function.isAlwaysPossible }
    }
    return !functions[row].isAlwaysPossible
  }
}
