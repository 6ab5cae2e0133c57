// The findings of the pairs of variants. Those of the same two types have the same ID.

import Support

extension Auditor {
  /// The name of the invariant that a replay of two transactions violates.
  static let serialOrder: String = "serial order"

  /// Two variants under one design.
  private struct Search {
    let types: [Int]
    let design: Int
    /// What `ConflictRule` says, and the examples of that.
    let possible: [Collision]
    let examples: [PairSearch.Attempt]
  }

  /// Keys from a shared sequence collide in every example, and would hide other hazards. So those pairs also get the hazards
  /// that remain with interleaved sequences.
  func pairs(_ settings: [String], _ bench: Bench, _ rules: WriteRules, _ routing: Routing)
    -> [AuditFinding]
  {
    let writers = types.indices.filter { types[$0].writes }
    let chosen = writers.flatMap { first in writers.filter { $0 >= first }.map { [first, $0] } }
    var all = trials(of: chosen, bench, rules, routing)
    let hidden = chosen.indices.filter {
      all[$0].joined().contains { $0.race == .countedKeys && $0.outcome.isHazard }
    }
    if let other = try? self.bench(for: settings + [AuditDesign.interleaving]) {
      for (index, later) in zip(
        hidden, trials(of: hidden.map { chosen[$0] }, other, rules, routing))
      {
        all[index] = zip(all[index], later).map {
          $0.filter { $0.race == .countedKeys }.prefix(1) + $1
        }
      }
    }
    return zip(chosen, all).flatMap { pair, own in
      zip(own, bench.designs).map { finding(pair, $0, $1, routing) }
    }
  }

  /// Returns the cases of each pair under each design.
  private func trials(of pairs: [[Int]], _ bench: Bench, _ rules: WriteRules, _ routing: Routing)
    -> [[[AuditTrial]]]
  {
    let searches = pairs.enumerated().map { index, pair in
      options.progress("pairing transactions", Double(index) / Double(pairs.count))
      return bench.designs.enumerated().map { number, design in
        let possible = routing.collisions(pair).filter {
          $0.race != .countedKeys || design.numbering == .shared
        }
        let examples = pairSearch?.examples(
          of: possible, pair.map { routing.checked[$0] }, design.numbering,
          tolerated: rules.lastWriterWins,
          homes: routing.both(pair, are: .atHome) ? routing.homes : nil)
        return Search(types: pair, design: number, possible: possible, examples: examples ?? [])
      }
    }
    // One hazard for each list of races says enough. The other examples are run only if the first is none.
    func alike(_ search: Search) -> [[PairSearch.Attempt]] {
      search.examples.grouped { $0.collisions.map(\.race).distinct }
    }
    func needed(_ search: Search) -> [PairSearch.Attempt] {
      alike(search).flatMap {
        $0.count == 1 || trial(of: $0[0], search, bench, rules).isBlocking ? [$0[0]] : $0
      }
    }
    run(searches.joined().flatMap(alike).map(\.[0].experiment), on: bench, stage: "testing pairs")
    run(searches.joined().flatMap(needed).map(\.experiment), on: bench, stage: "testing pairs")
    return searches.map { $0.map { trials(of: $0, needed($0), bench, rules, routing) } }
  }

  /// The outcomes of the examples. Without a hazard among them, each collision that the product is not seen to handle stays possible.
  private func trials(
    of search: Search, _ examples: [PairSearch.Attempt], _ bench: Bench, _ rules: WriteRules,
    _ routing: Routing
  ) -> [AuditTrial] {
    let design = bench.designs[search.design]
    let all = examples.map { trial(of: $0, search, bench, rules) }
    let shown = all.grouped { "\($0.race) \($0.outcome) \($0.status) \($0.tables)" }.map(\.[0])
    // With a replicated sequence, one region runs both transactions, one after the other.
    guard !shown.contains(where: \.isBlocking), design.options.sequences != .replicated else {
      return shown
    }
    let handled = zip(examples, all).filter { example, trial in
      let isRefused = bench.results[example.experiment]?.observations[search.design].committed == 1
      return trial.status == .accepted
        || trial.outcome == .preserved && (isRefused || design.options.mergesRows)
    }.flatMap(\.0.collisions).filter { $0.race != .skew }
    return shown
      + search.possible.compactMap { collision in
        let isTolerated =
          collision.race == .updates && rules.lastWriterWins.contains(collision.table)
        let reason =
          isTolerated && replay?.tablesWithLargeRows.contains(collision.table) == true
          ? "\(schema.tables[collision.table].name) has rows above 2 kB. An update does not send a large value that it leaves unchanged, so last-writer-wins can diverge; write each row in one region"
          : handled.contains(where: collision.matches)
            ? nil : possibility(collision, search.types, routing)
        return reason.map {
          AuditTrial(
            race: collision.race, outcome: .notTested, evidence: [$0], tables: collision.tables)
        }
      }
  }

  /// Describes a collision without an example, and its remedy.
  private func possibility(_ collision: Collision, _ pair: [Int], _ routing: Routing) -> String {
    let table = schema.tables[collision.table]
    let start =
      "possible: \(collision.phrase), in \(table.name)"
      + (collision.columns.isEmpty ? "" : " (\(table.names(collision.columns)))")
    guard collision.assumptions.isEmpty else {
      return "\(start); if it is true, state "
        + collision.assumptions.map { "--\($0.kind.rawValue) \(schema.name(of: $0.column))" }
        .joined(separator: " ")
    }
    if collision.race == .countedKeys {
      return "\(start); use UUID keys, or --set \(AuditDesign.interleaving)"
    }
    if options.data == nil,
      let idle = pair.first(where: { types[$0].entries.allSatisfy(\.changes.isEmpty) })
    {
      return
        "\(start). No logged transaction of \(groups?.name(ofVariant: idle) ?? "") changes a row; add --data with the rows from before the log"
    }
    return routing.both(pair, are: .atHome)
      ? "\(start), by a condition or a key that names no home of its own; run both in the single writer"
      : "\(start); run both at the home of their rows, or in the single writer"
  }

  private func label(_ pair: [Int], _ design: AuditDesign) -> (id: String, subject: String) {
    let named = pair.map { groups?.typeOf[$0] ?? $0 }.sorted()
    return (
      Self.identifier("pair", "\(named[0] + 1)", "\(named[1] + 1)", design.name),
      Self.subject(named.map { groups?.types[$0].name ?? "" })
    )
  }

  private func finding(
    _ pair: [Int], _ found: [AuditTrial], _ design: AuditDesign, _ routing: Routing
  ) -> AuditFinding {
    let isPinned = routing.both(pair, are: .singleWriter)
    let reason =
      isPinned
      ? "ruled out by single-writer"
      : design.options.sequences == .replicated
        ? "one region runs both transactions"
        : routing.both(pair, are: .atHome)
          ? "their statements can conflict only within a home" : "their statements cannot conflict"
    let written = Set(pair.flatMap { types[$0].accesses }.map(\.table)).sorted()
    var trials =
      found.isEmpty
      ? [
        AuditTrial(
          race: .inserts, outcome: .preserved, status: isPinned ? .ruledOut : .open,
          evidence: [reason], tables: written)
      ] : found
    for index in trials.indices { trials[index].variants = [pair] }
    let worst = AuditFinding.worst(of: trials)
    let table = worst.tables.last ?? 0
    let (id, subject) = label(pair, design)
    return AuditFinding(
      id: id, table: schema.tables[table].name, subject: subject, preset: design.name,
      trials: trials,
      position: lines.position(of: schema.offset(of: table)),
      remedy: worst.outcome.isHazard ? design.remedy(for: worst) : nil, kind: nil, types: pair)
  }

  static func subject(_ names: [String]) -> String {
    "\"\(names[0])\" against " + (names[0] == names[1] ? "itself" : "\"\(names[1])\"")
  }

  /// The outcome of one example.
  private func trial(
    of example: PairSearch.Attempt, _ search: Search, _ bench: Bench, _ rules: WriteRules
  ) -> AuditTrial {
    guard let (loaded, observations) = bench.results[example.experiment], let replay else {
      preconditionFailure("the example was not run")
    }
    let candidate = example.candidate
    let observation = observations[search.design]
    let design = bench.designs[search.design]
    let skew: Collision? = candidate.collisions.first { $0.race == .skew }
    // The collision that can cause the outcome.
    let likely: [AuditCase.Race] =
      switch observation.outcome {
      case .replicationStops:
        [.countedKeys, .duplicateUpdates, .duplicateInserts, .sameKey, .overlap]
      case .silentlyViolated:
        [.countedKeys, .orphan, .duplicateInserts, .duplicateUpdates, .sameKey]
      default: [.countedKeys]
      }
    var cause: Collision =
      likely.lazy.compactMap { race in candidate.collisions.first { $0.race == race } }.first
      ?? candidate.collisions[0]
    var trial: AuditTrial = AuditTrial(
      race: cause.race, outcome: .preserved,
      tables: candidate.collisions.filter { $0 != cause && $0.race != .skew }.flatMap(\.tables)
        + cause.tables)
    record(observation, in: &trial, rules)
    trial.evidence = []
    let bothCommit = observation.committed == 2 && design.options.sequences != .replicated
    let isHarmless: Bool = trial.outcome == .preserved || trial.status == .accepted
    let isMerged = design.options.mergesRows && !search.possible.contains { $0.race == .skew }
    func conclude(_ collision: Collision, _ outcome: AuditOutcome, _ sentence: String) {
      cause = collision
      trial = AuditTrial(
        race: collision.race, outcome: outcome, mechanism: .run, evidence: [sentence],
        tables: collision.tables)
    }
    if bothCommit, isHarmless,
      let orphan = candidate.collisions.first(where: { $0.reference?.isDeclared == false })
    {
      let names: [String] = orphan.tables.map { schema.tables[$0].name }
      conclude(
        orphan, .silentlyViolated,
        "both transactions commit, and a row of \(names[names.count - 1]) then refers to a deleted row of \(names[0]); it has no foreign key, but the log leaves no such row"
      )
    } else if bothCommit, isHarmless, !isMerged, let skew {
      let table: String = schema.tables[skew.table].name
      conclude(
        skew, skew.isDoubtful ? .notTested : .notSerializable,
        skew.isDoubtful
          ? "the log does not show whether a transaction depends on an earlier query, which another connection sent or which precedes few of its type; record the application with one client, and a new connection for each request"
          : "both transactions commit, but each would have had other results after the other one, such as in \(table)"
      )
    }
    trial.logged = evidence(of: candidate, cause)
    trial.logged?.observations = observation.evidence
    guard trial.outcome.isHazard else { return trial }
    let (id, subject) = label(search.types, design)
    let isOfRun = trial.outcome == observation.outcome
    let about = "\(subject): \(trial.race.rawValue)."
    trial.logged?.writeScenario = design.scenario(
      loaded, name: id, about: about,
      invariant: isOfRun
        ? nil : (Self.serialOrder, candidate.bothCommitted(replay.statements)))
    return trial
  }

  func evidence(of candidate: Candidate, _ cause: Collision) -> LoggedEvidence {
    LoggedEvidence(
      transactions: candidate.traces.map { $0.steps.map(\.statement) },
      lines: candidate.traces.map(\.entry.transaction.line),
      earlierQueries: candidate.traces.map(\.entry.checks.count),
      isAdapted: candidate.traces.contains(where: \.isAdapted),
      summary: "\(cause.race.rawValue), in \(schema.tables[cause.table].name)")
  }
}
