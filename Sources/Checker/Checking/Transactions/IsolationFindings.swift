// Anomalies of transactions as they are found: each kind is counted, and the first few are kept with their reasons.

import Histories

struct IsolationFindings {
  /// All anomalies of one name.
  struct Group {
    var name: String
    var count: Int
    var kept: [Anomaly]
    /// How many transactions a reader has to compare case by case; 0 where a glance tells.
    var compared = 0
  }

  /// Transactions that show in which order others came.
  struct Evidence {
    var nodes: [Int]
    /// What they show, given the terms for them.
    var reason: ([Term]) -> Reason
  }

  private let transactions: Transactions
  private(set) var groups: [Group] = []
  /// How many witnesses of each name are kept.
  private static let kept = 3

  init(_ transactions: Transactions) { self.transactions = transactions }

  /// The names of all that was found.
  var names: [String] { groups.map(\.name) }

  /// Adds an anomaly of some transactions; they and the reason are only asked for if it is kept.
  ///
  /// - Parameters:
  ///   - evidence: What it rests on beside its transactions; told before the reason.
  ///   - reason: Given the terms for the transactions.
  mutating func add(
    _ name: String, _ nodes: @autoclosure () -> [Int],
    restingOn evidence: @autoclosure () -> [Evidence] = [], _ reason: ([Term]) -> Reason
  ) {
    var place = groups.firstIndex { $0.name == name } ?? groups.count
    if place == groups.count { groups.append(Group(name: name, count: 0, kept: [])) }
    place = min(place, groups.count - 1)
    groups[place].count += 1
    guard groups[place].kept.count < IsolationFindings.kept else { return }
    let (own, evidence) = (nodes(), evidence())
    let rows = (own + evidence.flatMap(\.nodes)).distinct.map { Int(transactions.rows[$0]) }
    let grounds = evidence.map { $0.reason($0.nodes.map(transactions.term)) }
    let reasons = grounds + [reason(own.map(transactions.term))]
    groups[place].kept.append(
      Anomaly(name, inOrder: rows, of: transactions.history, because: reasons))
  }

  /// Adds an anomaly that somebody else found.
  mutating func add(_ name: String, _ anomaly: Anomaly, compared: Int = 0) {
    groups.append(Group(name: name, count: 1, kept: [anomaly], compared: compared))
  }

  /// Adds a cycle.
  /// - Parameters:
  ///   - evidence: What its edges rest on beside the transactions of the cycle.
  ///   - versions: What an edge is about.
  mutating func add(
    _ cycle: DependencyCycle, evidence: (DependencyCycle) -> [Evidence],
    _ versions: (CycleLink) -> VersionPair?
  ) {
    let transactions = transactions
    add(cycle.name, cycle.links.map(\.source), restingOn: evidence(cycle)) { _ in
      .cycle(
        dependencies: cycle.links.map {
          Dependency(
            transactions.term($0.source), $0.kind, transactions.term($0.target), versions($0))
        })
    }
  }
}

/// The version that the source of an edge wrote or read, and the one that its target wrote after it.
typealias VersionPair = (earlier: Term, later: Term?)

extension Dependency {
  /// Of an edge that is of several kinds the strongest counts.
  init(_ before: Term, _ kinds: EdgeKinds, _ after: Term, _ versions: VersionPair?) {
    let strongest: [(EdgeKinds, Kind)] = [
      ([.rw, .pass], .rw), (.ww, .ww), (.wr, .wr), (.process, .process),
    ]
    self.init(
      before: before, after: after,
      kind: strongest.first { !kinds.isDisjoint(with: $0.0) }?.1 ?? .realtime,
      earlier: versions?.earlier, later: versions?.later)
  }
}
