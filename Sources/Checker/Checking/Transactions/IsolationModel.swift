// Consistency models as a lattice: which model implies which, and which anomalies each forbids. A model is
// ruled out by an anomaly that it, or a model it implies, forbids. Names and relations follow Elle, which
// gathered them from Adya, "Weak Consistency", 1999; Cerone, Bernardi and Gotsman, "A Framework for
// Transactional Consistency Models with Atomic Visibility", 2015; Bailis et al., "Highly Available
// Transactions", 2013; and Daudjee and Salem, "Lazy Database Replication with Snapshot Isolation", 2006.

import Histories

/// A consistency model of transactions.
package struct IsolationModel: Sendable, Equatable {
  /// The name in reports: "serializable".
  package let name: String
  /// Other names that mean the same.
  package let aliases: [String]
  /// The models that hold wherever this one does, without those that follow from them.
  package let implies: [String]
  /// The anomalies that it forbids besides those that the models it implies forbid.
  package let forbids: [String]

  init(
    _ name: String, aliases: [String] = [], implies: [String] = [], forbids: [String] = []
  ) {
    self.name = name
    self.aliases = aliases
    self.implies = implies
    self.forbids = forbids
  }

  /// All models of transactions, each before those that it implies.
  package static let all: [IsolationModel] = strong + serializable + weak

  private static let strong: [IsolationModel] = [
    IsolationModel(
      "strong-serializable", aliases: ["strict-serializable", "PL-SS"],
      implies: ["strong-snapshot-isolation", "strong-session-serializable"],
      forbids: ["G1", "G1c-realtime", "G2-realtime"]),
    IsolationModel(
      "strong-session-serializable",
      implies: ["serializable", "strong-session-snapshot-isolation"],
      forbids: ["G1-process", "G2-process"]),
    IsolationModel(
      "strong-snapshot-isolation",
      implies: ["strong-session-snapshot-isolation", "strong-read-committed"],
      forbids: ["internal", "G1-realtime", "G-nonadjacent-realtime"]),
    IsolationModel(
      "strong-session-snapshot-isolation",
      implies: ["snapshot-isolation", "session-causal"],
      forbids: ["internal", "G1-process", "G-nonadjacent-process"]),
    IsolationModel(
      "session-causal",
      aliases: ["causal", "causal-consistency", "transactional-causal-consistency"],
      implies: ["session-read-atomic", "causal-cerone"], forbids: ["causality-violation-process"]),
    IsolationModel(
      "session-read-atomic", implies: ["session-read-committed", "read-atomic"],
      forbids: ["fractured-read-process"]),
    IsolationModel(
      "session-read-committed", implies: ["strong-session-read-committed"],
      forbids: ["G-monotonic-process"]),
    IsolationModel(
      "strong-read-committed", aliases: ["strong-PL-2"],
      implies: ["strong-session-read-committed", "strong-read-uncommitted"],
      forbids: ["G1c-realtime"]),
    IsolationModel(
      "strong-session-read-committed", aliases: ["strong-session-PL-2"],
      implies: ["read-committed", "strong-session-read-uncommitted"], forbids: ["G1c-process"]),
    IsolationModel(
      "strong-read-uncommitted", aliases: ["strong-PL-1"],
      implies: ["strong-session-read-uncommitted"], forbids: ["G0-realtime"]),
    IsolationModel(
      "strong-session-read-uncommitted", aliases: ["strong-session-PL-1"],
      implies: ["read-uncommitted"], forbids: ["G0-process"]),
  ]

  private static let serializable: [IsolationModel] = [
    IsolationModel(
      "serializable", aliases: ["conflict-serializable", "PL-3"],
      implies: ["repeatable-read", "update-serializable", "snapshot-isolation"],
      forbids: ["G1", "G2", "predicate-read-miss", "internal"]),
    IsolationModel(
      "update-serializable", aliases: ["PL-3U"], implies: ["forward-consistent-view"],
      forbids: ["G1", "G-update"]),
    IsolationModel(
      "snapshot-isolation", aliases: ["PL-SI"],
      implies: [
        "forward-consistent-view", "monotonic-atomic-view", "monotonic-snapshot-read",
        "parallel-snapshot-isolation", "prefix",
      ], forbids: ["internal", "G1", "G-SI", "G-nonadjacent"]),
    IsolationModel(
      "repeatable-read", aliases: ["PL-2.99"],
      implies: ["cursor-stability", "monotonic-atomic-view"],
      forbids: ["G1", "G2-item", "lost-update"]),
    IsolationModel(
      "parallel-snapshot-isolation",
      implies: ["consistent-view", "causal-cerone", "update-atomic"],
      forbids: ["internal"]),
    IsolationModel(
      "forward-consistent-view", aliases: ["PL-FCV"], implies: ["consistent-view"],
      forbids: ["G1", "G-SIb"]),
    IsolationModel(
      "consistent-view", aliases: ["PL-2+"], implies: ["cursor-stability", "monotonic-view"],
      forbids: ["G1", "G-single"]),
  ]

  private static let weak: [IsolationModel] = [
    IsolationModel(
      "prefix", implies: ["causal-cerone"], forbids: ["internal", "long-fork"]),
    IsolationModel(
      "causal-cerone", implies: ["read-atomic"],
      forbids: ["internal", "causality-violation"]),
    IsolationModel(
      "update-atomic", implies: ["read-atomic"], forbids: ["lost-update", "write-conflict"]),
    IsolationModel(
      "read-atomic", implies: ["monotonic-atomic-view"],
      forbids: ["internal", "future-read", "fractured-read"]),
    IsolationModel("monotonic-atomic-view", implies: ["read-committed"], forbids: ["OTV"]),
    IsolationModel(
      "cursor-stability", aliases: ["PL-CS"], implies: ["read-committed"],
      forbids: ["G1", "G-cursor", "lost-update"]),
    IsolationModel(
      "monotonic-view", aliases: ["PL-2L"], implies: ["read-committed"],
      forbids: ["G1", "G-monotonic"]),
    IsolationModel(
      "monotonic-snapshot-read", aliases: ["PL-MSR"], implies: ["read-committed"],
      forbids: ["G1", "G-MSR"]),
    IsolationModel(
      "read-committed", aliases: ["PL-2"], implies: ["read-uncommitted"], forbids: ["G1"]),
    IsolationModel(
      "read-uncommitted", aliases: ["PL-1"],
      forbids: ["G0", "duplicate-elements", "cyclic-versions"]),
  ]

  /// What a history must know for it to be judged: session forms need the order of each process, strong forms
  /// real time as well.
  package var needs: HistoryEvidence {
    if name.hasPrefix("strong-session-") || name.hasPrefix("session-") { return .sessions }
    return name.hasPrefix("strong-") ? [.realTime, .sessions] : []
  }

  /// All that follow from each model, by name: worked out once, since every verdict asks.
  private static let consequences: [String: Set<String>] = {
    var known: [String: Set<String>] = [:]
    // Models come before those they imply, so from the end each knows about what it implies.
    for model in all.reversed() {
      known[model.name] = model.implies.reduce(into: Set(model.implies)) {
        $0.formUnion(known[$1] ?? [])
      }
    }
    return known
  }()

  /// The anomalies that rule each model out, by name: all that tell of one that it, or a model it implies, forbids.
  private static let anomalies: [String: Set<String>] = {
    let forbidden = Dictionary(uniqueKeysWithValues: all.map { ($0.name, $0.forbids) })
    return consequences.reduce(into: [:]) { known, model in
      let names = model.value.union([model.key]).flatMap { forbidden[$0] ?? [] }
      known[model.key] = Set(AnomalyNames.implying(names))
    }
  }()

  /// For each of `all`, the models that it implies directly. Bit N of a mask stands for `all[N]`.
  fileprivate static let directlyImplied: [UInt64] = all.map { model in
    all.indices.reduce(0) { model.implies.contains(all[$1].name) ? $0 | 1 << $1 : $0 }
  }

  private static let exclusions: [String: UInt64] = all.indices.reduce(into: [:]) { masks, place in
    for anomaly in anomalies[all[place].name] ?? [] { masks[anomaly, default: 0] |= 1 << place }
  }

  /// The mask of the models that one of these anomalies rules out.
  fileprivate static func excluded(by anomalies: [String]) -> UInt64 {
    anomalies.reduce(0) { $0 | exclusions[$1, default: 0] }
  }

  /// Whether another model holds wherever this one does.
  package func implies(_ other: IsolationModel) -> Bool {
    IsolationModel.consequences[name]?.contains(other.name) ?? false
  }

  /// Whether one of these anomalies rules this model out.
  func isExcluded(by anomalies: [String]) -> Bool {
    guard let excluding = IsolationModel.anomalies[name] else { return false }
    return anomalies.contains(where: excluding.contains)
  }

  /// The model with this name or alias.
  package static func named(_ name: String) -> IsolationModel? {
    all.first { $0.name == name || $0.aliases.contains(name) }
  }
}

/// What a set of anomalies says about all models.
package struct IsolationBoundary: Sendable, Equatable {
  /// The weakest models that are ruled out, in alphabetical order.
  package let not: [String]
  /// All stronger ones, ruled out with them.
  package let alsoNot: [String]
  /// The models that hold and follow from no other that holds, in the order of `IsolationModel.all`.
  package let strongest: [String]
  /// All that hold.
  private let holding: Set<String>

  /// Whether a model is neither ruled out nor in doubt.
  package func leaves(_ model: String) -> Bool { holding.contains(model) }

  /// Whether a model is ruled out.
  package func excludes(_ model: IsolationModel) -> Bool {
    not.contains(model.name) || alsoNot.contains(model.name)
  }

  /// What verdicts on some models say of those.
  ///
  /// - Parameters:
  ///   - models: Their names, in the order in which they are told.
  ///   - implies: Whether the second model holds wherever the first does.
  init(_ verdicts: [Verdict], among models: [String], implies: (String, String) -> Bool) {
    func named(_ validity: Validity) -> [String] {
      verdicts.filter { $0.validity == validity }.map(\.checker)
    }
    let violated = named(.violated)
    let excluded = models.filter { model in
      violated.contains { $0 == model || implies(model, $0) }
    }
    let weakest = excluded.filter { model in !excluded.contains { implies(model, $0) } }
    let holding = models.filter(named(.holds).contains)
    not = weakest.sorted()
    alsoNot = excluded.filter { !weakest.contains($0) }.sorted()
    strongest = holding.filter { model in !holding.contains { implies($0, model) } }
    self.holding = Set(holding)
  }

  /// The same of models of isolation.
  package init(_ verdicts: [Verdict], among models: [IsolationModel]) {
    self.init(verdicts, among: models.map(\.name)) { model, other in
      guard let model = IsolationModel.named(model), let other = IsolationModel.named(other) else {
        return false
      }
      return model.implies(other)
    }
  }

  /// Judges all models by the names of the anomalies found. Of models that those which may be there would
  /// rule out it is not said that they hold.
  package init(anomalies: [String], undecided: [String] = []) {
    let models = IsolationModel.all
    let excluded: UInt64 = IsolationModel.excluded(by: anomalies)
    let holding: UInt64 = ~(excluded | IsolationModel.excluded(by: undecided))
    let implied: [UInt64] = IsolationModel.directlyImplied
    func names(_ mask: UInt64, where condition: (Int) -> Bool = { _ in true }) -> [String] {
      models.indices.filter { mask >> $0 & 1 == 1 && condition($0) }.map { models[$0].name }
    }
    not = names(excluded) { implied[$0] & excluded == 0 }.sorted()
    alsoNot = names(excluded) { implied[$0] & excluded != 0 }.sorted()
    self.holding = Set(names(holding))
    let weaker: UInt64 = models.indices.reduce(0) { holding >> $1 & 1 == 1 ? $0 | implied[$1] : $0 }
    strongest = names(holding & ~weaker)
  }
}
