// Fills `MetricResults` from a run. The values come from three sources, and a later source overrides an earlier one:
//
//   1. The simulation.
//   2. The estimate for the real load, if the run had a reduced load.
//   3. The bounds that the vendor states for something that the preset does not simulate. They can make a metric unknown.

import ScenarioFile

extension MetricResults {
  /// Collects all metrics of a run that is not a load test.
  init(_ run: Run) {
    let simulated: Measures = run.measures
    self.init(of: simulated.all)
    for measure in measures {
      self[measure].value = simulated.amount(of: measure).map(measure.value)
      self[measure].unknownReason = simulated.unknownReason(of: measure)
    }
    for (measure, value) in run.evidence.realValues { self[measure].value = value }
    for (measure, bounds) in run.evidence.vendor.bounds {
      self[measure].value = Self.value(of: measure, within: bounds)
    }
    // A run without faults has no RPO, whatever the sources say.
    if run.faults.isEmpty { self[.rpo].value = nil }
    // The values are now final. The vendor's bounds explain those that are missing.
    for (measure, bounds) in run.evidence.vendor.bounds where self[measure].value == nil {
      self[measure].unknownReason = bounds.reason
    }
    for place in simulated.places where place.operations > 0 { addMetrics(of: place) }
    for (measure, sample) in simulated.latency.percentileSamples {
      self[measure].percentile = sample
    }
    addLowerBounds(from: simulated)
  }

  /// Collects the latency and throughput of a load test. It has a recovery time only as an estimate.
  init(loadTest run: Run) {
    self.init(of: run.measures.all)
    for measure in measures where Self.isMeasured(measure, byLoadTest: run) {
      self[measure].value = Self.value(of: measure, inLoadTest: run)
      self[measure].percentile = run.measures.latency.percentileSamples[measure]
    }
    addLowerBounds(from: run.measures)
  }

  /// Records that every node was destroyed. The loss has no bound, because it includes the data from before the run.
  mutating func recordLossOfAllData() {
    self[.rpo].value = .infinity
    self[.rpoExposure].value = .infinity
    self[.lostAcknowledgedWrites] = MetricResult(
      lowerBound: .infinity, unknownReason: "every node was lost, with all earlier writes")
  }

  /// Returns the vendor's worst case, or else its best case. Returns nil if neither is usable.
  private static func value(of measure: Measure, within bounds: VendorEvidence.Bounds) -> Double? {
    if let worst = bounds.worst { return worst }
    // The best case of a recovery time or of data loss would look like a good result.
    let isBestCaseMisleading: Bool = measure.isOfFaults || measure == .lostAcknowledgedWrites
    return isBestCaseMisleading ? nil : bounds.best
  }

  /// Returns a metric of a load test. Unlike in other runs, the vendor's best case counts for every metric.
  private static func value(of measure: Measure, inLoadTest run: Run) -> Double? {
    let bounds: VendorEvidence.Bounds? = run.evidence.vendor.bounds[measure]
    if let worst = bounds?.worst { return worst }
    if let best = bounds?.best { return best }
    if let estimate = run.evidence.realValues[measure] { return estimate }
    return measure.isRecoveryTime ? nil : run.value(of: measure)
  }

  /// Whether a load test provides a metric. Under faults, it provides latency, throughput and recovery times.
  /// In normal operation, it provides only the latency percentiles below the maximum.
  private static func isMeasured(_ measure: Measure, byLoadTest run: Run) -> Bool {
    let isNormalOperation: Bool = run.evidence.cell?.faults == .normal
    guard isNormalOperation else { return measure.isOfLoad || measure.isRecoveryTime }
    guard let percentile = measure.percentile else { return false }
    return percentile.percent < 100
  }

  private mutating func addMetrics(of place: PlaceFigures) {
    self[MetricKey(.availability, at: place.name)].value = place.availability
    self[MetricKey(.errorTime, at: place.name)].value = place.errorSeconds
    guard let milliseconds = place.latency?.service else { return }
    self[MetricKey(.p50, at: place.name)].value = milliseconds.p50 / 1_000
    self[MetricKey(.p99, at: place.name)].value = milliseconds.p99 / 1_000
  }

  /// Adds the lower bounds, and explains those that are infinite because of unanswered requests.
  private mutating func addLowerBounds(from simulated: Measures) {
    for measure in measures {
      self[measure].lowerBound = simulated.lowerBound(of: measure).map(measure.value)
    }
    for (measure, percentile) in simulated.latency.duePercentiles {
      let fallsOnUnansweredRequest: Bool = percentile.amount == .max
      guard fallsOnUnansweredRequest else { continue }
      var text: String = percentile.unansweredText
      if let ofAnswered = simulated[measure] {
        text += "; \(measure.text(ofAnswered)) without them"
      }
      self[measure].unanswered = text
    }
  }
}
