// Measures what a fix costs. The search for a fix sends no recovery probes, so its runs have no
// availability and no RTO.

import Running
import ScenarioFile

extension Remedy {
  /// Returns the fix with the run that its own command line gives.
  func priced(in scenario: Scenario) -> Remedy {
    var options = RunOptions()
    options.store = .memory
    options.trustsExposure = true
    guard rules?.design == nil, let fixed = try? scenario.changed(by: changes),
      let measured = try? Runner.run(fixed, seed: run.seed, options).run
    else { return self }
    var remedy = Remedy(changes: changes, run: measured)
    remedy.rules = rules
    return remedy
  }
}
