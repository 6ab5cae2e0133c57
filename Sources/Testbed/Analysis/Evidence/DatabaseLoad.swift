// Compares the real load with the capacity of the database: its cores, apply workers and links, and a vendor's nodes. It does so
// before the first fault, and again after clients have recovered from a failure.

import Histories
import Recordings
import ScenarioFile
import Simulation

/// The load of one resource.
package struct ResourceLoad: Sendable {
  enum Kind: Sendable {
    case cores, replication, nodes
    /// The vCPUs of a managed database, whose capacity is an assumption.
    case assumed
  }

  let kind: Kind
  /// Such as "the link from a to b".
  package let name: String
  /// What the real load needs, as a share of the capacity.
  package let utilisation: Double
  /// The utilisation from which the run shows that the resource saturates.
  var limit: Double = 1

  var text: String { "\(name) (\(fixed(utilisation * 100, 0)) % of the capacity)" }
}

/// The load of every resource of the database in one run.
struct DatabaseLoad {
  private(set) var normal: [ResourceLoad] = []
  private(set) var underFailure: [ResourceLoad] = []
  /// How long the failure lasts, in seconds. It is infinite for a permanent one.
  private(set) var failureSeconds: Double = .infinity
  /// Whether a period had too few requests to show the load.
  private var isUnmeasured: Bool = false
  private let scenario: Scenario
  private let recording: Recording

  /// - Parameter recovery: The seconds until the last client had recovered.
  init(_ recording: Recording, of scenario: Scenario, recovery: Double?) {
    self.scenario = scenario
    self.recording = recording
    guard let meters = recording.simulation?.meters, meters.count > 1,
      scenario.cell?.faults != .contention
    else { return }
    let usual = Demand(recording, of: scenario, during: meters[0].at...meters[1].at)
    isUnmeasured = usual == nil && scenario.cell?.failure == nil
    if let usual {
      normal = servers(usual, limitedBy: nil) + links(usual, hasFailed: false) + vendorNodes(usual)
      // The runs of normal operation decide a close case, because they have more requests.
      for index in normal.indices where scenario.cell?.failure != nil {
        normal[index].limit += 1 / Double(usual.served).squareRoot()
      }
    }
    let windows = recording.faultTimes.map(\.window).sorted { $0.lowerBound < $1.lowerBound }
    let isPermanent = !recording.lostRegions.isEmpty
    if !isPermanent { failureSeconds = 0 }
    for window in windows.suffix(isPermanent ? 1 : windows.count) {
      let end =
        isPermanent ? recording.load.upperBound : min(window.upperBound, recording.load.upperBound)
      let length = (end - window.lowerBound).seconds
      let wait = recovery.flatMap { $0.isFinite ? $0 : nil } ?? length * 0.75
      // Requests that waited for the recovery are served soon after it.
      let start = window.lowerBound + .milliseconds(Int64((wait + (length - wait) / 5) * 1_000))
      guard start < end, let demand = Demand(recording, of: scenario, during: start...end) else {
        // Even the load of all regions cannot saturate a resource that is this idle.
        let hasRoom =
          usual != nil && normal.allSatisfy { $0.utilisation * Double(scenario.topology.count) < 1 }
        isUnmeasured = isUnmeasured || isPermanent && !hasRoom
        continue
      }
      var loads = links(demand, hasFailed: true) + vendorNodes(demand)
      if scenario.unmodelledCapacity == nil {
        loads += servers(demand, limitedBy: isPermanent ? nil : usual)
      }
      if loads.saturated() != nil { failureSeconds = max(failureSeconds, length) }
      underFailure += loads
    }
  }

  /// The cores and apply workers. Messages do not count, because a busy server batches them.
  ///
  /// - Parameter usual: Limits the work of replication, because retransmissions to a peer that is cut off do not grow with the load.
  private func servers(_ demand: Demand, limitedBy usual: Demand?) -> [ResourceLoad] {
    func busy(_ region: Int, _ cause: CPUCause) -> Double {
      let rate = demand.realRate { $0.cpu[region][cause].seconds }
      guard let usual, cause == .send || cause == .apply else { return rate }
      let before = scenario.topology.ids.indices.map { other in
        usual.realRate { $0.cpu[other][cause].seconds }
      }
      return min(rate, cause == .send ? before.reduce(0, +) : 2 * (before.max() ?? 0))
    }
    let cores = scenario.topology.regions.enumerated().map { region, name in
      ResourceLoad(
        kind: .cores, name: "the database cores of \(name)",
        utilisation: [CPUCause.read, .write, .apply, .send].reduce(0) { $0 + busy(region, $1) }
          / Double(scenario.machine.processor.cores))
    }
    return cores
      + demand.readings[0].applying.indices.map { link in
        ResourceLoad(
          kind: .replication, name: "the apply worker \(ends(of: link))",
          utilisation: demand.realRate { $0.applying[link].seconds })
      }
  }

  private func links(_ demand: Demand, hasFailed: Bool) -> [ResourceLoad] {
    guard let simulation = recording.simulation, let first = demand.readings.first,
      let last = demand.readings.last
    else { return [] }
    let regions = scenario.topology.count
    let heartbeats = simulation.heartbeatRates.prefix(regions * regions)
    return simulation.links.prefix(regions * regions).enumerated().compactMap { index, link in
      let isBroken =
        link.dropped > 0 && link.loss == .never
        || recording.downtimes.contains { $0.region.index == index % regions }
      guard link.bandwidth > 0, !(hasFailed && isBroken) else { return nil }
      // After a failover, other links carry the heartbeats.
      let idle = heartbeats.isEmpty ? 0 : hasFailed ? heartbeats.max() ?? 0 : heartbeats[index]
      let capacity = Double(link.bandwidth) / 8
      let needed = demand.realRate(idleRate: idle) { Double($0.bytes[index]) } / capacity
      // A sender holds back what a full link cannot take, so the counter does not show the excess.
      let isFull =
        Double(last.bytes[index] - first.bytes[index]) >= 0.99 * capacity
        * (last.at - first.at).seconds
      return ResourceLoad(
        kind: .replication, name: "the link \(ends(of: index))",
        utilisation: max(needed, isFull ? 1 : 0))
    }
  }

  /// The size that `cost.database-size` states. Every region applies all writes, and serves its own reads.
  private func vendorNodes(_ demand: Demand) -> [ResourceLoad] {
    guard scenario.cost?.database == .managed, let size = scenario.cost?.databaseSize,
      let preset = scenario.presetUse?.preset, let stated = preset.vendor.throughput,
      stated.scales != .service
    else { return [] }
    let reads = demand.realRates.map(\.reads).max() ?? 0
    let writes = demand.realRates.reduce(0) { $0 + $1.writes }
    if let peakReads = stated.reads, let peakWrites = stated.writes {
      let nodes = reads / peakReads + writes / peakWrites
      return [
        ResourceLoad(
          kind: .nodes, name: "the nodes of cost.database-size", utilisation: nodes / size)
      ]
    }
    guard scenario.unmodelledCapacity != nil, stated.scales == .instance else { return [] }
    let needed = (reads + writes) / BillLines.operationsPerVCPU
    return [
      ResourceLoad(
        kind: .assumed, name: "the vCPUs of cost.database-size", utilisation: needed / size)
    ]
  }

  private func ends(of link: Int) -> String {
    let names = scenario.topology.regions
    return "from \(names[link / names.count]) to \(names[link % names.count])"
  }

  /// Why it is unknown whether the database carries its load; nil if that is known.
  var doubt: String? {
    // A run at the real load shows a queue by itself.
    if isUnmeasured, scenario.isLoadSampled, scenario.workload.load.rate != nil {
      return "too few requests were served to check the database's capacity. Raise duration"
    }
    return (normal + underFailure).saturated(among: [.assumed]).map {
      let needed = ($0.utilisation * (scenario.cost?.databaseSize ?? 1) * 1.1).rounded(.up)
      return
        "a vCPU is assumed to serve \(Int(BillLines.operationsPerVCPU)) requests a second. Set "
        + "cost.database-size: \(fixed(needed, 0)), or machine.cpu to the time that one request takes"
    }
  }
}

extension [ResourceLoad] {
  /// Returns the busiest resource of some kinds, if the load exceeds its capacity.
  func saturated(among kinds: [ResourceLoad.Kind] = [.cores, .replication, .nodes]) -> ResourceLoad?
  {
    filter { kinds.contains($0.kind) && $0.utilisation >= $0.limit }.max {
      $0.utilisation < $1.utilisation
    }
  }
}
