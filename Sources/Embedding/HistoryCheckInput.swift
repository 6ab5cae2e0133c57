// Reads the history of a check, and resolves the check's options against it.

import Foundation

extension HistoryCheck {
  /// The names that `format` can have.
  package var formats: [String] {
    (HistoryFormat.allCases.map(\.rawValue) + catalog.readers.map { $0.name }).distinct
  }

  package func read(_ path: String) throws -> History {
    if let format, !formats.contains(format) {
      throw HistoryCheckError.option(unknownName(format, "format", among: formats))
    }
    let reader = catalog.readers.first { $0.name == format }
    if reader != nil, !ignoredFunctions.isEmpty {
      throw HistoryCheckError.option("--ignore works only with the built-in formats")
    }
    do {
      let found =
        if let reader { try reader.read(path) } else {
          try History.read(
            path, format: format.flatMap(HistoryFormat.init(rawValue:)),
            ignoring: ignoredFunctions, workload?.dialect ?? .automatic)?.history
        }
      if let found { return found }
    } catch let error as HistoryError {
      let remedy = error.unknownFunction.map { " (to skip them, pass --ignore \($0))" } ?? ""
      throw HistoryCheckError.input([
        "\(path):\(error.line):\(error.column): \(error.message)\(remedy)"
      ])
    }
    let exists = FileManager.default.fileExists(atPath: path)
    throw HistoryCheckError.input([
      "\(path):1:1: \(exists ? "the file cannot be read" : "there is no such file")"
    ])
  }

  /// Applies the options that change a history, and rejects a malformed or empty one.
  package func prepared(_ original: History, name: String) throws -> History {
    var history = isBlackBox ? original.blackBox : original
    if facts.emptyReadsSayNothing { history = history.withoutEmptyReads }
    if let transactionOrder {
      if let wrong = transactionOrder.first(where: { $0 < 0 || $0 >= history.count }) {
        throw HistoryCheckError.option(
          "--transaction-order: expected numbers from 0 to \(history.count - 1), found '\(wrong)'")
      }
      history = history.toldOrder(transactionOrder)
    }
    // This adds the value to the history's table if no operation has it.
    if let initial, history.value(named: initial) == nil {
      throw HistoryCheckError.option(
        "--initial: expected a value such as 0, :free or a string, found '\(initial)'")
    }
    let defects = history.defects().prefix(20).map { "\(name):\(max(1, $0.line)):1: \($0.message)" }
    guard defects.isEmpty else { throw HistoryCheckError.input(defects) }
    guard history.count > 0 else {
      throw HistoryCheckError.input(["\(name):1:1: no operations in this file"])
    }
    return history
  }

  func completeFacts(_ prepared: History, _ models: [String]) throws -> Facts {
    var (facts, history) = (facts, prepared)
    if let start = initial.flatMap({ history.value(named: $0) }) {
      let number = history.number(of: start)
      if start != History.nothing, number == nil, history.functions.contains(.increment) {
        throw HistoryCheckError.option(
          "--initial: the initial value of a counter must be an integer")
      }
      (facts.initial, facts.counterStart) = (start, number ?? 0)
    }
    let isBounded = models.contains(BoundedStaleness.name)
    if let maxStaleness {
      guard isBounded else {
        throw HistoryCheckError.option("--max-staleness requires --model \(BoundedStaleness.name)")
      }
      facts.maxStaleness = StalenessBound(maxStaleness, ticksPerSecond: history.ticksPerSecond)
      guard facts.maxStaleness != nil else {
        throw HistoryCheckError.option(
          "--max-staleness: expected a time or a count such as 5s or '10 versions', found "
            + "'\(maxStaleness)'")
      }
    } else if isBounded, facts.maxStaleness == nil {
      throw HistoryCheckError.option("\(BoundedStaleness.name) needs --max-staleness")
    }
    return facts
  }

  /// Returns the workload and the canonical names of the models. A model that does not apply to an inferred workload
  /// selects another workload that fits the history.
  func chosenModels(
    _ kind: HistoryWorkload, _ history: History
  ) throws -> (HistoryWorkload, [String]) {
    if models.isEmpty { return (kind, [kind.strongestModel(for: history)]) }
    if models == ["auto"] {
      let applicable = kind.models(for: history)
      return (kind, applicable.isEmpty ? kind.models : applicable)
    }
    func apply(to kind: HistoryWorkload) -> Bool {
      models.allSatisfy { canonical($0, for: kind) != nil }
    }
    var chosen = kind
    if workload == nil, !apply(to: kind) {
      chosen =
        HistoryWorkload.allCases.first { apply(to: $0) && $0.misfit($0.reading(history)) == nil }
        ?? kind
    }
    return (chosen, try models.map { try resolved($0, chosen) })
  }

  /// The canonical name of a model, if it applies to a workload. Custom checkers apply to all.
  private func canonical(_ name: String, for kind: HistoryWorkload) -> String? {
    catalog.checkers.first { $0.name == name }?.name ?? kind.model(named: name)
  }

  private func resolved(_ name: String, _ kind: HistoryWorkload) throws -> String {
    if let found = canonical(name, for: kind) { return found }
    let others = HistoryWorkload.judged(by: name).map(\.rawValue)
    guard others.isEmpty else {
      let own = kind.models.prefix(6).joined(separator: ", ")
      throw HistoryCheckError.option(
        "\(name) applies to \(others.joined(separator: ", ")). Pass --workload \(others[0]). "
          + "Models for \(kind.rawValue): \(own)\(kind.models.count > 6 ? ", ..." : "")")
    }
    let known =
      (Checkers.all + catalog.checkers).flatMap { [$0.name] + $0.aliases }
      + IsolationModel.all.flatMap { [$0.name] + $0.aliases }
    throw HistoryCheckError.option(unknownName(name, "model", among: known))
  }
}
