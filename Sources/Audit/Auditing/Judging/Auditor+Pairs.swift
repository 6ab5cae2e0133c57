// The findings of the pairs of variants. Those of the same two types have the same ID.

import Support

extension Auditor {
  /// The name of the invariant that a replay of two transactions violates.
  static let serialOrder: String = "serial order"

  private struct Search {
    let types: [Int]
    /// The option under which both types run in one region.
    var exclusion: String?
    var isAtHome: Bool = false
    /// For each design, the colliding transactions, and the collisions that were not tried.
    var results: [(found: [PairSearch.Attempt], untested: [Collision])] = []
  }

  /// Keys from a shared sequence collide in every candidate, and would hide other hazards. So those pairs also get the hazards
  /// that remain with interleaved sequences.
  func pairs(
    _ settings: [String], _ bench: Bench, _ rules: WriteRules, _ replay: LogReplay,
    _ routing: Routing
  ) -> [AuditFinding] {
    let other: Bench? = try? self.bench(for: settings + [AuditDesign.interleaving])
    var all: [AuditFinding] = pairs(bench, rules, replay, routing, stopsAtCountedKeys: other != nil)
    { _ in true }
    let hidden: [Int] = all.indices.filter { all[$0].trials.contains { $0.race == .countedKeys } }
    guard !hidden.isEmpty, let other else { return all }
    let chosen: Set<[Int]> = Set(hidden.map { all[$0].types })
    for later in pairs(
      other, rules, replay, routing, stopsAtCountedKeys: false, isChosen: chosen.contains)
    {
      guard
        let index = hidden.first(where: {
          (all[$0].types, all[$0].preset) == (later.types, later.preset)
        })
      else { continue }
      let counted: AuditTrial = AuditFinding.worst(
        of: all[index].trials.filter { $0.race == .countedKeys })
      all[index].trials = [counted] + later.trials.filter { $0.outcome != .preserved }
      all[index].remedy = bench.designs.first {
        $0.name == later.preset && all[index].outcome.isHazard
      }?.remedy(for: all[index].worst)
    }
    return all
  }

  private func pairs(
    _ bench: Bench, _ rules: WriteRules, _ replay: LogReplay, _ routing: Routing,
    stopsAtCountedKeys: Bool, isChosen: ([Int]) -> Bool
  ) -> [AuditFinding] {
    let writers: [Int] = types.indices.filter { types[$0].writes }
    var searches: [Search] = writers.flatMap { first in
      writers.filter { $0 >= first }.map { Search(types: [first, $0]) }
    }.filter { isChosen($0.types) }
    for (index, search) in searches.enumerated() {
      options.progress("pairing transactions", Double(index) / Double(searches.count))
      guard let pairSearch, !routing.both(search.types, are: .singleWriter) else {
        searches[index].exclusion = "single-writer"
        continue
      }
      searches[index].isAtHome = routing.both(search.types, are: .atHome)
      searches[index].results = bench.designs.map { design in
        pairSearch.search(
          routing.checked[search.types[0]], routing.checked[search.types[1]], design.numbering,
          tolerated: rules.lastWriterWins,
          homes: routing.both(search.types, are: .atHome) ? routing.homes : nil,
          stopsAtCountedKeys: stopsAtCountedKeys && design.numbering == .shared)
      }
    }
    // One hazard for each list of races says enough. The other attempts are run only if that is none.
    func races(_ attempt: PairSearch.Attempt) -> [AuditCase.Race] {
      attempt.collisions.map(\.race).distinct
    }
    let alike: [[PairSearch.Attempt]] = searches.flatMap(\.results).flatMap { result in
      result.found.map(races).distinct.map { own in result.found.filter { races($0) == own } }
    }
    run(alike.map(\.[0].experiment), on: bench, stage: "testing pairs")
    let settled: Set<ObjectIdentifier> = Set(
      alike.filter { same in
        let isSkew: Bool = same[0].collisions.allSatisfy { $0.race == .skew && !$0.isDoubtful }
        return rules.lastWriterWins.isEmpty
          && bench.results[same[0].experiment]?.observations.allSatisfy {
            $0.outcome.isHazard || isSkew && $0.committed == 2
          } == true
      }.flatMap { $0.dropFirst().map(ObjectIdentifier.init) })
    for index in searches.indices {
      searches[index].results = searches[index].results.map {
        ($0.found.filter { !settled.contains(ObjectIdentifier($0)) }, $0.untested)
      }
    }
    run(
      searches.flatMap(\.results).flatMap(\.found).map(\.experiment), on: bench,
      stage: "testing pairs")
    return searches.flatMap { search in
      bench.designs.indices.map { finding(search, $0, bench, rules, replay) }
    }
  }

  private func finding(
    _ search: Search, _ index: Int, _ bench: Bench, _ rules: WriteRules, _ replay: LogReplay
  ) -> AuditFinding {
    let (design, own): (AuditDesign, [TypeProfile]) = (
      bench.designs[index], search.types.map { types[$0] }
    )
    let named: [Int] = search.types.map { groups?.typeOf[$0] ?? $0 }.sorted()
    let id: String = Self.identifier("pair", "\(named[0] + 1)", "\(named[1] + 1)", design.name)
    let subject: String = Self.subject(named.map { groups?.types[$0].name ?? "" })
    let written: [Int] = own[0].writtenTables.union(own[1].writtenTables).sorted()
    var trials: [AuditTrial] = []
    if let option = search.exclusion {
      trials = [
        AuditTrial(
          race: .inserts, outcome: .preserved, status: .ruledOut,
          evidence: ["ruled out by \(option)"], tables: written)
      ]
    } else {
      trials = search.results[index].found.compactMap { attempt in
        guard let (loaded, observations) = bench.results[attempt.experiment] else { return nil }
        let candidate: Candidate = attempt.candidate
        var trial: AuditTrial = trial(of: candidate, observations[index], design, rules)
        guard trial.outcome.isHazard else { return trial }
        let invariant: (String, String)? =
          trial.outcome != observations[index].outcome
          ? (Self.serialOrder, candidate.bothCommitted(replay.statements)) : nil
        trial.logged?.writeScenario = design.scenario(
          loaded, name: id, about: "\(subject): \(trial.race.rawValue).", invariant: invariant)
        return trial
      }
      var seen: Set<String> = []
      trials.removeAll {
        !seen.insert("\($0.race) \($0.outcome) \($0.status) \($0.tables)").inserted
      }
      trials += search.results[index].untested.map { collision in
        let idle: String? = search.types.first { types[$0].entries.allSatisfy(\.changes.isEmpty) }
          .flatMap { groups?.name(ofVariant: $0) }
        let reason: String =
          idle.map {
            "no logged transaction of \($0) changes a row\(options.data == nil ? "; add --data with the rows from before the log" : "")"
          }
          ?? (collision.race == .skew && search.isAtHome
            ? "each transaction searches rows of all homes, and writes such rows; run both in the single writer"
            : nil)
          ?? (collision.race == .skew && own.contains(where: \.hasHiddenLimit)
            ? "a write tests an aggregate, and the log never reaches its limit; record a write that reaches it"
            : nil)
          ?? "no two transactions were found that meet in \(schema.tables[collision.table].name) and can run on the same rows"
        return AuditTrial(
          race: collision.race, outcome: .notTested, evidence: [reason], tables: collision.tables)
      }
    }
    if trials.isEmpty {
      trials = [
        AuditTrial(
          race: .inserts, outcome: .preserved, evidence: ["the transactions do not collide"],
          tables: written)
      ]
    }
    for index in trials.indices { trials[index].variants = [search.types] }
    let worst: AuditTrial = AuditFinding.worst(of: trials)
    return AuditFinding(
      id: id, table: schema.tables[worst.tables[worst.tables.count - 1]].name, subject: subject,
      preset: design.name, trials: trials,
      position: lines.position(of: schema.offset(of: worst.tables[worst.tables.count - 1])),
      remedy: worst.outcome.isHazard ? design.remedy(for: worst) : nil, kind: nil,
      types: search.types)
  }

  static func subject(_ names: [String]) -> String {
    "\"\(names[0])\" against " + (names[0] == names[1] ? "itself" : "\"\(names[1])\"")
  }

  private func trial(
    of candidate: Candidate, _ observation: Observation, _ design: AuditDesign, _ rules: WriteRules
  ) -> AuditTrial {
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
    // With a replicated sequence, one region runs both transactions, one after the other.
    let bothCommit: Bool = observation.committed == 2 && design.options.sequences != .replicated
    let isHarmless: Bool = trial.outcome == .preserved || trial.status == .accepted
    let isMerged: Bool =
      trial.outcome == .preserved && design.options.mergesRows && candidate.collisions.count > 1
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
