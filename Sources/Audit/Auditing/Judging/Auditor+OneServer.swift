// Adds the races that one server has too. They count wherever the transactions run, so no assumption on regions rules them out.

import Support

extension Auditor {
  func addOneServerRaces(
    to pairs: inout [AuditFinding], _ assumptions: AuditAssumptions, _ bench: Bench,
    _ rules: WriteRules, _ routing: Routing
  ) {
    guard let replay else { return }
    let protected = Protection.allCases.map {
      (protection: $0, variants: variants(named: assumptions.types(with: $0)))
    }
    let protections = types.indices.map { variant in
      Set(protected.filter { $0.variants.contains(variant) }.map(\.protection))
    }
    let accepted = variants(named: assumptions.acceptedRaces)
    for (index, pair) in pairs.enumerated() {
      options.progress("interleaving pairs", Double(index) / Double(pairs.count))
      guard let design = bench.designs.first(where: { $0.name == pair.preset }),
        routing.collisions(pair.types, at: nil).contains(where: {
          [.updates, .skew, .duplicateInserts].contains($0.race) && $0.assumptions.isEmpty
        }),
        let race = oneServer?.race(
          of: pair.types.map { routing.local[$0] }, pair.types.map { protections[$0] },
          tolerated: rules.lastWriterWins)
      else { continue }
      let tables: [Int] = race.candidate.collisions.map(\.table).distinct
      let names: String = tables.map { schema.tables[$0].name }.joined(separator: ", ")
      var trial: AuditTrial = AuditTrial(
        race: .oneServer, outcome: .notSerializable, mechanism: .schedule,
        evidence: [
          "both transactions commit without noticing each other, and no serial order gives their results in \(names)"
        ], tables: tables)
      trial.logged = evidence(of: race.candidate, race.candidate.collisions[0])
      trial.logged?.interleaving = race.schedule.interleaving.rows
      (trial.protection, trial.variants) = (race.remedy, [pair.types])
      if accepted.isSuperset(of: pair.types) { trial.status = .accepted }
      if race.schedule.isReplayable {
        trial.logged?.writeScenario = design.scenario(
          race.loaded, race.schedule, name: pair.id,
          about: "\(pair.subject): \(trial.race.rawValue).",
          invariant: (Self.serialOrder, race.candidate.bothCommitted(replay.statements)))
      }
      pairs[index].trials =
        pair.trials.filter { $0.outcome != .preserved || $0.status != .open } + [trial]
      let remedies: [String] = [pairs[index].worst, trial].map(design.remedy)
      (pairs[index].table, pairs[index].remedy) = (
        pair.outcome.isHazard ? pair.table : schema.tables[tables[0]].name,
        remedies.distinct.joined(separator: " ")
      )
    }
  }
}
