// A disk that answers, only late: a volume that has used up its burst credits, a neighbour's backup, a RAID that
// rebuilds. Nothing fails, and everything that must be on disk before it is said waits ("Fail-Slow at Scale",
// Gunawi et al., FAST 2018).

/// Disks that take longer.
package struct SlowDisk: Fault {
  package static let name = "slow-disk"
  package static let summary = "Slows down every disk sync in a region"
  package static let example = "{at: 10s, for: 20s, slow-disk: primary, by: 100ms}"
  package static let concernsChecks = true

  let choice: RegionChoice
  let time: Duration

  package init(_ options: inout Options) {
    choice = options.diskRegions(Self.name, Self.summary)
    time = options.duration(
      "by", default: .milliseconds(100), in: .nanoseconds(1)...(.seconds(3600)),
      "extra time per sync")
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    let fault = DiskFault("takes \(time) longer for a sync", delay: { _ in time })
    return window.spoilDisks(fault, of: choice.aims(in: topology, &random, &tags))
  }
}

extension Options {
  /// The regions with whose disks something is wrong.
  mutating func diskRegions(_ name: String, _ about: String) -> RegionChoice {
    regions(name, or: [.any, .all, .primary, .minority], many: true, about)
  }
}

extension Range<Instant> {
  /// Something that is wrong with disks this long.
  func spoilDisks(_ fault: DiskFault, of aims: [Aim]) -> [TimedAction] {
    act(on: aims, { .spoilDisk($0, fault) }, { .mendDisk($0, fault) })
  }
}
