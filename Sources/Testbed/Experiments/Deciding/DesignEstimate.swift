// A first answer for a design, from closed forms and one short run without failures.

import Analysis
import Running
import ScenarioFile
import Simulation

/// Estimates for the loss of a design's worst region, and of its bill.
package struct DesignEstimate: Sendable {
  package let name: String
  package let recovery: RecoveryEstimate
  /// The load of the busiest resource, as a share of its capacity.
  package let utilisation: Double?
  /// Dollars a month.
  package let cost: Double?

  /// Returns nil if the design cannot be shortened, such as a script.
  package init?(_ design: Candidate) {
    let scenario = design.scenario
    let duration = Duration.seconds(5) + scenario.lagOfCells * 2
    guard scenario.script == nil,
      let short = try? scenario.withoutFaults(and: ["duration=\(duration)"]).cell(
        CellName(.normal)),
      let run = try? Runner.run(short, seed: 2, .forDecisions).run
    else { return nil }
    name = design.name
    recovery = RecoveryEstimate(scenario, primaries: run.roles.filter(\.isPrimary).map(\.region))
    utilisation = [recovery.tierUtilisation, run.evidence.busiest?.utilisation].compactMap(\.self)
      .max()
    cost = run.bill?.monthly
  }
}
