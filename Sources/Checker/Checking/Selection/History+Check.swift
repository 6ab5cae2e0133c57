// Checks a history in one call, with the defaults of `splitbrain check`.

import Histories

extension History {
  /// Checks this history against consistency models.
  ///
  ///     try history.check("linearizable").validity
  ///
  /// - Parameters:
  ///   - models: The models that must hold, or `"auto"` for all that apply. Without any, the strongest that the history can show.
  ///   - workload: The kind of history; inferred if nil.
  ///   - facts: Assumptions about the system, such as a bank's total.
  /// - Throws: `HistoryCheckError` if a model does not apply, or if the history is empty or malformed.
  public func check(_ models: String..., workload: HistoryWorkload? = nil, facts: Facts = Facts())
    throws -> HistoryVerdict
  {
    let history = try (facts.emptyReadsSayNothing ? withoutEmptyReads : self).validated(
      name: "history")
    let choice = try RequestedModels(models, workload: workload, checkers: [], for: history)
    if choice.chosen.contains(BoundedStaleness.name), facts.maxStaleness == nil {
      throw HistoryCheckError.option("\(BoundedStaleness.name) needs facts.maxStaleness")
    }
    let budget = Budget(operations: history.count)
    let hasOrder = ToldVersions.objection(history, facts, budget) == nil
    return choice.verdict(on: hasOrder ? history : history.blackBox, facts, budget)
  }

  /// Rejects a malformed or empty history. A process that goes on after an unknown outcome becomes a new process.
  package func validated(name: String) throws -> History {
    var history = self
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
}

/// The reason why a history could not be checked.
public enum HistoryCheckError: Error, CustomStringConvertible {
  /// An option is wrong, or does not fit the history.
  case option(String)
  /// The history is unreadable or malformed. Each line is `file:line:column: message`.
  case input([String])

  public var description: String {
    switch self {
    case .option(let message): message
    case .input(let lines): lines.joined(separator: "\n")
    }
  }
}
