// What a run says about the real load: its counts and throughput, and whether servers and app tiers can carry it. Capacity follows
// from the utilization law, so a short run or a sample shows a queue that would grow.

import Histories
import Recordings
import ScenarioFile
import Simulation
import Traffic

extension Judge {
  /// The counts that grow with the number of requests.
  private static let counts: [Measure] = [
    .discardedWrites, .lostUpdates, .conflicts, .refusedReads, .shed, .wasted, .retries,
  ]

  /// The metrics whose value for the real system differs from the simulated one.
  var realValues: [Measure: Double] {
    var values = scaledValues.merging(valuesOfFailure) { $1 }
    values.merge(recoveryWithAllCacheAges, uniquingKeysWith: max)
    let kinds: [ResourceLoad.Kind] =
      scenario.unmodelledCapacity == nil ? [.nodes, .cores, .locks] : [.nodes]
    if let limit = databaseLoad.normal.saturated(among: kinds) {
      values[.throughput] = scenario.realRate / limit.utilisation
    }
    // The backlog of a replica that cannot keep up grows without limit.
    if databaseLoad.normal.saturated(
      among: scenario.unmodelledCapacity == nil ? [.replication, .cores] : [.replication]) != nil
    {
      for measure in [Measure.rpoExposure, .replicationLag] where value(measure) ?? 0 > 0 {
        values[measure] = .infinity
      }
      // A saturated run may acknowledge nothing, and so show no exposure.
      if !recording.lostRegions.isEmpty, statedZoneLoss == nil,
        !scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology)
      {
        values[.rpoExposure] = .infinity
      }
    }
    // A design has recovered when it carries its load.
    if databaseLoad.underFailure.saturated() != nil {
      for measure in measures.all where measure.isRecoveryTime {
        values[measure] = max(values[measure] ?? value(measure) ?? 0, databaseLoad.failureSeconds)
      }
    }
    return values
  }

  /// The metrics of a load test after a failure. An overload has no bound on latency, and lasts as long as the failure.
  func valuesAfterFailure(saturates: Bool) -> [Measure: Double] {
    let sent: Int = measures.requests.ok + measures.requests.fail + measures.requests.info
    let served: Double = measures.requests.perSecond * scenario.duration.seconds
    let seconds = (scenario.duration - scenario.loadDelay).seconds
    var values: [Measure: Double] = [
      .throughput: served * Double(scenario.sampleFactor) / seconds
    ]
    if saturates {
      let length = scenario.failures.first { $0.kind == scenario.cell?.failure?.kind }?.length
      for measure in measures.all where measure != .throughput {
        if measure.isOfLoad { values[measure] = .infinity }
        if measure.isRecoveryTime { values[measure] = length?.seconds ?? .infinity }
      }
    } else if let rate = scenario.workload.load.rate, sent > 0 {
      values[.throughput] =
        rate * Double(scenario.sampleFactor) * Double(measures.requests.answered) / Double(sent)
    }
    return values
  }

  /// The metrics of a sampled or shortened run, for the real load and the scenario's duration.
  private var scaledValues: [Measure: Double] {
    let stated = scenario.cell?.failure == nil ? scenario.statedDuration : nil
    let length = (stated ?? scenario.duration).seconds / scenario.duration.seconds
    let factor = Double(scenario.sampleFactor)
    guard factor * length != 1 else { return [:] }
    var values: [Measure: Double] = [:]
    for count in Self.counts + [.lostAcknowledgedWrites] {
      values[count] = value(count).map { ($0 * factor * length).rounded() }
    }
    if scenario.isLoadSampled, let expected = expectedLostWrites {
      values[.lostAcknowledgedWrites] = expected
      // The oldest lost write comes one arrival after the start of the exposure.
      if let exposure = value(.rpoExposure), let sampled = value(.rpo), expected > 0 {
        values[.rpo] = max(sampled, exposure * (1 - 1 / expected))
      }
    }
    // The share of answers does not vary with the number of arrivals, and does not depend on the end of a short run.
    let due =
      measures.requests.ok + measures.requests.fail + measures.requests.info
      + measures.requests.neverBegun
    if scenario.workload.load.rate != nil, scenario.workload.load.operations == nil, due > 0 {
      values[.throughput] = scenario.realRate * Double(measures.requests.answered) / Double(due)
    } else {
      values[.throughput] = measures.requests.perSecond * factor
    }
    return values
  }

  /// The real write rate times the time for which its writes were exposed; nil if none was.
  private var expectedLostWrites: Double? {
    let exposed = measures.data.exposure.secondsByRegion
    let firstFault =
      recording.faultTimes.map(\.window.lowerBound).min() ?? recording.load.upperBound
    let start = recording.load.lowerBound.nanoseconds
    let before = history.rows(calledIn: start..<max(start, firstFault.nanoseconds))
    guard !exposed.isEmpty, !before.isEmpty else { return nil }
    let writeShares: [Double] = recording.byMix(of: scenario) { rows, _ in
      Double(rows.count { !history.isReadOnly($0) }) / Double(rows.count)
    }
    let seconds: Double = before.reduce(0) { sum, row in
      let share: Double = writeShares[recording.clients.location(of: row) ?? 0]
      return sum + share * exposed[Int(history.regions[row]), default: 0]
    }
    return (scenario.realRate * seconds / Double(before.count)).rounded(.up)
  }

  /// The resource that cannot carry the real load, in normal operation or after the permanent losses.
  var overloads: [Flaw] {
    let usual = databaseLoad.normal.filter {
      $0.kind != .cores || scenario.unmodelledCapacity == nil
    }
    // A service that spans zones loses less than the node that the run has lost.
    let isLasting = databaseLoad.failureSeconds.isInfinite && statedZoneLoss == nil
    let resource = usual.saturated() ?? (isLasting ? databaseLoad.underFailure.saturated() : nil)
    let tier = busiestTier.flatMap { $0.load.utilisation > 1 + 1e-6 ? $0.text : nil }
    return (resource?.text ?? tier).map { [Flaw(kind: .saturates, text: "saturates \($0)")] } ?? []
  }

  /// The app tier with the highest load for its most replicas, with all regions or after the permanent losses.
  var busiestTier: (load: ResourceLoad, text: String)? {
    guard let load = TierLoad(scenario), let logs = recording.simulation?.tiers,
      logs.count == load.tiers.count
    else { return nil }
    let offered = load.offered(
      healthy: scenario.topology.ids.map {
        statedZoneLoss != nil || !recording.lostRegions.contains($0)
      })
    let all = load.tiers.indices.filter { offered[$0] > 0 }.map { index in
      let replicas = max(load.mostReplicas(at: index), logs[index].replicas.map(\.count).max() ?? 0)
      let capacity = load.capacity(replicas: replicas, at: index)
      let name = "the app tier of \(scenario.topology.regions[index])"
      let rates = [offered[index], capacity].map { Measure.throughput.text($0) }
      return (
        load: ResourceLoad(kind: .nodes, name: name, utilisation: offered[index] / capacity),
        text: "\(name) (\(rates[0]) for a capacity of \(rates[1]))"
      )
    }
    return all.max { $0.load.utilisation < $1.load.utilisation }
  }
}
