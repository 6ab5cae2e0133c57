// Verdicts of several models on one history of transactions: one analysis answers for all. Where written values repeat
// nobody can tell who read from whom, and a search over all orders decides what it can: real time (strong
// serializability, which is linearizability of transactions) and no order at all (serializability). What follows from
// a verdict by the lattice follows.

import Histories

struct TransactionVerdicts {
  private(set) var verdicts: [Verdict] = []
  let boundary: IsolationBoundary
  let isComplete: Bool

  /// The three models that algorithms for millions of transactions judge, each implying the next.
  private static let quick = ["session-causal", "session-read-atomic", "session-read-committed"]

  /// - Parameter models: Names of models of isolation, or of checkers that judge transactions.
  init(_ history: History, _ models: [String], _ facts: Facts, _ budget: Budget) {
    let others = models.filter { IsolationModel.named($0) == nil }
    let asked = models.compactMap(IsolationModel.named)
    var known: [Verdict]
    if let quick = TransactionVerdicts.quickly(history, asked, facts, budget) {
      known = quick
      (boundary, isComplete) = (IsolationBoundary(known, among: asked), true)
    } else {
      let analysis = IsolationAnalysis(history, facts, budget)
      var searched =
        analysis.isAmbiguous
        ? TransactionVerdicts.searched(history.asTransactions, facts, budget) : []
      if history.unjudgedExpectation != nil { searched.removeAll { $0.validity == .holds } }
      known = asked.map { analysis.verdict($0, on: history, facts, budget) }
      for place in known.indices {
        TransactionVerdicts.settle(&known[place], asked[place], by: searched)
      }
      boundary =
        searched.isEmpty ? analysis.boundary : IsolationBoundary(known + searched, among: asked)
      isComplete = analysis.isComplete || !searched.isEmpty
    }
    known += others.compactMap {
      Checkers.named($0)?.init().judge(history, facts, budget).withEvidence(of: history)
    }
    verdicts = known
  }

  /// Verdicts of the quick models, or of such that follow from one; nil if that does not decide all that is asked.
  private static func quickly(
    _ history: History, _ asked: [IsolationModel], _ facts: Facts, _ budget: Budget
  ) -> [Verdict]? {
    guard facts.versionAssumptions.isEmpty, !history.hasVersions,
      !history.steps.contains(where: { $0.function == .append })
    else { return nil }
    // The weakest that implies a model holds most often.
    let judges = asked.compactMap { model in
      quick.last { $0 == model.name || IsolationModel.named($0)?.implies(model) == true }
    }
    guard judges.count == asked.count, !judges.isEmpty else { return nil }
    var found: [String: Verdict] = [:]
    var verdicts: [Verdict] = []
    for (model, judge) in zip(asked, judges) {
      guard let verdict = found[judge] ?? quick([judge], history, facts, budget).first else {
        return nil
      }
      found[judge] = verdict
      let isSame = judge == model.name
      guard verdict.validity != .unknown, isSame || verdict.validity == .holds else { return nil }
      verdicts.append(isSame ? verdict : verdict.implying(model.name))
    }
    return verdicts
  }

  private static func quick(
    _ names: [String], _ history: History, _ facts: Facts, _ budget: Budget
  ) -> [Verdict] {
    names.compactMap { Checkers.named($0)?.init().judge(history, facts, budget) }
  }

  /// Of transactions over registers whose values repeat: what a search tells, and what algorithms do that need to
  /// know the writers of what was read alone.
  private static func searched(_ history: History, _ facts: Facts, _ budget: Budget) -> [Verdict] {
    let known: Set<Function> = [.read, .write]
    guard history.functions.allSatisfy({ $0 == .transaction || known.contains($0) }),
      history.steps.allSatisfy({ known.contains($0.function) })
    else { return [] }
    let checker = ModelChecker(
      MultiRegisterModel(
        initial: facts.initial, emptyReadsSayNothing: facts.emptyReadsSayNothing))
    func verdict(_ name: String, _ history: History) -> Verdict {
      func check(_ part: History) -> Verdict { checker.check(part, name, budget) }
      return check(history).withWitnessesTried(history, budget, check)
    }
    var found: [Verdict] = []
    if history.evidence.contains(.realTime) {
      found.append(verdict("strong-serializable", history))
      if found[0].validity == .holds { return found }
    }
    return found + [verdict("serializable", history.withoutTimes)]
      + quick(quick, history, facts, budget).filter { $0.validity != .unknown }
  }

  /// Takes over what follows from what a search found.
  private static func settle(
    _ verdict: inout Verdict, _ model: IsolationModel, by searched: [Verdict]
  ) {
    guard verdict.validity == .unknown else { return }
    for found in searched {
      guard let other = IsolationModel.named(found.checker) else { continue }
      if other == model {
        verdict = found
      } else if found.validity == .holds, other.implies(model) {
        verdict = found.implying(model.name)
      } else if found.validity == .violated, model.implies(other) {
        verdict = found
        verdict.checker = model.name
      }
    }
  }
}
