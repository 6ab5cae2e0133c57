// What an audit says of each type of transaction: its pairs, and where it may run.

import Support

extension Auditor {
  /// Whether a list names a variant, or its type.
  func isNamed(_ variant: Int, in names: [String]) -> Bool {
    guard !names.isEmpty, let type = groups.map({ $0.types[$0.typeOf[variant]] }) else {
      return false
    }
    let own: [String] = [type.name, type.id, "all", types[variant].id]
    // A variant's name can equal that of another type, which then takes precedence.
    return names.contains { name in
      own.contains(name)
        || name == types[variant].name && groups?.types.contains { $0.name == name } == false
    }
  }

  /// A plan outlives the log that it was made from, so a type that is missing is no error.
  func unknownTypes(in assumptions: AuditAssumptions) -> [AuditWarning] {
    let stated: [String] =
      Protection.allCases.flatMap(assumptions.types) + assumptions.atHome
      + assumptions.atSingleWriter + assumptions.responseReads
    let names: [String] = stated.distinct.filter { name in
      !types.indices.contains { isNamed($0, in: [name]) }
    }
    guard replay != nil, !names.isEmpty else { return [] }
    return [
      AuditWarning(
        rule: "unknown-type", presets: options.presets, subjects: names,
        advice: "An assumption names a transaction type that this log lacks. Check its spelling.")
    ]
  }

  var earlierChecks: [AuditWarning] {
    let names: [String] = types.indices.filter {
      pairSearch?.racingEarlier.contains(types[$0].id) == true
    }.compactMap { groups?.name(ofVariant: $0) }
    let advice: String =
      "These query a row before the transaction that writes. If that is a check, it can be outdated on one server too. Move it inside."
    return names.isEmpty
      ? []
      : [
        AuditWarning(
          rule: "earlier-check", presets: options.presets, subjects: names.distinct, advice: advice)
      ]
  }

  /// Completes an audit whose pairs are still those of variants.
  func summarize(
    _ audit: inout Audit, _ replay: LogReplay, _ routing: Routing, _ groups: TypeGroups
  ) {
    audit.conflicts = conflicts(in: audit)
    audit.pairs = merged(audit.pairs, groups)
    audit.variants = types.map { ($0.id, $0.entries.count(where: \.isUnderstood)) }
    let routes: [Route] = routing.routes(despite: audit.conflicts)
    var counts: WritingTransactions = WritingTransactions()
    counts[.untested] = replay.coverage.writing - replay.coverage.writingReplayed
    for variant in types.indices where types[variant].writes {
      counts[routes[variant]] += audit.variants[variant].count
    }
    (audit.writingTransactions, audit.coverage, audit.transactionTypes) = (
      counts, replay.coverage, groups.types
    )
    for (index, members) in groups.members.enumerated() where groups.types[index].writes {
      audit.transactionTypes[index].route = Route.allCases.last { route in
        members.contains { routes[$0] == route }
      }
    }
    let tested: Set<Int> = Set(
      types.indices.filter { [.anywhere, .atHome].contains(routes[$0]) }.flatMap {
        types[$0].entries.flatMap(\.changes).map(\.table)
      })
    audit.writableEverywhere = tested.subtracting(replay.refusedWrites.map(\.table)).sorted().map {
      schema.tables[$0].name
    }
  }

  private func conflicts(in audit: Audit) -> [Conflict] {
    let ofCases: [Conflict] = (audit.findings + audit.pairs).flatMap(\.trials).filter {
      $0.counts && $0.outcome > .preserved && $0.race != .oneServer
    }.flatMap { trial in
      trial.variants.map {
        Conflict(
          variants: $0, table: trial.tables.last ?? 0, race: trial.race,
          isGap: !trial.outcome.isHazard, origin: trial.origin)
      }
    }
    let others: [Conflict] = audit.gaps.flatMap { gap in
      gap.variants.map { variant in
        let table: Int = gap.tables.first(where: types[variant].writtenTables.contains) ?? 0
        return Conflict(variants: [variant], table: table, race: .contradiction, isGap: true)
      }
    }
    return (ofCases + others).distinct
  }

  private func merged(_ pairs: [AuditFinding], _ groups: TypeGroups) -> [AuditFinding] {
    let byID: [String: [AuditFinding]] = Dictionary(grouping: pairs, by: \.id)
    return pairs.map(\.id).distinct.compactMap { id in
      let all: [AuditFinding] = byID[id] ?? []
      let trials: [AuditTrial] = all.flatMap(\.trials)
      let worst: [[Int]] = AuditFinding.worst(of: trials).variants
      guard var finding = all.first(where: { [$0.types] == worst }) else { return nil }
      finding.types = finding.types.map { groups.typeOf[$0] }.sorted()
      if trials.contains(where: { $0.outcome != .preserved }) {
        finding.trials = all.filter { $0.trials.contains { $0.outcome != .preserved } }.flatMap(
          \.trials)
      }
      return finding
    }
  }
}
