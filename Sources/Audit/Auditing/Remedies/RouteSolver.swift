// Chooses routes and homes for a set of conflicts.
//
// Two types with a conflict must run in one region: both in the single writer, or both at home if the conflict needs rows of one home.
// So all types that conflicts connect get the same route, and the best routes follow from the choice of the homes.

import Support

/// A table or a constraint whose conflicts keep transactions in the single writer.
package struct RoutingObstacle: Sendable {
  /// Such as `users: UNIQUE (email)`.
  package let subject: String
  /// The most transactions that could leave the single writer without it, once the obstacles before it are gone.
  package let transactions: Int
}

/// Knows the ways in which a log's rows could get their homes. Used by one thread.
final class RouteSolver {
  struct Solution {
    /// For each type, its route, and for one at home, its layout.
    var routes: [Route]
    var layouts: [Int: Int] = [:]
    /// The rule of each table that a type at home writes, which can be to have none.
    var rules: [Int: HomeRule?] = [:]
  }

  private let auditor: Auditor
  private let groups: TypeGroups
  /// The types that the user has sent to the single writer.
  private let pinned: Set<Int>
  /// Each has one root or one home column, with the types whose transactions have one home each. Those with the most come first.
  private var layouts: [(homes: Homes, fitting: Set<Int>)] = []

  init(_ auditor: Auditor, _ replay: LogReplay, _ groups: TypeGroups, pinned: Set<Int>) {
    (self.auditor, self.groups, self.pinned) = (auditor, groups, pinned)
    let schema: AuditSchema = auditor.schema
    let roots: [[Int: HomeRule]] = schema.tables.indices.filter { schema.tables[$0].hasPrimaryKey }
      .map { [$0: .root] }
    let columns: [[Int: HomeRule]] = schema.homeCandidates(
      in: replay.writtenTables.sorted(), least: 1
    ).map {
      WriteRules.columns(named: $0, in: schema).mapValues(HomeRule.column)
    }
    let all: [(homes: Homes, fitting: Set<Int>)] = (roots + columns).compactMap { start in
      let homes: Homes = Homes(Self.descending(from: start, replay), replay)
      let fitting: [Int] = groups.members.indices.filter { type in
        !tables(of: type).isDisjoint(with: homes.rules.keys)
          && groups.members[type].allSatisfy {
            homes.tableWrittenAcross(by: auditor.types[$0]) == nil
              && auditor.types[$0].entries.allSatisfy { homes.obstacle(to: $0) == nil }
          }
      }
      return fitting.isEmpty || homes.logged.count < 2 ? nil : (homes, Set(fitting))
    }
    let ranked: [(homes: Homes, fitting: Set<Int>)] = all.sorted {
      weight(of: $0.fitting) > weight(of: $1.fitting)
    }
    // The values of all home columns are the same homes, so only one is used.
    layouts =
      ranked.filter { $0.homes.rules.values.contains(.root) }
      + ranked.filter { !$0.homes.rules.values.contains(.root) }.prefix(1)
  }

  /// Gives each descendant the home of its nearest parent. A reference that cannot be NULL is preferred.
  private static func descending(from start: [Int: HomeRule], _ replay: LogReplay) -> [Int:
    HomeRule]
  {
    let schema: AuditSchema = replay.statements.schema
    let required: [Reference] = replay.statements.references.filter { key in
      key.columns.allSatisfy { schema.tables[key.table].columns[$0].isNotNull }
    }
    var rules: [Int: HomeRule] = start
    func open(_ all: [Reference]) -> [Reference] {
      all.filter { rules[$0.table] == nil && rules[$0.parent] != nil }
    }
    while case let next = open(required).isEmpty
      ? open(replay.statements.references) : open(required), !next.isEmpty
    {
      for reference in next where rules[reference.table] == nil {
        rules[reference.table] = .parent(reference)
      }
    }
    return rules
  }

  func tables(of type: Int) -> Set<Int> {
    Set(groups.members[type].flatMap { auditor.types[$0].writtenTables })
  }
  func weight(of types: some Sequence<Int>) -> Int {
    types.map { groups.types[$0].lines.count }.reduce(0, +)
  }
  func types(in conflict: Conflict) -> [Int] { conflict.variants.map { groups.typeOf[$0] } }

  /// Notes that an audit has found a conflict between two homes of a layout.
  func refute(_ conflict: Conflict, in solution: Solution) {
    for type in types(in: conflict) {
      if let layout = solution.layouts[type] { layouts[layout].fitting.remove(type) }
    }
  }

  func solve(_ conflicts: [Conflict]) -> Solution {
    var leaders: [Int] = Array(groups.types.indices)
    func leader(of type: Int) -> Int { leaders[type] == type ? type : leader(of: leaders[type]) }
    for conflict in conflicts {
      let own: [Int] = types(in: conflict).map(leader)
      for type in own { leaders[type] = own.min() ?? type }
    }
    let parts: [(types: Set<Int>, conflicts: [Conflict])] = Dictionary(grouping: conflicts) {
      leader(of: types(in: $0)[0])
    }
    .sorted { $0.key < $1.key }.map { (Set($1.flatMap(types)), $1) }
    var solution: Solution = Solution(
      routes: groups.types.indices.map { pinned.contains($0) ? .singleWriter : .anywhere })
    for (types, conflicts) in parts.sorted(by: { weight(of: $0.types) > weight(of: $1.types) }) {
      for type in types { solution.routes[type] = .singleWriter }
      for (index, layout) in layouts.enumerated()
      where layout.fitting.isSuperset(of: types) && pinned.isDisjoint(with: types) {
        let needed: [Int] = types.flatMap(tables).flatMap(layout.homes.rules.ancestry)
        guard
          needed.allSatisfy({ table in
            solution.rules[table].map { $0 == layout.homes.rules[table] } ?? true
          }),
          conflicts.allSatisfy({ mayConfine($0, layout.homes) })
        else { continue }
        for table in needed { solution.rules[table] = .some(layout.homes.rules[table]) }
        for type in types { (solution.routes[type], solution.layouts[type]) = (.atHome, index) }
        break
      }
    }
    return solution
  }

  /// Only another audit can tell for a conflict of a pair.
  private func mayConfine(_ conflict: Conflict, _ homes: Homes) -> Bool {
    guard conflict.variants.count == 2 else { return false }
    guard !conflict.origin.isEmpty else { return true }
    let test: AuditTest = auditor.tests[conflict.origin[0]]
    return homes.confines(test.cases[conflict.origin[1]], in: test)
  }

  // MARK: Obstacles

  /// Removes the conflicts of one subject at a time, each time those that free the most.
  func obstacles(among all: [Conflict]) -> [RoutingObstacle] {
    func free(_ conflicts: [Conflict]) -> Int {
      let routes: [Route] = solve(conflicts).routes
      return weight(
        of: routes.indices.filter { groups.types[$0].writes && routes[$0] != .singleWriter })
    }
    func key(_ conflict: Conflict) -> [Int] {
      [
        conflict.table,
        [.sameKey, .duplicateInserts, .duplicateUpdates].contains(conflict.race) ? 1 : 0,
      ]
    }
    var (conflicts, found, subjects): ([Conflict], [RoutingObstacle], [String]) = (all, [], [])
    while found.count < 3, subjects.count < 3 {
      let (before, routes): (Int, [Route]) = (free(conflicts), solve(conflicts).routes)
      let costly: [Conflict] = conflicts.filter { routes[types(in: $0)[0]] == .singleWriter }
      // If none frees a transaction by itself, the one that concerns the most is named together with the next.
      let gains: [(key: [Int], freed: Int, concerned: Int)] = costly.map(key).distinct.map { own in
        (
          own, free(conflicts.filter { key($0) != own }) - before,
          weight(of: Set(costly.filter { key($0) == own }.flatMap(types)))
        )
      }
      guard
        let best = gains.reversed().max(by: { ($0.freed, $0.concerned) < ($1.freed, $1.concerned) })
      else { break }
      subjects.append(
        subject(of: conflicts.filter { key($0) == best.key }, areOfKeys: best.key[1] == 1))
      conflicts.removeAll { key($0) == best.key }
      guard best.freed > 0 else { continue }
      found.append(
        RoutingObstacle(subject: subjects.joined(separator: ", with "), transactions: best.freed))
      subjects = []
    }
    return found
  }

  private func subject(of conflicts: [Conflict], areOfKeys: Bool) -> String {
    let table: String = auditor.schema.tables[conflicts[0].table].name
    let constraints: [String] = conflicts.compactMap(\.origin.first).distinct.map {
      auditor.tests[$0].subject
    }
    guard !areOfKeys || constraints.isEmpty else {
      return "\(table): \(constraints.joined(separator: ", "))"
    }
    return (conflicts.allSatisfy(\.isGap) ? "the untested writes of " : "the rows of ") + table
  }
}
