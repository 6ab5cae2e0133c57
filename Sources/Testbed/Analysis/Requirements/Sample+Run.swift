// Reduces a run to a `Sample`.

import ScenarioFile

extension Sample {
  /// Summarizes a run. The metrics are estimates for the real load and the real product.
  package init(_ run: Run) {
    if let cell = run.evidence.cell, cell.isLoadTest {
      let noChecks: RunFindings = RunFindings(
        checks: [], isBugFree: run.isBugFree, context: RunFindings.Context(), values: [:])
      self.init(seed: run.seed, noChecks, run.evidence, MetricResults(loadTest: run))
      impact.hasFaults = cell.faults != .normal
    } else {
      self.init(seed: run.seed, RunFindings(checksOf: run), run.evidence, MetricResults(run))
      addDetails(of: run)
      waiveIrrelevantChecks()
    }
    digest = run.digest
    load.requests = run.measures.requests.ok
    load.writes = run.measures.requests.acknowledgedWrites
    load.events = run.events
  }

  /// Summarizes a run with the metrics that the simulation measured, in place of the estimates.
  package init(measured run: Run) {
    self.init(run)
    for measure in measures { metrics[measure].value = run.value(of: measure) }
  }

  /// Adds the results that a load test does not have.
  private mutating func addDetails(of run: Run) {
    places = run.measures.places.map(\.name)
    bill = run.bill
    impact = FailureImpact(run)
    if impact.lostEveryNode { metrics.recordLossOfAllData() }
    // A failure can block all clients of a reduced load, which says nothing about the design's capacity.
    if failure == nil { load.unservedShare = run.measures.requests.unservedShare }
    load.isStrained = run.measures.requests.isStrained
    load.races = Races(run)
    load.hasSQL = run.sql != nil
    // Only `Races` needs the clients' regions, and dropping them saves memory.
    evidence.clientRegions = []
  }

  private mutating func waiveIrrelevantChecks() {
    // Limits and runbooks are written for the scenario's own faults, and not for those of the failure matrix.
    if evidence.cell != nil { findings.waive { $0.subject == .figure } }
    // A failure of an unused part is expected to have no effect, so the run is not inconclusive.
    if impact.isUnaffected { findings.waive { $0.subject == .evidence } }
    // If the run loses data that the real product retains, only its violations remain.
    if evidence.vendor.voidsGuarantees { findings.waive { $0.outcome != .violated } }
  }
}
