// Shrinks the first failure of a sweep with a small budget, and states the result as overrides of the user's own file.

import Analysis
import Running
import ScenarioFile
import Simulation

/// A small run that fails like one of a sweep.
package struct ShrunkFailure {
  /// The shrinker gets the runs that this many events and initial rows pay for. That takes a few seconds, and does not
  /// depend on the machine.
  private static let budget: Int = 3_000_000
  /// Each run of a strategy in another language starts processes.
  private static let mostRuns: (usual: Int, ofProcesses: Int) = (400, 10)
  /// A longer command is no help, so the sweep then prints that of the original run.
  private static let mostCharacters: Int = 2_000

  package let sweptSeed: UInt64
  package let size: Shrinker.Size
  /// The values of `--set` that turn the design into the small scenario. That scenario fails while the bug exists.
  package let overrides: [String]
  package let run: Run

  /// Returns nil if no run broke a rule itself, or if the failure does not become small within the budget.
  package init?(
    firstOf file: ResultsFile, _ designs: [Scenario], threads: Int, isInterrupted: () -> Bool
  ) throws {
    guard let (variant, seed) = try file.firstBad(),
      let design = designs.first(where: { $0.variant ?? "" == variant }),
      let failed = try file.scenario(of: design, seed: seed)
    else { return nil }
    let original: Run = try Runner.run(failed, seed: failed.seed, .forSearching).run
    guard original.isRepeatable,
      let violation = original.findings.violations.first(where: \.isForbidden),
      var shrinker = try Shrinker(
        failed, seed: failed.seed, check: violation.name, threads: threads)
    else { return nil }
    let cost: Int = original.events + (failed.tableWorkload?.initialRowCount ?? 0)
    shrinker.keepsWorkload = true
    let most: Int = file.plan.programs.isEmpty ? Self.mostRuns.usual : Self.mostRuns.ofProcesses
    shrinker.shrink(runs: min(most, Self.budget / max(1, cost)), isInterrupted: isInterrupted)
    let ignored: [String] = ["name", "about", "seed", "invariants"]
    overrides = design.source.without(ignored).overrides(
      to: shrinker.regressionTest.without(ignored))
    guard overrides.joined().count <= Self.mostCharacters else { return nil }
    run = try Runner.run(design.changed(by: overrides), seed: shrinker.best.seed).run
    guard run.shows(shrinker.signature), run.verdict == .violated else { return nil }
    (sweptSeed, size) = (seed, shrinker.best.size)
  }
}

extension Setting {
  /// Returns the values of `--set` that turn this map into another.
  ///
  /// - Parameter prefix: The path of both maps, with a dot at its end.
  fileprivate func overrides(to other: Setting, prefix: String = "") -> [String] {
    (entries + other.entries).map(\.name).distinct.flatMap { name -> [String] in
      let (old, new): (Setting?, Setting?) = (self[name], other[name])
      guard old?.flow != new?.flow else { return [] }
      guard let new else { return ["\(prefix)\(name)=null"] }
      // Only these sections are long, and a path can name each of their keys.
      guard let old, prefix.isEmpty, ["workload", "strategy"].contains(name), !old.entries.isEmpty,
        !new.entries.isEmpty
      else { return ["\(prefix)\(name)=\(new.flow)"] }
      return old.overrides(to: new, prefix: name + ".")
    }
  }
}
