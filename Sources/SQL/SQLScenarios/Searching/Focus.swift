// Chooses the few values that the search for conflicts gives each parameter. Keys share their
// values where their ranges allow it, so that different transactions meet on the same rows.

import Histories
import Relational
import Simulation

/// The calls of a group of transactions.
struct Focus: Equatable {
  /// A call around which the values are chosen: a transaction's position in the group, and its values.
  typealias Anchor = (transaction: Int, positions: [Int])

  /// A transaction with many parameters gets fewer values for each.
  private static let mostCalls: Int = 48

  /// For each transaction and parameter, the positions of its values.
  private(set) var values: [[[Int]]]
  /// For each transaction, all combinations of those positions. The largest amounts come first.
  private(set) var calls: [[[Int]]] = []

  /// - Parameters:
  ///   - width: The number of values of each key. The third is the last of its range, which the
  ///     data is least likely to have.
  ///   - related: Values of the rows that the calls use. They come after the others.
  init(
    _ group: [SearchedTransaction], width: Int, anchor: Anchor? = nil,
    related: (keys: [Datum], amounts: [Datum]) = ([], [])
  ) {
    values = group.map { $0.domains.map { _ in [0] } }
    var shared: [Datum] = []
    if let (transaction, positions) = anchor {
      let own = zip(group[transaction].domains, positions).filter { $0.0.role == .key }
      shared = (own.map { $0.value(at: $1) } + related.keys).distinct
    }
    let places: [(transaction: Int, parameter: Int)] = group.indices.flatMap { transaction in
      group[transaction].domains.indices.map { (transaction, $0) }
    }
    func domain(_ place: (transaction: Int, parameter: Int)) -> ParameterDomain {
      group[place.transaction].domains[place.parameter]
    }
    // A short range has the least choice, so it chooses first.
    for place in places.sorted(by: { domain($0).count < domain($1).count }) {
      let domain: ParameterDomain = domain(place)
      guard domain.count > 0 else { continue }
      var own: [Int] =
        anchor?.transaction == place.transaction ? [anchor?.positions[place.parameter] ?? 0] : []
      if domain.role == .amount {
        // Two values that are next to each other give ranges that touch, such as two bookings.
        own =
          [domain.count - 1, 0] + (width > 2 && domain.count > 1 ? [1] : []) + own
          + related.amounts.compactMap(domain.position).prefix(3)
      } else {
        let known: [Int] = domain.role == .key ? shared.compactMap(domain.position) : []
        own = Array((own + known + (0..<min(2, domain.count))).distinct.prefix(min(2, width)))
        if domain.role == .key { shared = (shared + own.map(domain.value)).distinct }
        if width > 2 {
          let more: [Int] = related.keys.compactMap(domain.position).filter { !own.contains($0) }
          own += [domain.count - 1] + more.prefix(1)
        }
      }
      values[place.transaction][place.parameter] = own.distinct
    }
    calls = group.indices.map { combinations(of: $0, group[$0].domains) }
  }

  private mutating func combinations(of transaction: Int, _ domains: [ParameterDomain]) -> [[Int]] {
    let together: [Int] = domains.indices.filter { domains[$0].role == .together }
    var lists: [[Int]] = values[transaction]
    for place in together.dropFirst() { lists[place] = [0] }
    while lists.reduce(1.0, { $0 * Double($1.count) }) > Double(Self.mostCalls),
      let longest = lists.indices.reversed().max(by: { lists[$0].count < lists[$1].count })
    {
      lists[longest].removeLast()
    }
    values[transaction] = lists
    // Amounts change last, so that all calls with the largest amounts come first.
    let order: [Int] =
      lists.indices.filter { domains[$0].role == .amount }
      + lists.indices.filter { domains[$0].role != .amount }
    var all: [[Int]] = [lists.map { $0[0] }]
    for place in order {
      all = all.flatMap { positions in
        lists[place].map { position in
          var own: [Int] = positions
          for other in together.first == place ? together : [place] { own[other] = position }
          return own
        }
      }
    }
    return all
  }
}
