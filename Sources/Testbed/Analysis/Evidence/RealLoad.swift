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

  /// The metrics of a sampled or shortened run, for the real load and the scenario's duration.
  var realValues: [Measure: Double] {
    let length = (scenario.statedDuration ?? scenario.duration).seconds / scenario.duration.seconds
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
    // The share of successes does not vary with the number of arrivals, and does not depend on the end of a short run.
    let due = measures.ok + measures.fail + measures.info + measures.neverBegun
    if scenario.workload.load.rate != nil, scenario.workload.load.operations == nil, due > 0 {
      values[.throughput] = scenario.realRate * Double(measures.ok) / Double(due)
    } else {
      values[.throughput] = measures.operationsPerSecond * factor
    }
    return values
  }

  /// The real write rate times the time for which its writes were exposed; nil if none was.
  private var expectedLostWrites: Double? {
    let exposed = measures.exposure.secondsByRegion
    let firstFault =
      recording.faultTimes.map(\.window.lowerBound).min() ?? recording.load.upperBound
    let start = recording.load.lowerBound.nanoseconds
    let all = history.rows(calledIn: start..<recording.load.upperBound.nanoseconds)
    let before = history.rows(calledIn: start..<max(start, firstFault.nanoseconds))
    guard !exposed.isEmpty, !before.isEmpty else { return nil }
    let writeShare = Double(all.count { !history.isReadOnly($0) }) / Double(all.count)
    let seconds = before.reduce(0) { $0 + exposed[Int(history.regions[$1]), default: 0] }
    return (scenario.realRate * writeShare * seconds / Double(before.count)).rounded(.up)
  }

  /// The CPU time that the offered load needs on the busiest server, as a share of the time. A sample does not show it.
  var utilisation: Double? {
    guard let rate = scenario.workload.load.rate, scenario.script == nil, !scenario.isLoadSampled,
      let meters = recording.simulation?.meters, meters.count > 1
    else { return nil }
    let window = meters[0].at.nanoseconds..<meters[1].at.nanoseconds
    let served = (0..<history.count).count {
      recording.clients.isServed($0) && window.contains(history.returns[$0])
    }
    let servers = zip(meters[1].cpu, meters[0].cpu).map {
      ($0.total - $1.total) / scenario.machine.processor.cores
    }
    let busiest =
      (servers + zip(meters[1].applying, meters[0].applying).map { $0 - $1 }).max()?.seconds ?? 0
    return served < 200 ? nil : busiest / Double(served) * rate
  }

  /// The app tier that cannot serve its share of the real load, with all regions or after the permanent losses.
  var overloadedTiers: [Flaw] {
    guard let tiers = scenario.capacity?.tiers, let logs = recording.simulation?.tiers,
      logs.count == tiers.count, let rate = scenario.workload.load.rate, scenario.script == nil
    else { return [] }
    let isUp = scenario.topology.ids.map { !recording.lostRegions.contains($0) }
    let shares =
      scenario.traffic?.shares(healthy: isUp)
      ?? isUp.map { _ in 1 / Double(ClientLocation.all(in: scenario).count) }
    for (index, tier) in tiers.enumerated()
    where isUp[index] && Region.ID(index) != scenario.strategy.strategy.witness {
      let replicas = max(tier.autoscaler?.most ?? 0, logs[index].replicas.map(\.count).max() ?? 0)
      // Tiers that are stated for the sample have a factor of 1.
      let factor = Double(scenario.sampleFactor)
      let capacity = tier.capacity(replicas) * factor / Double(tier.sampleFactor)
      let offered = rate * factor * shares[index]
      guard offered > capacity * (1 + 1e-6) else { continue }
      let text =
        "saturates the app tier of \(scenario.topology.regions[index]) "
        + "(\(Measure.throughput.text(offered)) for a capacity of \(Measure.throughput.text(capacity)))"
      return [Flaw(kind: .saturates, text: text)]
    }
    return []
  }
}
