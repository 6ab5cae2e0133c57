// What the failure of a cell does to the clients. The length of the cell's run is the harness's choice, so no value here depends on it.

import Recordings
import ScenarioFile
import Simulation

/// The time for which clients cannot write after one failure.
package struct CellOutage: Sendable {
  /// How long the failure lasted in the run.
  package let failureSeconds: Double
  /// The outage of the average client, and the longest one. A client that the failure spares counts as 0.
  package let meanSeconds: Double
  package let longestSeconds: Double
  /// The share of the clients that the failure affects.
  package let affectedShare: Double
  /// The share of the clients that stay without service for as long as the failure lasts.
  package let strandedShare: Double
  /// Whether the failure healed only because the run had to end.
  let isHealedByHarness: Bool

  /// Returns nil unless the run is the cell of a failure, with recovery probes.
  init?(_ judge: Judge) {
    let (recording, outages) = (judge.recording, judge.measures.recovery.longestOutages)
    guard let kind = judge.scenario.cell?.failure?.kind, !outages.isEmpty,
      let window = recording.faultTimes.first?.window
    else { return nil }
    let length = (min(window.upperBound, recording.load.upperBound) - window.lowerBound).seconds
    let count = Double(outages.count)
    failureSeconds = length
    meanSeconds = outages.reduce(0) { $0 + $1.seconds } / count
    longestSeconds = outages.map(\.seconds).max() ?? 0
    affectedShare = Double(outages.count { $0.seconds > 0 }) / count
    strandedShare = Double(outages.count { $0.isOpen || $0.seconds >= length }) / count
    isHealedByHarness =
      !kind.isPermanent && judge.scenario.failures.first { $0.kind == kind }?.length == nil
  }

  /// Whether the failure has no stated end, and some clients wait for one.
  package var isEndless: Bool { strandedShare > 0 && isHealedByHarness }
}

extension Judge {
  /// The metrics of a failure's cell that would otherwise depend on when its run ends.
  var valuesOfFailure: [Measure: Double] {
    guard let outage = CellOutage(self) else { return [:] }
    var values: [Measure: Double] = [:]
    for measure in measures.all where measure.isRecoveryTime && outage.isEndless {
      if value(measure) ?? 0 >= outage.failureSeconds { values[measure] = .infinity }
    }
    // Shares of the time cover the scenario's `duration`, if that is longer than the cell.
    let (seconds, period) = (scenario.duration.seconds, scenario.statedDuration?.seconds ?? 0)
    guard period > seconds else { return values }
    let isLasting = outage.isEndless || !recording.lostRegions.isEmpty
    let later = (isLasting ? outage.strandedShare : 0) * (period - seconds)
    for measure in [Measure.availability, .servedRequests] {
      values[measure] = value(measure).map { 1 - ((1 - $0) * seconds + later) / period }
    }
    return values
  }
}
