// Measures what a fix costs. The search for a fix sends no recovery probes, so its runs have no
// availability and no RTO.

import Analysis
import Running
import ScenarioFile

extension Remedy {
  /// Returns the fix with the run that its own command line gives.
  func priced(in scenario: Scenario) -> Remedy {
    var options = RunOptions()
    options.store = .memory
    options.trustsExposure = true
    // A run that cannot be repeated keeps its rules, and shows its other metrics as unknown.
    let fixed: Scenario? = rules?.design == nil ? try? scenario.changed(by: changes) : nil
    let measured: Run? = fixed.flatMap { try? Runner.run($0, seed: run.seed, options).run }
    var remedy = Remedy(changes: changes, run: measured ?? run)
    remedy.rules = rules
    remedy.alternatives = alternatives.map { $0.priced(in: scenario) }
    return remedy
  }
}
