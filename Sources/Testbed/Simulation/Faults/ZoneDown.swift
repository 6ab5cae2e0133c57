// One of a region's availability zones is gone. The region goes on with the replicas in the others: its database too,
// which is taken to have copies there. Replicas that take the place of the lost ones need room, time to start, and a
// control plane that orders them. Whoever has a third more than he needs does not wait for any of that: static
// stability ("Static stability using Availability Zones", Amazon Builders' Library).

/// A region without one of its zones.
package struct ZoneDown: Fault {
  package static let name = "zone-down"
  package static let summary =
    "A region's app tier loses one availability zone and the replicas in it"
  package static let example = "{at: 10s, for: 60s, zone-down: us}"
  package static let needsCapacity = true

  let choice: RegionChoice

  package init(_ options: inout Options) {
    choice = options.regions(Self.name, or: [.any], Self.summary)
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    window.disturb(.capacity(.lostZone, of: choice.region(in: topology, &random)))
  }
}
