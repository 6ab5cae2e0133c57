// Reads the history of a check, and resolves the check's options against it.

import Foundation

extension HistoryCheck {
  /// The names that `format` can have.
  package var formats: [String] {
    (History.formatNames + catalog.readers.map { $0.name }).distinct
  }

  package func read(_ path: String) throws -> History {
    if let format, !formats.contains(format) {
      throw HistoryCheckError.option(unknownName(format, "format", among: formats))
    }
    let reader = catalog.readers.first { $0.name == format }
    if reader != nil, !ignoredFunctions.isEmpty || !names.isEmpty || timeUnit != nil {
      throw HistoryCheckError.option(
        "--ignore, --map and --time-unit work only with the built-in formats")
    }
    if let wrong = names.values.sorted().first(where: { !ReadOptions.isStandard($0) }) {
      let known = Function.allCases.map(\.name) + ReadOptions.fieldNames
      throw HistoryCheckError.option(
        "--map: " + unknownName(wrong, "function or field", among: known))
    }
    let options = ReadOptions(
      ignoring: ignoredFunctions, mapping: names, timeUnit: timeUnit,
      dialect: workload?.dialect ?? .automatic)
    do {
      let found =
        if let reader { try reader.read(path) } else {
          try History.read(path, as: format, options)?.history
        }
      if let found { return found }
    } catch let error as HistoryError {
      var message = error.message
      if let name = error.unknownFunction {
        message +=
          " (pass --map \(name)=NAME, with a name such as write, insert or read. "
          + "If it changes no data, pass --ignore \(name))"
      } else if let assumed = error.assumedFormat {
        message += " (read as \(assumed); --input selects another format)"
      }
      throw HistoryCheckError.input(["\(path):\(error.line):\(error.column): \(message)"])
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
    var defects = history.defects()
    if !defects.isEmpty {
      history.separateAfterUnknown()
      defects = history.defects()
    }
    guard defects.isEmpty else {
      throw HistoryCheckError.input(
        defects.prefix(20).map { "\(name):\(max(1, $0.line)):1: \($0.message)" })
    }
    guard history.count > 0 else {
      throw HistoryCheckError.input(["\(name):1:1: no operations in this file"])
    }
    let end = history.returns.lazy.filter { $0 != History.never }.max() ?? .min
    let last = max(end, history.calls[history.count - 1])
    guard !last.subtractingReportingOverflow(history.calls[0]).overflow else {
      throw HistoryCheckError.input([
        "\(name):\(history.line(of: 0) ?? 1):1: the times from `call` \(history.calls[0]) to \(last) "
          + "span more than 63 bits; use a larger unit"
      ])
    }
    return history
  }

  /// Returns whether `maxStaleness` is a duration that cannot be compared with the history's timestamps.
  func lacksUnitForStaleness(_ history: History) -> Bool {
    guard let maxStaleness, history.ticksPerSecond == 0 else { return false }
    return !maxStaleness.contains("version") && !maxStaleness.contains("tick")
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
      if maxStaleness.contains("tick"), case .ticks(let units) = facts.maxStaleness {
        facts.maxStaleness = .ticks(
          Int64(clamping: Int128(units) * Int128(max(1, history.ticksPerUnit))))
      }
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
    if models.isEmpty { return (kind, [kind.defaultModel(for: history)]) }
    if models == ["auto"] {
      let applicable = kind.allModels(for: history)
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
