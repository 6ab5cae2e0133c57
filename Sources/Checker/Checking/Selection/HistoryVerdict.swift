// What `splitbrain check` says of a history from anywhere: one verdict for each model asked for, and where the models
// form a lattice which of them are ruled out.

import Histories

/// The verdicts of several models on one history.
public struct HistoryVerdict: Sendable {
  /// The workload as which the history was interpreted.
  package let workload: HistoryWorkload
  /// One verdict for each requested model.
  public private(set) var verdicts: [Verdict]
  /// Which models are ruled out; nil if there is no lattice of models, or only one was judged.
  package let boundary: IsolationBoundary?
  /// A message about ordering information that the history lacks and some models need; nil if it lacks none.
  package private(set) var missing: String?
  /// A description of the operations that were not checked; nil if there are none.
  package private(set) var ignored: String?
  /// Whether nothing is left to find that could rule out more.
  private let isComplete: Bool

  /// The worst of the verdicts; unknown if there are none.
  public var validity: Validity { verdicts.map(\.validity).max() ?? .unknown }

  /// Whether any checker had something to check, or found a violation.
  package var isJudged: Bool { verdicts.contains { $0.judged > 0 || $0.validity == .violated } }

  /// The name of the strongest checked model that holds; nil if none is known to hold. If several hold and none implies
  /// the others, their names are separated by commas.
  package var strongest: String? {
    if let boundary {
      guard isComplete, isJudged else { return nil }
      return boundary.strongest.isEmpty ? nil : boundary.strongest.joined(separator: ",")
    }
    return workload.models.first { model in
      verdicts.contains { $0.checker == model && $0.validity == .holds }
    }
  }

  /// Checks a history against the named models, which must exist.
  ///
  /// No model holds if the workload cannot interpret a read. Operations outside the workload are listed in `ignored`.
  /// - Parameters:
  ///   - given: The history.
  ///   - workload: The workload as which to interpret the history.
  ///   - models: The canonical names of the models.
  ///   - facts: Information that the history does not contain.
  ///   - budget: The budget for all models together.
  ///   - doubt: An external reason why no model may be reported as holding, if there is one.
  ///   - checkers: Custom checkers for some of the models.
  package init(
    _ given: History, _ workload: HistoryWorkload, models: [String], _ facts: Facts,
    _ budget: Budget, doubt: String? = nil, checkers: [any Checker.Type] = []
  ) {
    let history = workload.reading(
      facts.emptyReadsSayNothing ? given.withEmptyReadsDiscarded : given)
    var facts = facts
    facts.areCounters = workload.isCounting
    let own = checkers.filter { models.contains($0.name) }
    let others = models.filter { name in !own.contains { $0.name == name } }
    var sure = HistoryVerdict(sure: history, workload, others, facts, budget)
    sure.verdicts += own.map { $0.init().judge(history, facts, budget) }
    sure.missing = HistoryEvidence.orders.lack(in: history).map {
      "models that need \($0.need) are not checked: \($0.reason)"
    }
    sure.ignored = workload.foreign(to: history)
    guard let doubt = doubt ?? workload.unreadable(in: history) else {
      self = sure
      return
    }
    self.workload = workload
    verdicts = sure.verdicts.map { $0.doubted(because: doubt) }
    (boundary, isComplete) = (sure.boundary, false)
    (missing, ignored) = (sure.missing, sure.ignored)
  }

  /// The same without the models after the first few, unless nobody can tell about those.
  package func fallingBack(from first: Int) -> HistoryVerdict {
    var copy = self
    if verdicts.prefix(first).contains(where: { $0.validity != .unknown }) {
      copy.verdicts = Array(verdicts.prefix(first))
    }
    return copy
  }

  /// The same without the models that had nothing to judge, if others had: for whoever asked for all that apply.
  package var withoutIdle: HistoryVerdict {
    guard isJudged else { return self }
    var copy = self
    copy.verdicts = verdicts.filter { verdict in
      guard workload.models.contains(verdict.checker) else { return verdict.validity != .unknown }
      return boundary != nil || verdict.judged > 0 || verdict.validity == .violated
    }
    return copy
  }

  /// The same with an unknown verdict for one model.
  package func leavingUnknown(_ model: String, because reason: String) -> HistoryVerdict {
    var copy = self
    copy.verdicts = verdicts.map {
      $0.checker == model ? Verdict(checker: model, judged: 0, anomalies: [], unknown: reason) : $0
    }
    return copy
  }

  private init(
    sure history: History, _ workload: HistoryWorkload, _ models: [String], _ facts: Facts,
    _ budget: Budget
  ) {
    self.workload = workload
    if workload.isTransactional, models.contains(where: { IsolationModel.named($0) != nil }) {
      let judged = TransactionVerdicts(history, models, facts, budget)
      (verdicts, boundary, isComplete) = (judged.verdicts, judged.boundary, judged.isComplete)
    } else if workload == .register || workload == .casRegister,
      // Without real time, linearizability is violated only where a weaker model is.
      models.count > 1 || models == [Linearizable.name] && !history.evidence.contains(.realTime)
    {
      let lattice = RegisterLattice(history, models, facts, budget)
      (verdicts, isComplete) = (lattice.verdicts, true)
      boundary = models.count > 1 ? lattice.boundary : nil
    } else {
      (boundary, isComplete) = (nil, true)
      verdicts = models.compactMap { name in
        Checkers.named(name)?.init().judge(history, facts, budget).withEvidence(of: history)
      }
    }
  }

  /// Verdicts of unknown on all models, because of the time limit.
  package init(tooLateFor models: [String], _ workload: HistoryWorkload) {
    self.init(unjudged: models, workload, because: "time limit reached before any result")
  }

  /// Verdicts of unknown on all models.
  package init(unjudged models: [String], _ workload: HistoryWorkload, because reason: String) {
    self.workload = workload
    boundary = nil
    isComplete = false
    verdicts = models.map {
      Verdict(checker: $0, judged: 0, anomalies: [], unknown: reason)
    }
  }
}

extension Verdict {
  /// The same, but unknown if it says that something holds for which the history knows too little. What is violated
  /// where everything is concurrent is violated in whatever order it was.
  func withEvidence(of history: History) -> Verdict {
    let reason = ModelGuide.named(checker)?.needs.reason(missingFrom: history)
    return (reason ?? missingFinalRead(in: history)).map(doubted) ?? self
  }

  /// These models allow stale reads, so only a final read can show that an update was lost.
  private func missingFinalRead(in history: History) -> String? {
    let updatesByModel: [String: [Function]] = [
      "counter": [.increment], "set": [.insert], "list": [.append],
      "exactly-once": [.increment, .append],
    ]
    guard validity == .holds, let updates = updatesByModel[checker] else { return nil }
    let (groups, areMarked) = (KeyRows(history), FinalReads.areMarked(in: history))
    let unread = (0..<groups.count).first { group in
      let isUpdated = groups[group].lazy.map(Int.init).contains {
        history.completions[$0] == .ok && updates.contains(history.functions[$0])
      }
      return isUpdated && FinalReads(history, groups[group], areMarked: areMarked).rows.isEmpty
    }
    return unread.map {
      "key \(history.name(of: groups.keys[$0])) has no final read, so lost updates cannot be detected"
    }
  }
}
