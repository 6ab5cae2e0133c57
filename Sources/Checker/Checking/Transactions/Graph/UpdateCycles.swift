// Update serializability (PL-3U): what transactions that write do is serializable, and each transaction that only reads
// sees a state of that order, though two readers may see two orders. So it is broken by a cycle of transactions that
// write with at most one other: G-update (Adya, "Weak Consistency", 1999, chapter 4).

struct UpdateCycles {
  /// Readers to try one by one: each takes a walk through the graph.
  private static let mostReaders = 2_000

  /// A cycle of transactions that write and at most one that does not.
  private(set) var cycle: DependencyCycle?
  /// Why there may be one although none was found; nil if all readers were tried.
  private(set) var doubt: String?

  init(_ builder: DependencyBuilder) {
    let transactions = builder.transactions
    let core = DependencyGraph(UpdateCycles.data(builder.edges), weights: builder.weights)
      .cyclicPart()
    let isReader = core.origins.map { Int($0) }.map { node in
      node < transactions.count
        && transactions.steps(node).allSatisfy { transactions.history.steps[$0].function == .read }
    }
    let readers = isReader.indices.filter { isReader[$0] }
    for reader in [-1] + readers.prefix(UpdateCycles.mostReaders) {
      guard reader < 0 || UpdateCycles.returns(to: reader, core, isReader) else { continue }
      var part = EdgeList()
      for source in isReader.indices where source == reader || !isReader[source] {
        for edge in core.edges(of: source) {
          let target = Int(core.targets[edge])
          if target == reader || !isReader[target] { part.add(source, target, core.kinds[edge]) }
        }
      }
      let search = CycleSearch(DependencyGraph(part, weights: core.weights))
      guard let found = search.cycles.first(where: { $0.links.contains { $0.kind == .rw } }) else {
        continue
      }
      cycle = DependencyCycle(
        name: "G-update",
        links: found.links.map {
          CycleLink(
            source: Int(core.origins[$0.source]), target: Int(core.origins[$0.target]),
            kind: $0.kind)
        })
      return
    }
    if readers.count > UpdateCycles.mostReaders {
      doubt =
        "\(readers.count) readers are on cycles, and only \(UpdateCycles.mostReaders) were checked"
    }
  }

  /// Whether a way leads from a reader through others than readers back to it.
  private static func returns(to reader: Int, _ graph: DependencyGraph, _ isReader: [Bool]) -> Bool
  {
    var isSeen = isReader
    var open = [reader]
    while let node = open.popLast() {
      for edge in graph.edges(of: node) {
        let target = Int(graph.targets[edge])
        if target == reader { return true }
        guard !isSeen[target] else { continue }
        isSeen[target] = true
        open.append(target)
      }
    }
    return false
  }

  private static func data(_ edges: EdgeList) -> EdgeList {
    var data = EdgeList()
    for place in 0..<edges.count where !edges.kinds[place].isDisjoint(with: .data) {
      data.add(Int(edges.sources[place]), Int(edges.targets[place]), edges.kinds[place])
    }
    return data
  }
}
