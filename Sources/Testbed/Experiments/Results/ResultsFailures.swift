// Rebuilds the failed runs of a results file as scenarios, from nothing but the file.

import Analysis
import ScenarioFile

extension ResultsFile {
  /// Returns the scenario of each run that broke a promise, an invariant, an expectation or a requirement, and a sentence for each that cannot be read.
  package func failures(catalog: Catalog) throws -> ([Scenario], warnings: [String]) {
    var failed: Set<[String]> = []
    for variant in plan.designs.map(\.variant) {
      try findings(of: variant) { run in
        guard run.outcome == .violated || run.violations.contains(where: \.isForbidden) else {
          return
        }
        failed.insert([variant, "\(run.seed ?? 0)"])
      }
    }
    let runs: [[String]] = try rows(
      """
      SELECT variant, seed, drawn, run_seed FROM runs JOIN designs USING (variant)
      ORDER BY seed, designs.rowid
      """
    ).filter { failed.contains([$0[0], $0[1]]) }
    var designs: [String: Result<Scenario, ScenarioError>] = [:]
    var (scenarios, warnings): ([Scenario], [String]) = ([], [])
    for run in runs {
      let design =
        designs[run[0]]
        ?? Result { () throws(ScenarioError) in
          try self.design(run[0], catalog)
        }
      designs[run[0]] = design
      do {
        scenarios.append(try design.get().withDrawn(run[2], runSeed: run[3]))
      } catch {
        warnings.append("The scenario of seed \(run[1]) cannot be read: \(error)")
      }
    }
    return (scenarios, warnings)
  }

  /// Returns a design with what a swarm drew for a seed, and with the seed of that run. Nil if the file lacks the run.
  func scenario(of design: Scenario, seed: UInt64) throws -> Scenario? {
    try rows(
      "SELECT drawn, run_seed FROM runs WHERE variant = ? AND seed = ?",
      [.text(design.variant ?? ""), .integer(Int64(truncatingIfNeeded: seed))]
    ).first.map { try design.withDrawn($0[0], runSeed: $0[1]) }
  }

  private func design(_ variant: String, _ catalog: Catalog) throws(ScenarioError) -> Scenario {
    let plan: SweepPlan = plan
    let all: [Scenario] = try Scenario.$storedFiles.withValue(plan.files) {
      Result { () throws(ScenarioError) in
        try Scenario.decode(
          Array(plan.text.utf8), file: plan.file, catalog: catalog,
          overrides: plan.settings.split(separator: "\n").map(String.init),
          to: plan.designs.count == 1 && !variant.isEmpty ? [variant] : [], strategies: [])
      }
    }.get()
    // The library sweeps one variant, and stores it as a scenario without variants.
    var scenario: Scenario = all.first { $0.variant == variant } ?? all[0]
    scenario.variant = variant.isEmpty ? nil : variant
    return scenario
  }
}

extension Scenario {
  /// Applies the columns `drawn` and `run_seed` of a stored run.
  fileprivate func withDrawn(_ overrides: String, runSeed: String) throws -> Scenario {
    let drawn: [String] = overrides.split(separator: "\n").map(String.init)
    var scenario: Scenario = try drawn.isEmpty ? self : changed(by: drawn)
    scenario.seed = UInt64(runSeed) ?? scenario.seed
    return scenario
  }
}
