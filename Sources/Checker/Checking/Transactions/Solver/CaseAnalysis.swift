// Why no order of versions explains some transactions: a cycle of what is certain, or of two
// versions one first, what follows, then the other. Made for the few transactions of a witness.

struct CaseAnalysis {
  /// An edge of the polygraph that is certain, or that an assumption brings.
  private struct Edge {
    var source: Int
    var target: Int
    var kind: EdgeKinds
    var assumed: OrderLiteral
  }

  /// Cases that together contradict some assumptions.
  private struct Proof {
    var cases: [Reason] = []
    /// The assumptions that they rest on.
    var used: Set<OrderLiteral> = []
  }

  private let instance: OrderInstance
  private let question: OrderQuery
  /// The transactions that are shown.
  private let shown: [Term]
  private let pairs: [(one: Int32, two: Int32)]
  /// How many more contradictions may be looked for.
  private var patience = 400
  private static let mostCases = 40
  /// Bounds the searches for paths, because a counterexample that could not be reduced can have hundreds of transactions.
  private let work = Work()

  private final class Work { var edgesLeft = 50_000_000 }

  init(_ instance: OrderInstance, _ question: OrderQuery, _ shown: [Term]) {
    self.instance = instance
    self.question = question
    self.shown = shown
    pairs = instance.polygraph.pairs()
  }

  /// One reason for each case.
  mutating func reasons() -> [Reason] {
    let cases = proof([]).cases
    let hasMore = cases.count > CaseAnalysis.mostCases || patience <= 0 || work.edgesLeft <= 0
    return cases.prefix(CaseAnalysis.mostCases) + (hasMore ? [.otherCases] : [])
  }

  /// The contradiction that some assumptions lead to.
  private mutating func proof(_ assumed: [OrderLiteral]) -> Proof {
    patience -= 1
    guard patience > 0, work.edgesLeft > 0 else { return Proof(used: Set(assumed)) }
    if let cycle = contradiction(assumed) { return proof(cycle, assumed) }
    let open = pairs.indices.map { Int32(2 * $0) }.filter { literal in
      !assumed.contains(literal) && !assumed.contains(literal + 1)
    }
    func isWrong(_ literal: OrderLiteral) -> Bool { contradiction(assumed + [literal]) != nil }
    // Best both orders of two versions are wrong by themselves.
    let settled = assumed.isEmpty ? open.first { isWrong($0) && isWrong($0 + 1) } : nil
    let next = settled ?? open.lazy.flatMap { [$0, $0 + 1] }.first(where: isWrong) ?? open.first
    guard let first = next else { return Proof(used: Set(assumed)) }
    // A case that the others do not rest on need not be told.
    let others = proof(assumed + [first ^ 1])
    guard others.used.contains(first ^ 1) else { return others }
    let one = proof(assumed + [first])
    guard one.used.contains(first) else { return one }
    return Proof(
      cases: one.cases + others.cases,
      used: one.used.union(others.used).subtracting([first, first ^ 1]))
  }

  private func edges(_ assumed: [OrderLiteral]) -> [Edge] {
    let polygraph = instance.polygraph
    let counts = question.orders.union(.data)
    var edges: [Edge] = []
    let certain = polygraph.edges
    for place in 0..<certain.count where !counts.isDisjoint(with: certain.kinds[place]) {
      edges.append(
        Edge(
          source: Int(certain.sources[place]), target: Int(certain.targets[place]),
          kind: certain.kinds[place], assumed: -1))
    }
    for literal in assumed {
      let (one, two) = ordered(literal)
      polygraph.consequences(one, before: two) { source, target, kind in
        edges.append(Edge(source: source, target: target, kind: kind, assumed: literal))
      }
    }
    return edges
  }

  private func ordered(_ literal: OrderLiteral) -> (Int32, Int32) {
    let pair = pairs[Int(literal / 2)]
    return literal % 2 == 0 ? (pair.one, pair.two) : (pair.two, pair.one)
  }

  /// The shortest cycle that the condition forbids.
  private func contradiction(_ assumed: [OrderLiteral]) -> [Edge]? {
    guard work.edgesLeft > 0 else { return nil }
    let all = edges(assumed)
    let condition = question.condition
    var steps: [(source: Int, target: Int, edge: Int)] = []
    var best: [Int]?
    for (place, edge) in all.enumerated() {
      if condition.watchesOverwrites, edge.kind == .rw { continue }
      condition.place(edge.source, edge.target, edge.kind) { steps.append(($0, $1, place)) }
    }
    func consider(_ path: [Int]?) {
      guard let path, path.count < best?.count ?? .max else { return }
      best = path
    }
    for step in steps {
      let back = path(from: step.target, to: step.source, steps)
      consider(back.map { [step.edge] + $0 })
    }
    if condition.watchesOverwrites {
      for (place, edge) in all.enumerated() where edge.kind == .rw {
        let seen = steps.filter { step in
          let kind = all[step.edge].kind
          return condition == .parallelSnapshot || kind == .wr || kind == .pass
        }
        let back = path(from: edge.target, to: edge.source, seen)
        let reads = back?.count { all[$0].kind == .wr } ?? 0
        if condition != .atomic || reads == 1 { consider(back.map { [place] + $0 }) }
      }
    }
    return best.map { $0.map { all[$0] } }
  }

  /// The edges of a shortest path.
  private func path(
    from start: Int, to end: Int, _ steps: [(source: Int, target: Int, edge: Int)]
  ) -> [Int]? {
    var arrivals = [start: -1]
    var open = [start]
    var next = 0
    while next < open.count, work.edgesLeft > 0 {
      work.edgesLeft -= steps.count
      let node = open[next]
      next += 1
      if node == end {
        var path: [Int] = []
        var place = arrivals[node] ?? -1
        while place >= 0 {
          path.append(steps[place].edge)
          place = arrivals[steps[place].source] ?? -1
        }
        return path.reversed()
      }
      for (place, step) in steps.enumerated()
      where step.source == node && arrivals[step.target] == nil {
        arrivals[step.target] = place
        open.append(step.target)
      }
    }
    return nil
  }

  /// A cycle with the assumptions that it needs.
  private func proof(_ cycle: [Edge], _ assumed: [OrderLiteral]) -> Proof {
    let used = assumed.filter { literal in cycle.contains { $0.assumed == literal } }
    let steps = links(cycle).map(dependency)
    guard !used.isEmpty else { return Proof(cases: [.cycle(dependencies: steps)]) }
    let supposed = used.map(ordered).map {
      Reason.older(value: instance.term($0), than: instance.term($1), because: nil)
    }
    return Proof(cases: [.cycleIf(supposed: supposed, dependencies: steps)], used: Set(used))
  }

  /// A cycle from transaction to transaction, without the nodes between.
  private func links(_ cycle: [Edge]) -> [Edge] {
    guard let first = cycle.firstIndex(where: { isActor($0.source) }) else { return cycle }
    var links: [Edge] = []
    for edge in cycle[first...] + cycle[..<first] {
      if var last = links.last, !isActor(last.target) {
        last.target = edge.target
        links[links.count - 1] = last
      } else {
        links.append(edge)
      }
    }
    return links
  }

  /// The transaction of a node; nil for other nodes.
  private func transaction(_ node: Int) -> Int? {
    guard node < instance.transactions.count else { return nil }
    let transaction = Int(instance.transactions[node])
    return transaction < shown.count ? transaction : nil
  }

  /// Whether a node is a transaction, seen or not.
  private func isActor(_ node: Int) -> Bool {
    transaction(node) != nil || instance.polygraph.writers.contains(Int32(node))
  }

  private func term(_ node: Int) -> Term {
    if let transaction = transaction(node) { return shown[transaction] }
    let version = instance.polygraph.writers.firstIndex(of: Int32(node)) ?? 0
    return .writer(of: instance.term(Int32(version)))
  }

  private func dependency(_ edge: Edge) -> Dependency {
    var versions: VersionPair?
    if edge.assumed >= 0, edge.kind == .rw {
      let (one, two) = ordered(edge.assumed)
      versions = (instance.term(one), instance.term(two))
    } else if edge.assumed < 0, let one = transaction(edge.source),
      let two = transaction(edge.target)
    {
      versions = instance.versions(of: CycleLink(source: one, target: two, kind: edge.kind))
    }
    var dependency = Dependency(term(edge.source), edge.kind, term(edge.target), versions)
    dependency.isSupposed = edge.assumed >= 0
    return dependency
  }
}
