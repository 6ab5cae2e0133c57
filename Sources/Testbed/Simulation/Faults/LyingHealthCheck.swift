// Health checks that report what is not so: a probe page that answers while the service behind it is
// dead, or a check that fails although all is well. The first delays a failover for as long as it
// lasts, the second causes one.

/// Health checks of a region that lie.
package struct LyingHealthCheck: Fault {
  package static let name = "health-check-lies"
  package static let summary =
    "Health checks of a region report the status in `says`, regardless of its real health"
  package static let example = "{at: 10s, for: 60s, health-check-lies: us, says: healthy}"
  package static let needsTraffic = true
  package static let concernsChecks = true

  /// What they report.
  package enum Report: String, Sendable, CaseIterable { case healthy, unhealthy }

  let choice: RegionChoice
  let report: Report

  package init(_ options: inout Options) {
    choice = options.regionWithZones(Self.name, or: [.any, .all], Self.summary)
    report = options.choice("says", default: .healthy, "the status that the health checks report")
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    let regions =
      choice == .word(.all) ? topology.ids : choice.regions(in: topology, &random)
    return regions.flatMap {
      window.disturb(.traffic(.lyingChecks($0, healthy: report == .healthy)))
    }
  }
}
