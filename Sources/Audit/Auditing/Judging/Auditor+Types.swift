// What an audit says of each type of transaction: its pairs, and where it may run.

import SQLExecution
import Support

extension Auditor {
  /// The UUID columns whose values come from clients in several regions.
  func declaredKeys(_ routing: Routing) -> [ColumnPlace] {
    Set(routing.free.flatMap { types[$0].freshColumns }).sorted().filter {
      routing.replay.columns.isDeclaredNew($0) && !schema.tables[$0.table].isRandom($0.column)
    }
  }

  /// A plan outlives its log and its schema, so a missing type or column is no error.
  func warnings(_ rules: WriteRules, _ routing: Routing?) -> [AuditWarning] {
    let stated = rules.stated
    func warning(_ rule: String, _ subjects: [String], _ advice: String) -> AuditWarning {
      AuditWarning(
        rule: rule, presets: options.presets, subjects: subjects.distinct, advice: advice)
    }
    let lists = [
      stated.lockReads, stated.repeatableRead, stated.serializable, stated.atHome,
      stated.atSingleWriter, stated.responseReads, stated.acceptedRaces,
    ]
    let racing = types.indices.filter { search.racingEarlier.contains(types[$0].id) }
    let keys = (routing.map(declaredKeys) ?? []).map(schema.name).filter {
      !stated.neverRepeats.contains($0)
    }
    let (free, checked) = (routing?.free ?? [], routing?.checked ?? [])
    let deleting = free.filter { checked[$0].writes && checked[$0].footprint.onlyDeletes }
    let listings = free.flatMap { checked[$0].entries }.flatMap(\.request.listings)
    let ranges = types.filter { !$0.writes }.flatMap(\.footprint.orders).filter { own in
      own.isRange && free.contains { own.matters(for: types[$0].footprint, in: schema) }
    }
    return [
      warning(
        "key-order", ranges.map(\.shape),
        "A later row can get a lower key in another region. A reader that continues from a stored position then misses that row. The verdict assumes that this query only fills a page."
      ),
      warning(
        "row-count", deleting.filter { routing?.isAtHome[$0] == false }.map(groups.name),
        "Two regions can both delete the same row, and each reports one row. The verdict assumes that this count decides nothing that the log does not show."
      ),
      warning(
        "listing", listings.map(\.shape),
        "These queries precede a write, and look like the list of a page, or like a test at start-up. The verdict assumes that they decide nothing."
      ),
      warning(
        "earlier-check", racing.map(groups.name),
        "These query a row before the transaction that writes. If that is a check, it can be outdated on one server too. Move it inside."
      ),
      warning(
        "unknown-type", lists.joined().filter { replay != nil && groups.named[$0] == nil },
        "An assumption names a type that this log lacks. It applies to other types whose names start alike. Check its spelling, or write the plan again."
      ),
      warning(
        "unknown-column", rules.unknownColumns,
        "An assumption names no TABLE.COLUMN of the schema, and has no effect."),
      warning(
        "new-keys", keys,
        "The audit assumes that no two transactions insert the same UUID as a primary key."),
    ].filter { !$0.subjects.isEmpty }
  }

  /// Completes an audit whose pairs are still those of variants.
  func summarize(_ audit: inout Audit, _ routing: Routing) {
    let replay = routing.replay
    audit.conflicts = conflicts(in: audit, routing)
    audit.pairs = audit.pairs.grouped(by: \.id).map(merged)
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

  private func conflicts(in audit: Audit, _ routing: Routing) -> [Conflict] {
    let open = (audit.findings + audit.pairs).flatMap(\.trials).filter {
      $0.counts && $0.outcome > .preserved && $0.race != .oneServer
    }
    let ofCases = open.flatMap { trial in trial.variants.map { (variants: $0, trial: trial) } }
      .grouped(by: \.variants).flatMap { same in
        let possible = same[0].variants.count == 2 ? routing.collisions(same[0].variants) : []
        let shown = same.map { Collision(race: $0.trial.race, table: $0.trial.tables.last ?? 0) }
        let isGap = !same.contains(where: \.trial.outcome.isHazard)
        return (possible.isEmpty ? shown : possible).map {
          Conflict(variants: same[0].variants, collision: $0, isGap: isGap)
        }
      }
    let others = audit.gaps.flatMap { gap in
      gap.variants.map { variant in
        let table = gap.tables.first(where: types[variant].writtenTables.contains) ?? 0
        return Conflict(
          variants: [variant], collision: Collision(race: .contradiction, table: table), isGap: true
        )
      }
    }
    return (ofCases + others).distinct
  }

  /// The finding of two types, from those of their variants.
  private func merged(_ all: [AuditFinding]) -> AuditFinding {
    let worst = AuditFinding.worst(of: all.flatMap(\.trials)).variants
    var finding = all.first { [$0.types] == worst } ?? all[0]
    finding.types = finding.types.map { groups.typeOf[$0] }.sorted()
    let notable = all.map(\.trials).filter { $0.contains { $0.outcome != .preserved } }
    if !notable.isEmpty { finding.trials = Array(notable.joined()) }
    return finding
  }
}
