// Replays the conflicts that earlier searches have found under a candidate fix. A replay of a few calls refutes most candidates,
// which then need neither a run nor a search.

import Analysis
import Checking
import Running
import ScenarioFile

/// The conflicts of one design's changed versions.
struct KnownConflicts {
  typealias Conflict = ConflictSearch.Conflict

  private var all: [Conflict] = []
  /// For each version, whether each of the first conflicts breaks its rule there.
  private var results: [TestedDesigns.Identity: [Bool]] = [:]

  mutating func add(_ search: ConflictSearch) {
    // Such a script states a strategy or homes, which would replace those of a candidate.
    for conflict in search.pairs
    where conflict.script["strategy"] == nil && conflict.script["homes"] == nil {
      if !all.contains(where: { $0.overrides == conflict.overrides && $0.check == conflict.check })
      {
        all.append(conflict)
      }
    }
  }

  /// Returns the first conflict that meets a condition, and still breaks its rule in a version.
  mutating func first(
    in version: Scenario, _ identity: TestedDesigns.Identity, where isWanted: (Conflict) -> Bool
  ) -> Conflict? {
    for (index, conflict) in all.enumerated() {
      if index == results[identity, default: []].count {
        // A script that cannot run refutes nothing. The version's own run reports any error of the version.
        results[identity, default: []].append((try? conflict.occurs(in: version)) == true)
      }
      if results[identity]?[index] == true, isWanted(conflict) { return conflict }
    }
    return nil
  }
}

extension ConflictSearch.Conflict {
  /// Whether its script breaks its rule in another version of its design.
  func occurs(in version: Scenario) throws -> Bool {
    var script: Scenario = try version.changed(by: overrides)
    script.stateBudget = TrialReplays.stateBudget
    let run: Run = try Runner.run(script, seed: version.seed, .forTrials).run
    return run.brokenRules.contains { $0.name == check && !run.excuses(check) }
  }
}
