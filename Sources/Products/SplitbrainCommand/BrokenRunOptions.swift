// Commands about one run in which a guarantee broke: which run, and which guarantee.

import ArgumentParser
import Splitbrain

struct BrokenRunOptions: ParsableArguments {
  @Option(help: "The seed of the failing run. Default: the scenario's seed.")
  var seed: UInt64?
  @Option(help: "The variant of the failing run. Default: the first with a violation.")
  var variant: String?
  @OptionGroup var overrides: OverrideOptions
  @OptionGroup var nodes: NodeOptions
  @Option(
    help:
      "The violated check, limit or metric, such as linearizable or lost-acknowledged-writes. Default: the most important one."
  )
  var check: String?
  @Option(help: "Storage engine of the regions. Both give the same results. Default: memory.")
  var store: RunOptions.StoreKind?

  /// What is made of the first variant in which something broke; exits with 2 if nothing did.
  func first<Found>(
    of path: String, _ find: (Scenario, _ seed: UInt64) throws -> Found?
  ) throws -> Found {
    let candidates = try ScenarioInput.load(path, overrides.settings, variant: variant)
    Terminal.catchInterrupt()
    var unknown: [UnknownCheck] = []
    for scenario in candidates {
      try NodeOptions.requireRepeatable(scenario, seed: seed ?? scenario.seed)
      do {
        if let found = try find(scenario, seed ?? scenario.seed) { return found }
      } catch let error as UnknownCheck {
        unknown.append(error)
      }
    }
    // Another variant may have it.
    if unknown.count == candidates.count { throw ValidationError("--check: \(unknown[0])") }
    let what =
      check.map { "\($0) was not violated" } ?? "no guarantee was violated, and no harm was done"
    Terminal.error("\(path): \(what) with this seed")
    throw Status.unknown
  }

  /// The command that replays the failing run.
  func replay(of path: String, variant: String?, seed: UInt64) -> String {
    ReplayLine.text(
      path, ReplayLine.flags(overrides.settings, variant: variant, store: store), seed: seed)
  }
}
