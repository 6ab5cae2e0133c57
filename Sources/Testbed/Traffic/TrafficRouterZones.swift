// The router's load balancers: their health checks, and their choice of a zone for each client.

import Simulation

extension TrafficRouter {
  /// The bit that marks the number of a load balancer's check. It is above every checker's number.
  static let zoneCheckBit: Int64 = 1 << 19

  /// Whether a health check writes to the database.
  ///
  /// It is `mutating` because the compiler would otherwise copy the router for each check.
  package mutating func testsDatabase(check number: Int64) -> Bool {
    (number & Self.zoneCheckBit == 0 ? routing.health : routing.zoneHealth).depth == .database
  }

  /// Returns the node to which an endpoint passes a client's request. A client stays with its zone
  /// until the set of zones in service changes.
  ///
  /// It is `mutating` because the compiler would otherwise copy the router for each request.
  mutating func zone(behind endpoint: Region.ID, for client: Int) -> Region.ID {
    guard routing.isBalanced(endpoint) else { return routing.endpoint(of: endpoint) }
    let zones: [Region.ID] = routing.targets(
      behind: endpoint, for: resolverClients[client].place, healthy: zonesInService)
    return zones[resolverClients[client].number % zones.count]
  }

  mutating func startZoneChecks(at now: Instant) {
    let latest: Duration = routing.zoneHealth.interval - Duration(nanoseconds: 1)
    for zone in routing.order.filter(routing.isBalanced).map(\.index).sorted() {
      wake(.checkZone(zone), at: now + zonePhases.within(.zero...latest))
    }
  }

  /// Sends a load balancer's check, over the link of the client location nearest to the zone.
  mutating func checkZone(_ zone: Int, at now: Instant) {
    let number: Int64 = zoneChecks.begin(region: zone, checker: 0).number | Self.zoneCheckBit
    let ways: [[Duration]] = routing.geography.ways
    let place: Int = ways.indices.min { ways[$0][zone] < ways[$1][zone] } ?? 0
    effects.append(.check(number, from: place, of: Region.ID(zone)))
    wake(.timeout(check: number), at: now + routing.zoneHealth.timeout)
    wake(.checkZone(zone), at: now + routing.zoneHealth.interval)
  }

  /// Updates the zones that a load balancer uses, and returns whether they changed.
  ///
  /// An operator can shift traffic away from some zones. Routing away from all of them changes the
  /// region's DNS record instead, and clients with a cached record are still served.
  mutating func reviewZones(of endpoint: Region.ID, at now: Instant) -> Bool {
    guard routing.isBalanced(endpoint) else { return false }
    let zones: [Region.ID] = routing.zones(of: endpoint)
    let isShifting: Bool = !zones.allSatisfy(isRoutedAway)
    let before: [Bool] = zonesInService
    for zone in zones {
      let passes: Bool = zoneChecks.verdicts[zone.index]
      let serves: Bool = passes && !(isShifting && isRoutedAway(zone))
      guard serves != zonesInService[zone.index] else { continue }
      zonesInService[zone.index] = serves
      // A command for a whole region reaches its zones one by one, at the same instant.
      let undone: TrafficEvent = TrafficEvent(
        at: now, what: .zone(zone, healthy: !serves, byHand: serves))
      if let index = log.lastIndex(of: undone) {
        log.remove(at: index)
      } else {
        log.append(
          TrafficEvent(at: now, what: .zone(zone, healthy: serves, byHand: passes && !serves)))
      }
    }
    return zonesInService != before
  }
}
