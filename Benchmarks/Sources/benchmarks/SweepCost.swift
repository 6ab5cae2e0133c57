// Whole runs as a sweep makes them: how many a CPU second gives and where it goes; and that a run twice as long takes twice
// the time, which commit wait once did not.

import Scenarios

enum SweepCost {
  static func run() throws {
    let quickstart = try Scenario.load(path: "../scenarios/quickstart.yaml")
    for store in RunOptions.StoreKind.allCases { try sweep(quickstart, store) }
    print("commit-wait by length: CPU ms for each simulated second")
    for seconds in [5, 10, 20, 40] {
      let text = "regions: [a, b, c]\nstrategy: {kind: commit-wait}\nduration: \(seconds)s"
      let scenario = try Scenario.load(text.utf8, file: "commit-wait.yaml")[0]
      let took = try timed { _ = try Runner.run(scenario, seed: 2) }
      print("  \(seconds) s: \(fixed(1_000 * took / Double(seconds), 1))")
    }
  }

  private static func sweep(_ scenarios: [Scenario], _ store: RunOptions.StoreKind) throws {
    var options = RunOptions()
    options.store = store
    var (runs, playing, judging) = (0.0, 0.0, 0.0)
    let took = try timed {
      for seed in UInt64(1)...48 {
        for scenario in scenarios {
          let run = try Runner.run(scenario, seed: seed, options, wallClock: cpuSeconds).run
          (runs, playing, judging) = (
            runs + 1, playing + run.wallSeconds, judging + run.checkSeconds
          )
        }
      }
    }
    print("sweep: quickstart, store \(store), \(fixed(runs / took, 1)) runs a CPU second")
    print("  playing           \(fixed(100 * playing / took, 0)) %")
    print("  checks, figures   \(fixed(100 * judging / took, 0)) %")
    print("  digest, clean-up  \(fixed(100 * (took - playing - judging) / took, 0)) %")
  }
}
