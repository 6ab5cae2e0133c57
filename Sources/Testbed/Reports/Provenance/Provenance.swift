// Where runs come from. Whatever a report says of them, its reader can have them again.

import ScenarioFile

/// What was run, and what to type for it.
package struct Provenance {
  /// The scenario's file as it was given, or the name of a preset.
  package let file: String
  /// Whether that is a file of the user's, which has lines to point at.
  package let isFile: Bool
  /// What was changed on the command line.
  package let settings: [String]
  /// What of it was run: one scenario, or its variants.
  package let scenarios: [Scenario]
  /// The first seed, and how many there are.
  package let seed: UInt64
  package let seeds: Int
  /// What to type for a variant again, without the seeds; for all of them, of none.
  package let replayOf: (_ variant: String?) -> String

  package init(
    file: String, isFile: Bool = true, settings: [String] = [], _ scenarios: [Scenario],
    seed: UInt64, seeds: Int,
    replayOf: @escaping (_ variant: String?) -> String
  ) {
    (self.file, self.isFile, self.settings) = (file, isFile, settings)
    self.scenarios = scenarios
    (self.seed, self.seeds, self.replayOf) = (seed, seeds, replayOf)
  }

  /// What to type for all of the runs again, without the seeds.
  package var replay: String { replayOf(scenarios.count == 1 ? scenarios[0].variant : nil) }

  /// What to type for all of the runs again.
  package var command: String {
    "\(replay) --seed \(seed)" + (seeds > 1 ? " --seeds \(seeds)" : "")
  }

  package var about: String { scenarios.first?.about ?? "" }
  var name: String { scenarios.first?.name ?? file }

  /// The scenario of a variant.
  package func scenario(_ variant: String?) -> Scenario? {
    scenarios.first { $0.variant == variant }
  }
}
