// Computes the metrics of one run, grouped by topic. All times are simulated. Programs read a metric by its `Measure`, through
// the subscripts in MeasureSource.swift.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Support
import Traffic

/// The share of a run's time in which its clients had service.
package struct ServiceMetrics: Sendable {
  /// The share of time with service, averaged over clients, from 0 to 1.
  package let availability: Double
  /// Availability in the last quarter of the load, which shows whether the system has recovered.
  package let finalAvailability: Double
  /// False if the run had faults and no recovery probes. `availability` then only reflects the requests that were sent.
  let hasAvailability: Bool
  let time: ServiceTime
  /// Nil if no client lost service, apart from `RecoveryMetrics.tiedClients`.
  fileprivate(set) var lost: LostService?

  fileprivate init(_ time: ServiceTime, of recording: Recording) {
    self.time = time
    let end: Instant = recording.load.upperBound
    let lastQuarter: Instant = end - (end - recording.load.lowerBound) / 4
    availability = time.availability()
    finalAvailability = time.availability(within: lastQuarter.nanoseconds..<end.nanoseconds)
    hasAvailability =
      recording.faultTimes.isEmpty || recording.probes != nil || recording.simulation == nil
  }
}

/// The metrics of a run.
public struct Measures: Sendable {
  package private(set) var requests: RequestMetrics
  package private(set) var latency: LatencyMetrics
  package private(set) var service: ServiceMetrics
  package private(set) var recovery: RecoveryMetrics
  package let data: DataMetrics
  package let database: DatabaseMetrics
  package let network: NetworkMetrics
  /// The metrics before, during and after the faults. Empty phases are omitted.
  package let phases: [PhaseFigures]
  /// The metrics of each client location. Without `places:`, the locations are the regions.
  package let places: [PlaceFigures]
  /// How the clients followed changes of routing; nil if they never move.
  @Indirect package private(set) var traffic: TrafficFigures?
  /// The results of the scenario's runbook, if it has one.
  @Indirect package private(set) var runbook: RunbookRecord?
  /// The load and the queues of the app tiers; nil without app tiers.
  @Indirect package private(set) var capacity: CapacityFigures?
  /// Nil unless the scenario has `cost`.
  @Indirect package private(set) var bill: Bill?
  /// The values of the catalog's custom metrics.
  package internal(set) var added: [(measure: Measure, amount: Int64?)] = []

  /// The number of acknowledged writes that were lost.
  package var lostAcknowledgedWrites: Int { data.losses.count }
  /// Conflicts that the strategy counted; nil if it counts none.
  package var conflicts: Int? { database.tallies.first { $0.name == "conflicts" }?.count }

  /// Whether the unserved share of the requests exceeds 1 %. The metrics then describe a smaller load.
  package static func isOverloaded(_ unservedShare: Double) -> Bool { unservedShare > 0.01 }

  /// Says why metrics cover only a part of the load.
  package static func overloadText(_ unservedShare: Double, isStrained: Bool) -> String {
    isStrained
      ? "overloaded: \(percentText(unservedShare)) of the requests found no free client or got no response"
      : "\(percentText(unservedShare)) of the requests got no response without a fault, while the servers were idle"
  }
}

extension Measures {
  /// A resource that works for this share of the time could serve no larger pool of clients.
  private static let saturation: Double = 0.9

  /// - Parameter registers: Returns the checks of the history, which include its staleness.
  init(
    _ recording: Recording, of scenario: Scenario, _ workload: any WorkloadAnalysis,
    registers: () -> RegisterChecks
  ) throws {
    // It needs the most memory, so it comes first.
    data = try DataMetrics(recording, of: scenario, workload, registers: registers)
    database = DatabaseMetrics(recording, of: scenario)
    network = NetworkMetrics(recording, regions: scenario.topology.count)

    let byRequest: Recording = recording.byRequest
    let clients = byRequest.clients
    let start: Instant = byRequest.load.lowerBound
    let end: Instant = byRequest.load.upperBound
    let windows = byRequest.faultTimes.map(\.window)
    let rows: Range<Int> = clients.history.rows(calledIn: recording.loadSpan)
    let loadEnd: LoadEnd = LoadEnd(byRequest, of: scenario)
    let answers: [Int] = rows.filter(loadEnd.isAnswered)
    let served: ServedLoad = ServedLoad(
      clients, rows, loadEnd, faults: windows, timeout: scenario.workload.load.timeout, until: end)
    requests = RequestMetrics(rows, answers: answers, of: byRequest, scenario, served)
    latency = LatencyMetrics(of: answers, in: byRequest, scenario, loadEnd)

    let residents: Residents = Residents(clients, named: scenario.locationNames, rows: rows)
    let recoveries = RecoveryTimes(byRequest, of: scenario, longestWait: loadEnd.longestWait)
    let time: ServiceTime = ServiceTime(byRequest, of: scenario, recoveries, loadEnd)
    service = ServiceMetrics(time, of: byRequest)
    phases = PhaseFigures.windows(windows, from: start, to: end).map {
      PhaseFigures($0.phase, $0.window, clients, time, loadEnd, from: start)
    }
    places = residents.figures(clients, time, recoveries, loadEnd)
    recovery = RecoveryMetrics(recoveries, of: byRequest, places: places)

    recovery.outages = (byRequest.probes?.downtimes ?? byRequest.downtimes).filter(\.hadEffect).map
    {
      RegionLoss($0, byRequest, recoveries, of: scenario, locations: residents.names)
    }
    latency.duePercentiles = DuePercentile.all(
      in: byRequest, of: scenario, loadEnd, recoveries, time)
    service.lost = LostService(
      time, byRequest, recoveries, loadEnd, names: residents.names,
      excluded: recovery.tiedClients > 0 ? recoveries.tiedClients : [])
    // A larger pool of clients may serve the requests that this one leaves waiting.
    let mayOnlyLackClients: Bool = served.lacksClients && recovery.strandedClients == 0
    if mayOnlyLackClients, service.lost?.ending == .never,
      !byRequest.isBusy(in: scenario, share: Self.saturation)
    {
      service.lost?.ending = .unknown
    }

    measureFailover(in: byRequest, of: scenario, recoveries)
    if let simulation = recording.simulation, let plan = scenario.capacity {
      capacity = CapacityFigures(
        plan, simulation.tiers, scenario.topology, scenario.traffic,
        from: recording.load.lowerBound, to: recording.load.upperBound,
        firstFault: recording.faultTimes.map(\.at).min())
    }
    bill = Bill(recording, of: scenario)
  }

  /// Measures how the routing and the runbook reacted to the faults.
  private mutating func measureFailover(
    in recording: Recording, of scenario: Scenario, _ recoveries: RecoveryTimes
  ) {
    let start: Instant = recording.load.lowerBound
    let end: Instant = recording.load.upperBound
    if scenario.traffic?.clientsMove == true, let router = recording.router {
      traffic = TrafficFigures(
        router, ClientPaths(router, until: end), names: scenario.topology.regions, from: start,
        to: end, faults: recording.faultTimes)
    }
    if let plan = scenario.runbook, let log = recording.runbook {
      runbook = RunbookRecord(
        plan, log, recoveries, traffic, faults: recording.faultTimes, from: start)
    }
  }

  /// Returns the metrics with the latencies and the writes of one client location, which has a limit.
  func seen(from place: String) -> Measures {
    var copy: Measures = self
    copy.latency.viewpoint = place
    copy.requests.acknowledgedWrites =
      latency.percentileSamples[Measure.writeP99.at(place)]?.count ?? 0
    return copy
  }
}

extension History {
  /// Returns the stated share of reads, unless some operations contradict it. Some workloads name their reads otherwise.
  func readShare(of rows: some Collection<Int>, stated: Double?) -> Double {
    let observed = Double(rows.count(where: isReadOnly)) / Double(rows.count)
    guard let stated else { return observed }
    let deviation = (stated * (1 - stated) / Double(rows.count)).squareRoot()
    return abs(observed - stated) <= 4 * deviation ? stated : observed
  }

  /// The operations that were called in a period. Rows are in the order of their calls.
  func rows(calledIn period: Range<Int64>) -> Range<Int> {
    calls.partition { $0 >= period.lowerBound }..<calls.partition { $0 >= period.upperBound }
  }
}

extension Recording {
  /// Returns a value for each client location, from the operations of the load that share its mix.
  ///
  /// - Parameter value: Also receives the share of reads that this mix states.
  func byMix(of scenario: Scenario, _ value: (_ rows: [Int], _ stated: Double?) -> Double)
    -> [Double]
  {
    let rows: Range<Int> = clients.history.rows(calledIn: loadSpan)
    let locations: Range<Int> = scenario.locationNames.indices
    guard !rows.isEmpty else { return locations.map { _ in 0 } }
    let overall: Double = value(Array(rows), RunSize(scenario).readShare)
    guard scenario.hasLocationMixes else { return locations.map { _ in overall } }
    let own: [Int?: [Int]] = Dictionary(grouping: rows, by: clients.location)
    return locations.map { location in
      own[location].map { value($0, scenario.statedReadShare(at: location)) } ?? overall
    }
  }

  /// Returns the share of reads at each client location. See `History.readShare(of:stated:)`.
  func readShares(of scenario: Scenario) -> [Double] {
    byMix(of: scenario, clients.history.readShare)
  }

  /// The time of the load, in nanoseconds.
  var loadSpan: Range<Int64> { load.lowerBound.nanoseconds..<load.upperBound.nanoseconds }
}
