// An operator takes a region out of the records by hand, whatever health checks say: a routing control
// that is switched off, or a weight set to nothing. Clients follow as their caches let them.

/// An operator's order that clients be sent elsewhere.
package struct RouteAway: Fault {
  package static let name = "route-away"
  package static let summary = "An operator removes a region from DNS, regardless of health checks"
  package static let example = "{at: 15s, route-away: us}"
  package static let needsTraffic = true
  package static let concernsChecks = true

  let choice: RegionChoice

  package init(_ options: inout Options) {
    choice = options.regionWithZones(Self.name, or: [.any], Self.summary)
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    choice.regions(in: topology, &random).flatMap { window.disturb(.traffic(.away(from: $0))) }
  }
}
