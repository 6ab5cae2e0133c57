// How the models of single register operations follow from each other, and all verdicts on one history at once.
//
// Viotti and Vukolić, "Consistency in Non-Transactional Distributed Storage Systems", 2016, figure 1; Perrin, Mostefaoui
// and Jard, "Causal Consistency: Beyond Memory", 2016, figure 1 (causal convergence and causal memory are not
// comparable). The session guarantees here ask for one order of each register's writes, on which all sessions agree
// (as Viotti and Vukolić's arbitration). Causal memory and PRAM ask for none, two processes may see two writes
// in two orders for ever; so those guarantees follow from causal convergence, but not from these.
//
// The lattice is about what clients saw: by the true order of versions a linearizable history may still break a
// session guarantee, which nobody could tell.

import Histories

/// A model of single register operations.
package struct RegisterModel: Sendable, Equatable {
  /// The name of its checker.
  package let name: String
  /// The models that hold wherever this one does, without those that follow from them.
  package let implies: [String]

  /// All, each before those that it implies.
  package static let all: [RegisterModel] = [
    RegisterModel(name: "linearizable", implies: ["sequential"]),
    RegisterModel(
      name: "sequential", implies: ["causal-memory", "causal-convergence", "consistent-prefix"]),
    RegisterModel(name: "causal-convergence", implies: ["weak-causal", "session-guarantees"]),
    RegisterModel(name: "causal-memory", implies: ["weak-causal", "pram"]),
    RegisterModel(
      name: "consistent-prefix",
      implies: ["monotonic-reads", "monotonic-writes", "writes-follow-reads"]),
    RegisterModel(name: "weak-causal", implies: ["writes-follow-reads"]),
    RegisterModel(name: "pram", implies: []),
    RegisterModel(
      name: "session-guarantees",
      implies: ["read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"]),
    RegisterModel(name: "read-your-writes", implies: []),
    RegisterModel(name: "monotonic-reads", implies: []),
    RegisterModel(name: "monotonic-writes", implies: []),
    RegisterModel(name: "writes-follow-reads", implies: []),
  ]

  /// Whether another model holds wherever this one does.
  package func implies(_ other: String) -> Bool {
    implies.contains { name in
      name == other
        || RegisterModel.all.contains { $0.name == name && $0.implies(other) }
    }
  }

  /// The verdict on a model that follows from one of those that were judged; nil if it needs judging itself.
  package static func consequence(_ model: String, of verdicts: [Verdict]) -> Verdict? {
    for stronger in all where stronger.implies(model) {
      guard let held = verdicts.first(where: { $0.checker == stronger.name }),
        held.validity == .holds
      else { continue }
      return held.implying(model)
    }
    return nil
  }
}

/// The verdicts of several models on one history of register operations.
struct RegisterLattice {
  private(set) var verdicts: [Verdict] = []

  /// Judges the named models. One that follows from another that holds needs no judging. Where the history knows too little
  /// for one, what it implies is judged instead: that may be violated.
  init(_ history: History, _ models: [String], _ facts: Facts, _ budget: Budget) {
    func isTold(_ model: String) -> Bool {
      ModelGuide.named(model)?.needs.isSubset(of: history.evidence) ?? true
    }
    let implied = RegisterModel.all.filter { models.contains($0.name) && !isTold($0.name) }
      .flatMap(\.implies).filter(isTold)
    let seen = history.blackBox
    // Linearizability is judged key by key, which is not all that it asks where this is not local.
    let isLocal = seen.isLocal
    for model in RegisterModel.all
    where models.contains(model.name) || implied.contains(model.name) {
      let telling = verdicts.filter { isLocal || $0.checker != "linearizable" }
      if let verdict = RegisterModel.consequence(model.name, of: telling) {
        verdicts.append(verdict)
      } else if let checker = Checkers.named(model.name) {
        verdicts.append(checker.init().judge(seen, facts, budget).withEvidence(of: seen))
      }
    }
    for name in models where !RegisterModel.all.contains(where: { $0.name == name }) {
      if let checker = Checkers.named(name) {
        verdicts.append(checker.init().judge(history, facts, budget).withEvidence(of: history))
      }
    }
    for place in verdicts.indices where verdicts[place].validity != .violated { bringDown(place) }
    verdicts.removeAll { !models.contains($0.checker) }
  }

  /// What breaks a weaker model breaks this one.
  private mutating func bringDown(_ place: Int) {
    let model = RegisterModel.all.first { $0.name == verdicts[place].checker }
    let weaker = verdicts.first { $0.validity == .violated && model?.implies($0.checker) == true }
    guard let weaker else { return }
    verdicts[place] = Verdict(
      checker: verdicts[place].checker, judged: weaker.judged, anomalies: weaker.anomalies,
      anomalyCount: weaker.anomalyCount)
  }

  /// What the verdicts say of the models of registers among those judged.
  var boundary: IsolationBoundary {
    let judged = RegisterModel.all.map(\.name).filter { name in
      verdicts.contains { $0.checker == name }
    }
    return IsolationBoundary(verdicts, among: judged) { model, other in
      RegisterModel.all.first { $0.name == model }?.implies(other) ?? false
    }
  }
}
