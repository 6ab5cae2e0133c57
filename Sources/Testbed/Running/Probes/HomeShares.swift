// How `homes` divides the calls of each client location among the regions. The shares come from
// draws of the workload, because a client that is blocked sends too few calls to count them.

import Histories
import Recordings
import ScenarioFile
import Simulation
import Workloads

/// The weight of the drawn calls for each location, kind of request and home.
struct HomeShares {
  private struct Kind: Hashable {
    let location: Int
    let isRead: Bool
    let home: Region.ID?
  }

  private static let draws: Int = 12_000
  /// In more regions, one home is probed for all that are alike. Each region probes each home, so the work grows with the square.
  private static let mostRegionsProbedInFull: Int = 8

  /// The homes in use. Nil stands for the calls that are not routed.
  private(set) var homes: [Region.ID?] = []
  private var counts: [Kind: Int] = [:]
  private let locations: [Int]

  init(_ scenario: Scenario, _ measured: Recording) {
    let clients: [Int] = Array(measured.clients.locations.prefix(scenario.clientNames.count))
    locations = clients.distinct
    let calls: [Call] = measured.callRecord?.calls ?? []
    // A call that finds nothing to change is a read, so one transaction can have calls of both kinds.
    let readPercents: [Int: Int] = Dictionary(grouping: calls.indices) { calls[$0].transaction }
      .mapValues { rows in
        let reads: Int = rows.count(where: measured.isServedLikeRead)
        return reads == 0 ? 0 : max(1, 100 * reads / rows.count)
      }
    let first: [Int] = locations.compactMap(clients.firstIndex)
    let callers: [Int] =
      scenario.script?.map(\.client)
      ?? first.flatMap { repeatElement($0, count: max(200, Self.draws / first.count)) }
    var workload: any Workload = scenario.workload.workload
    var random: Random = Random(seed: 0, stream: "homes")
    let regions: [Region.ID] = scenario.clientRegions
    let alike: [Region.ID] = Self.undisturbedHomes(scenario, measured)
    var keyHomes: HomePlan? = scenario.keyHomes
    for client in callers where client < regions.count {
      var intent: Intent =
        keyHomes?.next(
          of: &workload, for: client, in: regions[client], { _ in true }, &random)
        ?? workload.next(for: client, { _ in true }, &random)
      if let keyHomes { intent.home = keyHomes.home(of: intent) }
      if let home = intent.home, alike.contains(home) { intent.home = alike[0] }
      let first: Operation = intent.procedure.begin()
      let reads: Int =
        Call(first).flatMap { readPercents[$0.transaction] } ?? (first.isReadOnly ? 100 : 0)
      for (isRead, weight) in [(true, reads), (false, 100 - reads)] where weight > 0 {
        counts[Kind(location: clients[client], isRead: isRead, home: intent.home), default: 0] +=
          weight
      }
    }
    let used: Set<Region.ID?> = Set(counts.keys.map(\.home))
    homes = ([nil] + scenario.topology.ids.map(Optional.some)).filter(used.contains)
  }

  /// Returns the homes that serve the same clients at the same times: they need no other region, and no fault or failure has shown in them.
  private static func undisturbedHomes(_ scenario: Scenario, _ measured: Recording) -> [Region.ID] {
    let strategy = scenario.strategy.capabilities.sql
    let targets: [Set<Region.ID>] = measured.faultTimes.compactMap(\.regions)
    guard scenario.topology.count > mostRegionsProbedInFull, scenario.traffic == nil,
      strategy?.rowMerging?.commitsLocally == true,
      strategy?.sqlOptions.coordinated.isEmpty == true,
      targets.count == measured.faultTimes.count, !measured.faultTimes.contains(where: \.isRandom)
    else { return [] }
    let (hit, clients): (Set<Region.ID>, ClientRecord) = (Set(targets.joined()), measured.clients)
    let failing: [Int] = (0..<clients.history.count).filter { row in
      let client: Int = Int(clients.askers[row])
      return clients.history.completions[row] != .ok && !clients.refusedByCondition[row]
        && client < clients.locations.count && !hit.contains(Region.ID(clients.locations[client]))
    }.map { Int(clients.history.regions[$0]) }
    return scenario.topology.ids.filter { !hit.contains($0) && !failing.contains($0.index) }
  }

  /// Whether a location has calls for a home.
  func sends(from location: Int, to home: Region.ID?) -> Bool {
    [true, false].contains { counts[Kind(location: location, isRead: $0, home: home)] != nil }
  }

  /// Divides each group of requests by location and home.
  ///
  /// - Parameter shards: The number of series of one home. Those of each home follow each other.
  func dividing(_ groups: [ProbeRecord.Group], shards: Int) -> [ProbeRecord.Group] {
    var divided: [ProbeRecord.Group] = []
    for location in locations {
      for (index, home) in homes.enumerated() {
        for group in groups {
          guard let count = counts[Kind(location: location, isRead: group.isRead, home: home)]
          else { continue }
          var part: ProbeRecord.Group = group
          part.shards = group.shards.map { index * shards + $0 }
          part.count = count * group.count
          part.location = location
          divided.append(part)
        }
      }
    }
    return divided
  }
}
