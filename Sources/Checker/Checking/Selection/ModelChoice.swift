// Which model a history's functions and the shapes of its values call for, and checkers for the objects of
// which a history does not say by itself that linearizability is meant.

import Histories

extension Linearizable {
  /// The verdict by a model other than a register, if the history calls for one.
  func checkByModel(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict? {
    var occurs = [Bool](repeating: false, count: Function.allCases.count)
    for function in history.functions { occurs[Int(function.rawValue)] = true }
    func only(_ functions: Function...) -> Bool {
      Function.allCases.allSatisfy { functions.contains($0) || !occurs[Int($0.rawValue)] }
    }
    func has(_ function: Function) -> Bool { occurs[Int(function.rawValue)] }
    if has(.acquire) || has(.release), only(.acquire, .release) {
      // As Knossos' mutex: whoever releases it. See `owner-aware-mutex`.
      return ModelChecker(MutexModel(isOwned: false)).check(history, Self.name, budget)
    }
    if has(.enqueue) || has(.dequeue), only(.enqueue, .dequeue, .read) {
      return ModelChecker.queue(isOrdered: true).check(history, Self.name, budget)
    }
    if has(.append) || history.shapes.contains(.string), only(.read, .write, .append) {
      // What is appended, and what reads return, tells lists from strings.
      if !history.shapes.contains(.string) {
        return ModelChecker(ListModel()).check(history, Self.name, budget)
      }
      if (0..<history.count).allSatisfy({
        history.completions[$0] == .fail || TextModel().canRead(history, $0)
      }), let versions = TextVersions(history) {
        let verdict = checkRegisters(
          versions.registers, TextVersions.facts, budget, text: versions, versions.findings)
        if versions.isPlain || verdict.validity == .violated { return verdict }
      }
      return ModelChecker(TextModel()).check(history, Self.name, budget)
    }
    if has(.transaction), only(.transaction, .read, .write) {
      let doubt = history.unjudgedExpectation
      let history = history.asTransactions
      guard history.steps.allSatisfy({ $0.function == .read || $0.function == .write }) else {
        return nil
      }
      let model = MultiRegisterModel(
        initial: facts.initial, emptyReadsSayNothing: facts.emptyReadsSayNothing)
      let verdict = ModelChecker(model).check(history, Self.name, budget)
      return doubt.map(verdict.doubted) ?? verdict
    }
    return nil
  }
}

extension ModelChecker where Model == QueueModel {
  /// Queues, without search where all values differ.
  static func queue(isOrdered: Bool) -> ModelChecker {
    ModelChecker(QueueModel(isOrdered: isOrdered)) { history, rows in
      switch UniqueQueue(history, rows, isOrdered: isOrdered)?.judge() {
      case .holds: .holds
      case .violated(let anomaly): .violated(anomaly)
      case .undecided, nil: nil
      }
    }
  }
}

/// Queues in any order behave as one copy.
package struct LinearizableBag: Checker {
  package static let name = "linearizable-queue"
  package static let summary = "unordered queues behave as a single copy, in real-time order"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    ModelChecker.queue(isOrdered: false).check(history, Self.name, budget)
  }
}

/// Sets behave as one copy.
package struct LinearizableSet: Checker {
  package static let name = "linearizable-set"
  package static let summary = "sets behave as a single copy, in real-time order"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    ModelChecker(SetModel()) { history, rows in
      GrowingSet(history, rows).map { $0.anomaly.map { .violated($0) } ?? .holds }
    }.check(history.objects(of: [.read, .insert, .remove]), Self.name, budget)
  }
}

/// Counters behave as one copy.
package struct LinearizableCounter: Checker {
  package static let name = "linearizable-counter"
  package static let summary = "counters behave as a single copy, in real-time order"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let start = facts.counterStart
    return ModelChecker(CounterModel(start: start)) { history, rows in
      UnitCounter(history, rows, start: start).map { $0.anomaly.map { .violated($0) } ?? .holds }
    }.check(history.objects(of: [.read, .increment]), Self.name, budget)
  }
}

extension History {
  /// The operations on keys on which nothing was done but with some functions: what is beside them is something else.
  fileprivate func objects(of functions: Set<Function>) -> History {
    guard !self.functions.allSatisfy(functions.contains) else { return self }
    let others = Set(
      keys.indices.lazy.filter { !functions.contains(self.functions[$0]) }.map { keys[$0] })
    return part(keys.indices.filter { !others.contains(keys[$0]) })
  }
}
