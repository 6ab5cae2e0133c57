// Where each variant of a log's transactions runs under some assumptions.

import Support

/// Where transactions that write may run, from the least to the most restricted.
public enum Route: String, Sendable, CaseIterable {
  /// In any region.
  case anywhere
  /// In the region that is the home of their rows.
  case atHome
  /// The audit could not test them in two regions.
  case untested
  /// In the one region that all such transactions share.
  case singleWriter
}

/// The logged transactions that write, by where they may run.
public struct WritingTransactions: Sendable {
  private var counts: [Route: Int] = [:]

  /// The number of transactions with this route.
  public internal(set) subscript(route: Route) -> Int {
    get { counts[route] ?? 0 }
    set { counts[route] = newValue }
  }

  /// The number of transactions on all routes.
  public var total: Int { counts.values.reduce(0, +) }
  /// The number of transactions that can run anywhere or in their home region.
  public var free: Int { self[.anywhere] + self[.atHome] }
}

/// Two variants, or one twice, that must not run in different regions, or for which that is unknown.
struct Conflict: Hashable, Sendable {
  let variants: [Int]
  let table: Int
  let race: AuditCase.Race
  let isGap: Bool
  /// For a test of the schema, its position and that of its case.
  var origin: [Int] = []
}

/// The routes that the assumptions state.
struct Routing {
  let homes: Homes
  /// For each variant, its route, and its transactions as one server and as two regions run them.
  let routes: [Route]
  let local: [TypeProfile]
  let checked: [TypeProfile]
  /// The tables that only the single writer writes.
  let confined: Set<Int>

  init(_ auditor: Auditor, _ assumptions: AuditAssumptions, _ rules: WriteRules, _ homes: Homes) {
    let variants: [TypeProfile] = auditor.types
    let routes: [Route] = variants.enumerated().map { index, variant in
      if auditor.isNamed(index, in: assumptions.atSingleWriter)
        || !variant.writtenTables.isDisjoint(with: rules.singleWriter)
      {
        return .singleWriter
      }
      let isHomed: Bool =
        assumptions.atHome.isEmpty
        ? variant.writtenTables.contains { homes.rules[$0] != nil }
        : auditor.isNamed(index, in: assumptions.atHome)
      return isHomed ? .atHome : .anywhere
    }
    (self.homes, self.routes) = (homes, routes)
    local = variants.enumerated().map {
      auditor.isNamed($0, in: assumptions.responseReads) ? $1.withoutFinalQueries : $1
    }
    checked = local.map(\.withEarlierReads)
    let free: [Int] = variants.indices.filter { routes[$0] != .singleWriter }.flatMap {
      variants[$0].writtenTables
    }
    let refused: [Int] = auditor.replay?.refusedWrites.map(\.table) ?? []
    confined = Set(variants.flatMap(\.writtenTables)).subtracting(free + refused).union(
      rules.singleWriter)
  }

  func both(_ pair: [Int], are route: Route) -> Bool { pair.allSatisfy { routes[$0] == route } }

  /// The routes that are safe. A variant with a hazard needs the single writer, whatever the assumptions say.
  func routes(despite conflicts: [Conflict]) -> [Route] {
    var all: [Route] = routes
    for conflict in conflicts {
      for variant in conflict.variants where all[variant] != .singleWriter {
        all[variant] = conflict.isGap ? .untested : .singleWriter
      }
    }
    return all
  }
}
