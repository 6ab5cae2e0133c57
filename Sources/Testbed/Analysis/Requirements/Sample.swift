// The summary of one run that requirements are checked against. A comparison makes many runs, and their histories
// are large, so it stores a sample in place of each run.

import Checking
import Histories
import ScenarioFile
import Support

/// The findings, metrics and evidence of one run, without its history.
package struct Sample: Sendable {
  /// The work that the run's clients generated.
  package struct Load: Sendable {
    /// The number of requests that succeeded.
    package var requests: Int = 1
    /// The number of writes that succeeded.
    package var writes: Int = 1
    /// The share of requests that were sent late or got no answer, although no fault affected them.
    package var unservedShare: Double = 0
    /// Whether a lack of capacity or of clients can explain `unservedShare`.
    package var isStrained: Bool = true
    /// The numbers of operations that raced with a write.
    package var races: Races = Races()
    /// The number of simulation events, which estimates the cost of repeating the run.
    package var events: Int = 0
    /// Whether the workload is SQL.
    var hasSQL: Bool = false

    /// Whether `unservedShare` exceeds 1 %. The metrics then describe a smaller load than the scenario states.
    package var isOverloaded: Bool { Measures.isOverloaded(unservedShare) }
  }

  /// The other runs of the same design whose results replace some results of this run.
  package struct Replacements: Sendable {
    /// Whether a run at the real load provides the metrics of normal operation.
    package var hasRealLoadRun: Bool = false
    /// Whether a run with the p95 of the operator's delay and of the lag provides the recovery metrics.
    package var hasRunAtP95: Bool = false
    /// Whether a run at the real load provides the bill.
    package var hasRealLoadBill: Bool = false
  }

  package let seed: UInt64
  /// The run's digest: a hash of its events, its history and its databases.
  package internal(set) var digest: String = ""
  /// The results of the run's checks. Requirements are checked over all samples of a design, by `Finding`.
  package var findings: RunFindings
  @Indirect package var evidence: RunEvidence
  package var metrics: MetricResults
  /// The names of the client locations.
  package internal(set) var places: [String] = []
  /// Nil unless the scenario has `cost`.
  @Indirect package var bill: Bill?
  package var impact: FailureImpact = FailureImpact()
  package var load: Load = Load()
  package var replacements: Replacements = Replacements()
  /// The reason why missed requirements count as unknown. Nil unless `excuseByOwnTime(of:)` was called.
  package private(set) var ownTimeDoubt: String?

  package init(
    seed: UInt64, _ findings: RunFindings, _ evidence: RunEvidence, _ metrics: MetricResults
  ) {
    self.seed = seed
    self.findings = findings
    self.evidence = evidence
    self.metrics = metrics
    bill = nil
  }

  // MARK: Checks

  /// Whether every promise and expectation was met. A load test has no checks, so only a bug makes it unknown.
  package var outcome: Validity {
    guard isLoadTest else { return findings.outcome }
    return findings.isBugFree ? .holds : .unknown
  }

  /// The names of the checks that contradict a promise or an expectation.
  package var failedChecks: [String] { findings.checks(with: .violated) }
  /// The names of the checks whose outcome is unknown.
  package var unknownChecks: [String] { findings.checks(with: .unknown) }
  /// The names of the checks that had operations to check, but reached no verdict.
  var undecidedChecks: [String] { findings.checks.filter(\.isUndecided).map(\.name) }

  /// The reason why the run is inconclusive, such as a fault without effect. Nil if the run is conclusive.
  package var inconclusiveReason: String? {
    findings.checks.first { $0.name == RunCheck.evidence.rawValue && $0.outcome == .unknown }?
      .explanation
  }

  /// The guarantees and invariants that were checked, in the report's order.
  package var verdicts: [(name: String, validity: Validity)] {
    findings.checks.filter(isGuaranteeOrInvariant).map { ($0.name, $0.verdict) }
  }

  /// Returns the verdict on a guarantee, or nil if the guarantee was not checked.
  package func verdict(on name: String) -> Validity? {
    findings.checks.first { $0.name == name && isGuaranteeOrInvariant($0) }?.verdict
  }

  /// Whether the run violates a guarantee. `no-lost-writes` is also violated if only the real load would lose writes.
  package func violates(_ name: String) -> Bool {
    if verdict(on: name) == .violated { return true }
    guard name == Guarantee.noLostWrites.rawValue,
      let lostAtRealLoad = evidence.realValues[.lostAcknowledgedWrites]
    else { return false }
    return lostAtRealLoad > 0
  }

  private func isGuaranteeOrInvariant(_ check: CheckRecord) -> Bool {
    let isMetric: Bool = measures.contains { $0.name == check.name }
    return check.subject != .evidence && !isMetric
  }

  // MARK: The kind of run

  /// The kind of faults that the run had.
  package var faults: CellName.Faults {
    if let cell = evidence.cell { return cell.faults }
    return impact.hasFaults ? .own : .normal
  }

  /// The failure from the failure matrix that the run tested. Nil for the scenario's own faults and for normal operation.
  package var failure: FailureMode? { evidence.cell?.failure }

  /// Whether the run only tests latency and throughput.
  package var isLoadTest: Bool { evidence.cell?.isLoadTest == true }

  /// Whether all clients recovered while the failure lasted, and the simulation models that recovery.
  package var reachesSteadyState: Bool {
    let haveAllRecovered: Bool = evidence.outage?.strandedShare == 0
    let reliesOnVendorStatement: Bool = evidence.vendor.survival != nil
    return haveAllRecovered && !reliesOnVendorStatement
  }

  // MARK: Metrics

  package var measures: [Measure] { metrics.measures }
  package subscript(key: MetricKey) -> Double? { metrics[key].value }
  package subscript(measure: Measure) -> Double? { metrics[measure].value }

  /// Whether a metric has no value, because the vendor states no upper bound or because all data was lost.
  package func isUnbounded(_ measure: Measure) -> Bool {
    guard self[measure] == nil else { return false }
    return evidence.vendor.bounds[measure] != nil || metrics[measure].lowerBound == .infinity
  }

  /// Records that the design fails only with the processing time (`own-time`) that its preset assumes.
  package mutating func excuseByOwnTime(of product: String) {
    evidence.flaws = []
    ownTimeDoubt =
      "it fails only with the time that \(product) has taken in published figures. Measure it, and set strategy.own-time"
  }

  /// Replaces the bill and the cost metrics.
  package mutating func reprice(_ bill: Bill?) {
    guard let bill, bill.monthly != self.bill?.monthly else { return }
    self.bill = bill
    metrics[.cost].value = bill.monthly
    metrics[.costPerMillion].value = bill.perMillionOperations
  }
}

extension [Sample] {
  /// The metrics that the samples can have.
  package var measures: [Measure] { first?.measures ?? Measure.standard }

  /// Returns the values of a metric in all samples.
  package func spread(_ key: MetricKey) -> Spread { Spread(map { $0[key] }) }
  package func spread(_ measure: Measure) -> Spread { spread(MetricKey(measure)) }

  /// Whether every item of every bill has a price.
  package var areBillsComplete: Bool { compactMap(\.bill).allSatisfy(\.isComplete) }
}
