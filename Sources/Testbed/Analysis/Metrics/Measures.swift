// What a run cost and what it gave: figures measured in that run, all in simulated time. `Measure` says what each means.

import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation
import Traffic

/// The recovery times (RTO) and the data loss (RPO) of a run.
public struct Recovery: Sendable, Equatable {
  /// The recovery times of the affected clients; nil without faults, or if the run ended too soon after a fault.
  public let times: ClientTimes?
  /// The client location with the highest p95 of recovery time; nil if no client was affected.
  public let slowestPlace: String?
  /// The number of acknowledged writes that were lost.
  public let rpoOperations: Int
  /// The RPO in seconds; 0 if no write was lost.
  public let rpoSeconds: Double
}

/// The metrics of a run.
public struct Measures: Sendable {
  /// The number of operations that succeeded.
  public let ok: Int
  /// The number of operations that certainly had no effect.
  public let fail: Int
  /// The number of operations with an unknown outcome, such as a timeout.
  public let info: Int
  /// How many operations that change something happened.
  package let acknowledgedWrites: Int
  /// Throughput during the load, in successful operations per second of simulated time.
  public let operationsPerSecond: Double
  /// The latencies of each kind of operation, in the order of `Function`.
  public let latencies: [(name: String, latency: LatencyFigures)]
  /// The latencies of all successful operations.
  public let overall: LatencyFigures?
  /// The latencies of the successful operations that write.
  public let writes: LatencyFigures?
  /// Over all operations that only read, including transactions without a write.
  package let reads: LatencyFigures?
  /// Open-loop operations that found no free client before the load stopped, though they were due long enough before it.
  public let neverBegun: Int
  /// The share of the requests that no client was free to ask within a time-out, or that nobody answered, though no fault had
  /// to do with it: all other figures are of a smaller load then.
  package let unasked: Double
  /// The share of time with service, averaged over clients, from 0 to 1.
  public let availability: Double
  /// Availability in the last quarter of the load, which shows whether the system has recovered.
  public let finalAvailability: Double
  /// The share of scheduled operations that were answered in time. A failed condition counts as an answer.
  public let servedRequests: Double
  /// The metrics before, during and after the faults. Empty phases are omitted.
  public let phases: [PhaseFigures]
  /// The metrics of each client location. Without `places:`, the locations are the regions.
  public let places: [PlaceFigures]
  /// What became of clients when records changed; nil if they are not directed by any.
  package let traffic: TrafficFigures?
  /// What became of the scenario's runbook, if it has one.
  package let runbook: RunbookRecord?
  /// How load met capacity; nil without app tiers.
  package let capacity: CapacityFigures?
  /// What clients sent again; nil if they do not.
  package let retries: RetryFigures?
  /// The staleness of the reads.
  public let staleness: Staleness
  /// Why the staleness of a SQL run could not be measured.
  package let unknownStaleness: String?
  /// The strategy's event counters. A count is nil if the strategy does not report that event.
  public let tallies: [(name: String, count: Int?)]
  /// The acknowledged writes that were lost, in history order.
  public let losses: [Loss]
  /// How many acknowledged writes lost conflict resolution to a write that had not seen them; nil if that is unknown.
  public let discardedWrites: Int?
  /// Whether a failure, as opposed to conflict resolution, destroyed an acknowledged write.
  let isLostByFailure: Bool
  /// Why lost writes, discarded writes and RPO are unknown; nil if they are known. `losses` is a lower bound otherwise.
  package let unknownLosses: String?
  /// The RPO that continuous writes would have had.
  let exposure: Exposure
  /// Why recovery times are unknown; nil if they are known.
  package let unknownRecovery: String?
  /// How long clients that never recovered had been waiting at the end of the run; nil if all recovered.
  package let openOutage: Duration?
  /// Updates that started from the same value as another; nil if the workload has none.
  public let lostUpdates: Int?
  /// Nil unless simulated SQL transactions ran statement by statement.
  package let contention: Contention?
  /// Nil unless SQL transactions ran statement by statement.
  package let transactionRetries: Int?
  /// Nil unless a simulated strategy has replication links.
  package let linkLog: LinkLog?
  /// The regions that have lost their disk, and have had no copy since.
  package let regionsWithoutData: [Region.ID]
  /// The recovery times (RTO) and the data loss (RPO) of a run.
  public let recovery: Recovery
  /// The number of packets sent, including messages between regions, requests and responses.
  public let messages: Int
  /// The number of dropped packets.
  public let dropped: Int
  /// The number of bytes sent, including the clients' traffic.
  public let bytes: Int
  /// The number of bytes sent between regions, which providers bill as egress.
  public let bytesBetweenRegions: Int
  /// Regions that faults had down.
  package let outages: [RegionLoss]
  /// What it would cost; nil if the scenario does not ask.
  package let bill: Bill?

  /// The number of reads that were rejected because their result was inconsistent.
  public let refusedReads: Int
  /// The figures that a catalog has besides the library's.
  package internal(set) var added: [(measure: Measure, amount: Int64?)] = []
  /// The number of acknowledged writes that were lost.
  public var lostAcknowledgedWrites: Int { losses.count }
  /// Conflicts that the strategy counted; nil if it counts none.
  public var conflicts: Int? { tallies.first { $0.name == "conflicts" }?.count }
  /// Whether any operation was due while clients worked.
  var wasAsked: Bool { ok + fail + info + neverBegun > 0 }
  /// Whether so much of the load was not asked that figures are not of it.
  package static func isOverloaded(_ unasked: Double) -> Bool { unasked > 0.01 }
}

extension Measures {
  /// - Parameter registers: Returns the checks of the history, which include its staleness.
  init(
    _ recording: Recording, of scenario: Scenario, sql: SQLEvidence?,
    registers: () -> RegisterChecks
  ) throws {
    // It needs the most memory, so it comes first.
    let durability = try Durability(recording, of: scenario, sql: sql, registers: registers)
    let (clients, simulation) = (recording.clients, recording.simulation)
    let (start, end) = (recording.load.lowerBound, recording.load.upperBound)
    let (faults, losses) = (recording.faultTimes, recording.downtimes)
    let facts = scenario.workload.workload.facts
    let history = clients.history
    let load = start.nanoseconds..<end.nanoseconds
    let rows = history.rows(calledIn: load)
    func count(_ completion: Completion) -> Int {
      rows.count { history.completions[$0] == completion }
    }
    ok = count(.ok)
    fail = count(.fail)
    info = count(.info)
    // What is answered after the load was not served during it.
    let answered = rows.count {
      history.completions[$0] == .ok && history.returns[$0] <= end.nanoseconds
    }
    operationsPerSecond = Double(answered) / max(1e-9, (end - start).seconds)
    acknowledgedWrites = rows.count {
      history.completions[$0] == .ok && !history.isReadOnly($0)
    }
    refusedReads = rows.count {
      clients.refusedByCondition[$0] && history.isReadOnly($0)
    }
    overall = LatencyFigures(clients, rows)
    let timeout = scenario.workload.load.timeout
    let windows = faults.map(\.window)
    let loadEnd = LoadEnd(clients, rows, faults: windows, until: end)
    let served = ServedLoad(
      clients, rows, loadEnd, faults: windows, timeout: timeout, until: end)
    neverBegun = served.neverBegun
    servedRequests = served.share
    unasked = served.unasked

    var occurs = Function.allCases.map { _ in false }
    for row in rows { occurs[Int(history.functions[row].rawValue)] = true }
    latencies = Function.allCases.filter { occurs[Int($0.rawValue)] }.compactMap { function in
      LatencyFigures(clients, rows.lazy.filter { history.functions[$0] == function })
        .map { (function.name, $0) }
    }
    writes = LatencyFigures(clients, rows.lazy.filter { !history.isReadOnly($0) })
    reads = LatencyFigures(clients, rows.lazy.filter(history.isReadOnly))

    let plan = scenario.traffic
    let residents = Residents(
      clients, named: plan?.places.places.map(\.name) ?? scenario.topology.regions, rows: rows)
    let router = plan?.clientsMove == true ? recording.router : nil
    let paths = router.map { ClientPaths($0, until: end) }
    let setting = ServiceTime.Setting(
      homes: residents.homes, paths, windows, losses, timeout: timeout)
    let service = ServiceTime(clients, rows: rows, within: load, loadEnd, setting)
    availability = service.availability()
    let lastQuarter = (end - (end - start) / 4).nanoseconds
    finalAvailability = service.availability(within: lastQuarter..<end.nanoseconds)
    phases = PhaseFigures.windows(windows, from: start, to: end).map {
      PhaseFigures($0.phase, $0.window, clients, service, from: start)
    }
    let recoveries = RecoveryTimes(recording, timeout: timeout)
    places = residents.figures(clients, service, recoveries)

    if let router, let paths {
      traffic = TrafficFigures(
        router, paths, names: scenario.topology.regions, from: start, to: end, faults: faults)
    } else {
      traffic = nil
    }
    if let runbookPlan = scenario.runbook, let log = recording.runbook {
      runbook = RunbookRecord(
        runbookPlan, log, recoveries, traffic, faults: faults, from: start)
    } else {
      runbook = nil
    }
    capacity = simulation.flatMap { simulation in
      scenario.capacity.map {
        CapacityFigures(
          $0, simulation.tiers, scenario.topology, plan, from: start, to: end,
          firstFault: faults.map(\.at).min())
      }
    }
    retries = recording.retries.map { RetryFigures($0) }

    let reads = sql?.staleness(within: load)
    (staleness, unknownStaleness) = (reads?.value ?? registers().staleness, reads?.unknown)
    tallies = zip(Tally.allCases, simulation?.tallies ?? []).map { ($0.name, $1) }
    self.losses = durability.losses
    discardedWrites = durability.unknownReason == nil ? durability.discarded : nil
    isLostByFailure = durability.isLostByFailure
    unknownLosses = durability.unknownReason
    exposure = Exposure(recording)
    recovery = Recovery(
      times: recoveries.summary(), slowestPlace: Self.slowest(places),
      rpoOperations: durability.losses.count, rpoSeconds: durability.rpo.seconds)
    unknownRecovery = recovery.times == nil ? recoveries.unknownReason : nil
    openOutage = recoveries.longestOpenOutage

    lostUpdates =
      sql?.unobservedLostUpdates != nil
      ? nil : sql?.lostUpdates.count ?? Self.lostUpdates(history, facts, scenario)

    contention = recording.sql?.contention
    (linkLog, regionsWithoutData) = (
      simulation?.linkLog ?? recording.sql?.operations?.linkLog, recording.regionsWithoutData
    )
    transactionRetries = recording.sql?.isolation == nil ? nil : clients.transactionRetries

    let links = simulation?.links ?? []
    messages = links.reduce(0) { $0 + $1.sent }
    dropped = links.reduce(0) { $0 + $1.dropped }
    bytes = links.reduce(0) { $0 + $1.bytes }
    bytesBetweenRegions =
      links.prefix(scenario.topology.count * scenario.topology.count).reduce(0) { $0 + $1.bytes }
    outages = (recording.probes?.downtimes ?? losses).filter(\.hadEffect).map {
      RegionLoss($0, recording, recoveries, of: scenario, locations: residents.names)
    }
    bill = Bill(recording, of: scenario)
  }
}

extension Measures {
  /// The place whose clients waited longest to write again; nil if none had to.
  private static func slowest(_ places: [PlaceFigures]) -> String? {
    var slowest: (name: String, nanoseconds: Int64)?
    for place in places {
      guard let times = place.recovery, times.clients > 0 else { continue }
      let time = times.most?.nanoseconds ?? .max
      if time > slowest?.nanoseconds ?? -1 { slowest = (place.name, time) }
    }
    return slowest?.name
  }

  private static func lostUpdates(_ history: History, _ facts: Facts, _ scenario: Scenario) -> Int?
  {
    let judged = type(of: scenario.workload.workload).guarantees
    guard judged.contains(.noLostUpdates), history.functions.contains(.compareAndSet) else {
      return nil
    }
    let verdict = NoLostUpdates().check(history, facts, Budget())
    guard verdict.judged > 0 else { return nil }
    return verdict.counts.first { $0.name == "lost" }.map { Int($0.value) }
  }
}

extension History {
  /// The operations that were called in a period. Rows are in the order of their calls.
  func rows(calledIn period: Range<Int64>) -> Range<Int> {
    calls.partition { $0 >= period.lowerBound }..<calls.partition { $0 >= period.upperBound }
  }
}
