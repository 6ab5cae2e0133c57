// What the comments and the connections of a log say about its requests, without a look at the schema.

import Support

/// The transactions that can belong to the request of each one that writes.
package struct RequestHistory {
  /// An earlier transaction of the same connection, or with the same comment. The nearest comes first.
  package struct Predecessor {
    package let index: Int
    /// Whether a comment states that both are one request.
    package let isJoined: Bool
    /// The number of writing transactions between the two.
    package let between: Int
    /// Whether it only came just before, on another connection of a pool.
    package var isPooled: Bool = false
  }

  /// The most writers between two transactions that no comment joins, and between two that only their order links.
  private static let reach: (related: Int, adjacent: Int) = (4, 1)
  /// A route that only reads would otherwise have one endless request.
  private static let mostReads: Int = 100

  /// For each transaction, the first one of its request, if a comment states one.
  package private(set) var requests: [Int?] = []
  /// For each writer, the transactions since the previous writer of its kind.
  package private(set) var predecessors: [[Predecessor]]
  /// For the last writer of a request or of a connection, the later transactions.
  package private(set) var successors: [[Int]]

  /// For each writer that stores a poller's position, the transactions that polled.
  package let polls: [Int: [Int]]

  private let transactions: [LoggedTransaction]
  private let kinds: [Int?]
  private let comments: [(id: String?, route: String?)]
  private var lastWriters: [Int] = []
  private var byConnection: [Int: [Int]] = [:]
  private var byComment: [String: [Int]] = [:]
  /// The number of writers of each kind, and of those with an adjacent predecessor of another kind.
  private var counts: [[Int?]: Int] = [:]
  /// The latter, with the predecessors on other connections too.
  private var pooledCounts: [[Int?]: Int] = [:]
  /// The connections on which no kind of writer returns, if several connections write.
  private var singleUse: Set<Int> = []

  /// - Parameters:
  ///   - transactions: In the order of their ends.
  ///   - kinds: For each one that commits a write, a number that all with the same statements share.
  package init(_ transactions: [LoggedTransaction], kinds: [Int?]) {
    (self.transactions, self.kinds) = (transactions, kinds)
    polls = StoredPositions(transactions, kinds: kinds).polls
    comments = transactions.map(\.statements).map { all in
      (all.lazy.compactMap(\.comment?.request).first, all.lazy.compactMap(\.comment?.route).first)
    }
    (predecessors, successors) = (kinds.map { _ in [] }, kinds.map { _ in [] })
    for index in transactions.indices {
      add(index)
      byConnection[transactions[index].connection, default: []].append(index)
      if let key = comments[index].id ?? comments[index].route {
        byComment[key, default: []].append(index)
      }
    }
    let writing = byConnection.mapValues { $0.compactMap { kinds[$0] } }.filter { !$1.isEmpty }
    for (connection, own) in writing
    where writing.count > 1 && zip(own, own.dropFirst()).count(where: !=) < Set(own).count {
      singleUse.insert(connection)
    }
  }

  /// The writers of each request that a comment states, and that has several.
  package var statedWriters: [[Int]] {
    let writers: [Int] = kinds.indices.filter { kinds[$0] != nil && requests[$0] != nil }
    return Dictionary(grouping: writers) { requests[$0] }.values.filter { $0.count > 1 }
  }

  /// Whether their comments show two requests.
  package func areApart(_ first: Int, _ second: Int) -> Bool {
    let (one, other) = (comments[first], comments[second])
    if one.id != nil, other.id != nil { return one.id != other.id }
    return one.route != nil && other.route != nil && one.route != other.route
  }

  /// Whether a request without comments can have moved from the connection of one transaction to that of a later one.
  package func isPooled(_ earlier: Int, before later: Int) -> Bool {
    let connection: Int = transactions[later].connection
    return requests[earlier] == nil && requests[later] == nil
      && transactions[earlier].connection != connection
      && byConnection[connection]?.first ?? later < earlier
  }

  package func opensConnection(_ index: Int) -> Bool {
    byConnection[transactions[index].connection]?.first == index
  }

  /// What their order says of two writers.
  ///
  /// - Returns: Whether one of their kinds usually has the other beside it, whether the log shows that more than once, and whether
  ///   their connection may serve only one request.
  package func order(of earlier: Predecessor, before later: Int) -> (
    isUsual: Bool, recurs: Bool, isAlone: Bool
  ) {
    guard earlier.between <= Self.reach.adjacent else { return (false, false, false) }
    let pair: [Int?] = [kinds[earlier.index], kinds[later]]
    let count: Int = (earlier.isPooled ? pooledCounts : counts)[pair, default: 0]
    let isUsual: Bool = pair.contains { 2 * count > counts[[$0], default: 0] }
    return (isUsual, isUsual && count > 1, singleUse.contains(transactions[later].connection))
  }

  private mutating func add(_ index: Int) {
    let (id, route) = comments[index]
    let own: [Int] = byConnection[transactions[index].connection] ?? []
    let alike: [Int] = byComment[id ?? route ?? ""] ?? []
    requests.append(
      id != nil ? alike.first ?? index : route != nil ? start(of: index, after: own) : nil)
    let last: Int? = (id == nil ? own : alike).suffix(Self.mostReads).last { kinds[$0] != nil }
    if let last, !areApart(last, index) {
      successors[last] = kinds[index] == nil ? successors[last] + [index] : []
    }
    guard kinds[index] != nil else { return }
    var all: [Predecessor] = walk(own, from: index)
    // In a pool, the transactions with the same comment take the place of those of the connection.
    if id != nil || requests[index] == index {
      let known: Set<Int> = Set(all.map(\.index))
      all += walk(alike, from: index).filter { !known.contains($0.index) }
    }
    let known: Set<Int> = Set(all.map(\.index))
    all += lastWriters.reversed().filter {
      kinds[$0] != kinds[index] && !known.contains($0) && isPooled($0, before: index)
    }.map { Predecessor(index: $0, isJoined: false, between: 0, isPooled: true) }
    lastWriters = lastWriters.suffix(Self.reach.adjacent) + [index]
    predecessors[index] = all
    counts[[kinds[index]], default: 0] += 1
    for other in all.filter({ $0.between <= Self.reach.adjacent }).distinct(by: { kinds[$0.index] })
    {
      guard let kind = kinds[other.index] else { continue }
      pooledCounts[[kind, kinds[index]], default: 0] += 1
      if !other.isPooled { counts[[kind, kinds[index]], default: 0] += 1 }
    }
  }

  private func walk(_ history: [Int], from index: Int) -> [Predecessor] {
    var (all, between): ([Predecessor], Int) = ([], 0)
    for other in history.reversed() {
      let isJoined: Bool = requests[other] != nil && requests[other] == requests[index]
      guard kinds[other] != kinds[index], isJoined || between <= Self.reach.related else { break }
      if !areApart(other, index) {
        all.append(Predecessor(index: other, isJoined: isJoined, between: between))
      }
      if kinds[other] != nil { between += 1 }
    }
    return all
  }

  /// A route's next request begins where its connection, after a write, repeats the first transaction or a writing one.
  private func start(of index: Int, after history: [Int]) -> Int {
    guard let start = history.last.flatMap({ requests[$0] }), comments[start] == comments[index]
    else { return index }
    let members = history.reversed().prefix { requests[$0] == start }
    let writers: [Int] = members.filter { kinds[$0] != nil }
    let repeats: Bool = ([start] + writers).contains {
      transactions[$0].statements[0].template.shape
        == transactions[index].statements[0].template.shape
    }
    return repeats && !writers.isEmpty || members.count > Self.mostReads ? index : start
  }
}

extension LoggedStatement {
  /// Whether it reduces several rows to one, as a check of a limit or of the newest row does.
  package var summarizesRows: Bool {
    template.calls.contains(where: ["count", "sum", "min", "max"].contains)
      || template.names.contains("exists") || template.names.contains("order") && limit == 1
  }

  /// For a query that sorts or limits all rows of its tables, its limit, which is `.max` if there is none. Nil for any other query.
  package var lengthOfListing: Int? {
    let names: [String] = template.names
    guard !names.contains("where"), names.contains("order") || names.contains("limit"),
      !template.calls.contains(where: ["count", "sum", "min", "max"].contains)
    else { return nil }
    return limit ?? .max
  }

  private var limit: Int? {
    let words = text.lowercased().split { !$0.isLetter && !$0.isNumber }
    return words.drop { $0 != "limit" }.dropFirst().first.flatMap { Int($0) }
  }
}
