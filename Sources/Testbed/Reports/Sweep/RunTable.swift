// Tables over many runs of many scenarios.

import Analysis
import Checking
import Running
import ScenarioFile

/// Adds up runs: those of one scenario and variant come together, in the order of their seeds.
package protocol RunTable {
  var flags: TableFlags { get set }
  /// Adds a run of a scenario that came from a file.
  mutating func add(_ run: Run, of scenario: Scenario, path: String)
  /// Whether all came out as it should.
  var verdict: Validity { get }
  /// Internal errors and strategy bugs that occurred in any run.
  var complaints: [String] { get }
}

/// The command line flags that apply to every run of a table.
package struct TableFlags {
  let settings: [String]
  private let store: RunOptions.StoreKind?

  package init(settings: [String] = [], store: RunOptions.StoreKind? = nil) {
    (self.settings, self.store) = (settings, store)
  }

  /// The lines that open a table whose scenarios were changed.
  var notice: [String] {
    settings.isEmpty
      ? [] : ["Scenarios changed by \(ReplayLine.joined(ReplayLine.flags(settings)))", ""]
  }

  func replay(_ path: String, variant: String, seed: UInt64) -> String {
    ReplayLine.text(path, ReplayLine.flags(settings, variant: variant, store: store), seed: seed)
  }
}
