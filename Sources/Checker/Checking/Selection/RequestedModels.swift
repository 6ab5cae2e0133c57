// Resolves the models and the workload that a caller asks for against a history.

import Histories

package struct RequestedModels: Sendable {
  private let models: [String]
  private let workload: HistoryWorkload?
  private let checkers: [any Checker.Type]
  /// Nil if the caller has named the workload.
  package let guess: WorkloadGuess?
  package private(set) var kind: HistoryWorkload = .register
  /// The canonical names of the models to check.
  package private(set) var chosen: [String] = []

  package init(
    _ models: [String], workload: HistoryWorkload?, checkers: [any Checker.Type],
    for history: History
  ) throws {
    self.models = models
    self.workload = workload
    self.checkers = checkers
    guess = workload == nil ? WorkloadGuess(history) : nil
    (kind, chosen) = try chosenModels(workload ?? guess?.workload ?? .register, history)
  }

  /// An ambiguous workload gives no verdict. The default model has a weaker fallback, in case it cannot be decided.
  package func verdict(on history: History, _ facts: Facts, _ budget: Budget) -> HistoryVerdict {
    let isGuessed = guess?.workload == kind
    if isGuessed, let ambiguity = guess?.ambiguity {
      return HistoryVerdict(unjudged: chosen, kind, because: ambiguity)
    }
    let weaker = models.isEmpty ? kind.weakerModel : nil
    let result = HistoryVerdict(
      history, kind, models: chosen + [weaker].compactMap { $0 }, facts, budget,
      doubt: isGuessed ? guess?.doubt : nil, checkers: checkers
    ).fallingBack(from: chosen.count)
    return models == ["auto"] ? result.withoutIdle : result
  }

  /// Returns the workload and the canonical names of the models. A model that does not apply to an inferred workload
  /// selects another workload that fits the history.
  private func chosenModels(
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
    checkers.first { $0.name == name }?.name ?? kind.model(named: name)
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
      (Checkers.all + checkers).flatMap { [$0.name] + $0.aliases }
      + IsolationModel.all.flatMap { [$0.name] + $0.aliases }
    throw HistoryCheckError.option(unknownName(name, "model", among: known))
  }
}
