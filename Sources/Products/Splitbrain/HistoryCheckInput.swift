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
    return try history.validated(name: name)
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
}
