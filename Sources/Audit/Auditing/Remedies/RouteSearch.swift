// Gives a plan the routes under which the most logged writes need no single writer.

import Support

/// Solves the conflicts of an audit, and checks each solution by another audit.
struct RouteSearch {
  /// The limit on audits. Types that still have a conflict then go to the single writer.
  private static let mostRounds: Int = 6

  private let auditor: Auditor
  private let groups: TypeGroups
  private let solver: RouteSolver
  private let start: AuditPlan
  private var conflicts: [Conflict] = []
  /// Those that remained under some homes.
  private var acrossHomes: Set<Conflict> = []

  /// Returns nil without a log, or if the plan has homes already.
  init?(_ auditor: Auditor, extending plan: AuditPlan) throws(AuditError) {
    let rules: WriteRules = try WriteRules(plan.assumptions, auditor.schema)
    guard let replay = auditor.replay, let groups = auditor.groups, rules.homes.isEmpty else {
      return nil
    }
    let routing: Routing = Routing(auditor, plan.assumptions, rules, auditor.homes([:], replay))
    let pinned: [Int] = auditor.types.indices.filter { routing.routes[$0] == .singleWriter }.map {
      groups.typeOf[$0]
    }
    (self.auditor, self.groups, start) = (auditor, groups, plan)
    solver = RouteSolver(auditor, replay, groups, pinned: Set(pinned))
  }

  var obstacles: [RoutingObstacle] { solver.obstacles(among: conflicts) }

  private func conflicts(of plan: AuditPlan) throws(AuditError) -> [Conflict] {
    try auditor.audit(plan.settings, plan.assumptions, .regions).conflicts
  }

  mutating func run() throws(AuditError) -> AuditPlan {
    let responding: [Int] = groups.members.indices.filter { type in
      let own: [TypeProfile] = groups.members[type].map { auditor.types[$0] }.filter {
        $0.withoutFinalQueries !== $0
      }
      return !own.isEmpty && own.allSatisfy(\.seemsToReadItsResponse)
    }
    conflicts = try conflicts(of: assuming(responding, in: start))
    var plan: AuditPlan = start
    for round in 0..<Self.mostRounds {
      auditor.options.progress("choosing routes", Double(round) / Double(Self.mostRounds))
      let solution: RouteSolver.Solution = solver.solve(conflicts)
      plan = routed(solution)
      let remaining: [Conflict] = try conflicts(of: assuming(responding, in: plan))
      guard !remaining.isEmpty else { break }
      for conflict in remaining { solver.refute(conflict, in: solution) }
      acrossHomes.formUnion(remaining)
      conflicts = (remaining + conflicts).distinct
    }
    // The user must check each such assumption, so only those stay that a route depends on.
    let needed: Set<Int> =
      responding.isEmpty ? [] : Set(try conflicts(of: plan).flatMap(solver.types))
    return assuming(responding.filter(needed.contains), in: plan)
  }

  private func assuming(_ responding: [Int], in plan: AuditPlan) -> AuditPlan {
    var changed: AuditPlan = plan
    for type in responding {
      changed.add(
        groups.types[type].name, to: "response-reads",
        because: "assumed, because the log never rolls back after them; check it")
    }
    return changed
  }

  private func routed(_ solution: RouteSolver.Solution) -> AuditPlan {
    var plan: AuditPlan = start
    let (schema, rules): (AuditSchema, [Int: HomeRule]) = (
      auditor.schema, solution.rules.compactMapValues(\.self)
    )
    func path(_ table: Int) -> [String] {
      rules.ancestry(of: table).reversed().map { schema.tables[$0].name }
    }
    for (table, rule) in rules.sorted(by: { path($0.key).lexicographicallyPrecedes(path($1.key)) })
    {
      let text: String? = rule.text(for: table, in: schema)
      plan.add(
        text ?? columns(of: table, rule), to: text == nil ? "home-column" : "home", because: nil)
    }
    for (type, route) in solution.routes.enumerated() where route != .anywhere {
      let count: String = "\(grouped(groups.types[type].lines.count)) logged"
      let homed: Int? = groups.members[type].flatMap {
        auditor.types[$0].statedWrites.map(\.table) + auditor.types[$0].writtenTables.sorted()
      }.first { rules[$0] != nil }
      if route == .atHome, let homed, let rule = rules[homed] {
        plan.add(
          groups.types[type].name, to: "at-home",
          because: "\(count); by \(columns(of: homed, rule))"
            + (path(homed).count > 1 ? ", to \(path(homed)[0])" : ""))
      } else if let conflict = reason(for: type) {
        plan.add(
          groups.types[type].name, to: "at-single-writer",
          because: "\(count); \(auditor.describe(conflict, for: type))")
      }
    }
    return plan
  }

  /// A conflict between two homes explains the most, and then one of a unique value.
  private func reason(for type: Int) -> Conflict? {
    func rank(_ conflict: Conflict) -> Int {
      let isUnique: Bool = [.duplicateInserts, .duplicateUpdates, .overlap].contains(conflict.race)
      return acrossHomes.contains(conflict)
        ? 0 : conflict.isGap ? 4 : isUnique ? 1 : Set(solver.types(in: conflict)).count > 1 ? 2 : 3
    }
    return conflicts.filter { solver.types(in: $0).contains(type) }.min { rank($0) < rank($1) }
  }

  private func columns(of table: Int, _ rule: HomeRule) -> String {
    let own: AuditTable = auditor.schema.tables[table]
    return
      "\(own.name).\(rule.columns(in: own).map { own.columns[$0].name }.joined(separator: "+"))"
  }
}

extension Auditor {
  /// Why a conflict restricts a type.
  func describe(_ conflict: Conflict, for type: Int) -> String {
    let other: String? = conflict.variants.first { groups?.typeOf[$0] != type }.flatMap {
      groups?.name(ofVariant: $0)
    }
    return
      "\(conflict.isGap ? "not tested" : conflict.race.rawValue), in \(schema.tables[conflict.table].name)"
      + (other.map { ", with \($0)" } ?? "")
  }
}
