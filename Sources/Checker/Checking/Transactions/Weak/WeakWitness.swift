// A cycle of the commit order, each step with its reason. Edges carry no reasons, so that there may be millions of them:
// the reader that made one necessary is found again here.

import Histories

struct WeakWitness {
  private let history: History
  private let table: TransactionTable
  private let graph: CommitGraph
  private let model: WeakModel
  private let told: ToldOrder

  init(
    _ history: History, _ table: TransactionTable, _ graph: CommitGraph, _ model: WeakModel,
    _ told: ToldOrder
  ) {
    self.told = told
    self.history = history
    self.table = table
    self.graph = graph
    self.model = model
  }

  /// The shortest cycle of the graph.
  func anomaly() -> Anomaly {
    let cycle = graph.shortestCycle()
    let demands = cycle.map(demand)
    let members = cycle.map(\.source) + demands.flatMap { $0?.members ?? [] }
    let isCircular = cycle.allSatisfy { $0.reason != .model }
    let form = cycle.contains { $0.reason == .session } ? "-process" : ""
    return Anomaly(
      isCircular ? "G1c" + form : cycleName, members.map(row), of: history,
      because: .cycle(dependencies: zip(cycle, demands).map { dependency($0, $1?.reason) }))
  }

  /// A read of the initial state by a transaction that knew of a write.
  func missedWrite(_ missed: (reader: Int, key: Int32, writer: Int32)) -> Anomaly {
    let path = graph.path(from: Int(missed.writer), to: missed.reader)
    let demand = knowledge(path, of: missed.key, saw: nil)
    return Anomaly(cycleName, demand.members.map(row), of: history, because: demand.reason)
  }

  private func row(_ transaction: Int) -> Int { Int(table.rows[transaction]) }

  private func dependency(_ step: CommitStep, _ ground: Reason? = nil) -> Dependency {
    var dependency = Dependency(row(step.source), step.reason.kind, row(step.target))
    dependency.ground = ground
    return dependency
  }

  private var cycleName: String {
    switch model {
    case .readCommitted: "non-monotonic-read"
    case .readAtomic: "fractured-read"
    case .causal: "causality-violation"
    }
  }

  /// Why the model demands an edge, and the transactions that show it.
  private typealias Demand = (reason: Reason, members: [Int])

  /// For an edge of the model: who read which key from its target and knew of its source, and how.
  private func demand(_ step: CommitStep) -> Demand? {
    guard step.reason == .model else { return nil }
    if let ground = told.ground(step.source, step.target) {
      let reason = Reason.appendedLater(
        read: .row(row(ground.reader)), key: .key(ground.key), first: .row(row(step.source)),
        second: .row(row(step.target)))
      return (reason, [ground.reader])
    }
    let written = Array(table.writes(step.source))
    var best: (path: [CommitStep], key: Int32)?
    for reader in 0..<table.count where reader != step.source {
      for read in table.reads(reader) {
        let key = table.readKeys[read]
        guard Int(table.readWriters[read]) == step.target,
          written[firstIndex(in: written, notBelow: key)...].first == key
        else { continue }
        let path = path(from: step.source, reader, read)
        guard !path.isEmpty, path.count < best?.path.count ?? .max else { continue }
        best = (path, key)
      }
    }
    return best.map { knowledge($0.path, of: $0.key, saw: step.target) }
  }

  /// That the last of a path knew of the first one's write of a key, and saw another's or none.
  private func knowledge(_ path: [CommitStep], of key: Int32, saw other: Int?) -> Demand {
    let members = path.map(\.source) + path.suffix(1).map(\.target)
    let reason = Reason.knewOf(
      read: .row(row(members[path.count])), write: .row(row(members[0])),
      key: table.key(of: table.keys[Int(key)]), saw: other.map { .row(row($0)) },
      path: path.map { dependency($0) })
    return (reason, members)
  }

  /// How a reader knew of a transaction when it made one of its reads; empty if it did not.
  private func path(from source: Int, _ reader: Int, _ read: Int) -> [CommitStep] {
    let reads = table.reads(reader)
    let didRead = CommitStep(source: source, target: reader, reason: .reads)
    switch model {
    case .readCommitted:
      let earlier = reads.lowerBound..<read
      return earlier.contains { Int(table.readWriters[$0]) == source } ? [didRead] : []
    case .readAtomic:
      if reads.contains(where: { Int(table.readWriters[$0]) == source }) { return [didRead] }
      let isBefore = source < reader && table.sessions[source] == table.sessions[reader]
      return isBefore ? [CommitStep(source: source, target: reader, reason: .session)] : []
    case .causal:
      return graph.path(from: source, to: reader)
    }
  }
}
