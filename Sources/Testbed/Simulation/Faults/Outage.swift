// A whole region is gone: its server has lost power, and nobody reaches what stands there, clients and
// health checkers least of all. The failure that a second region is paid for. It takes what had not left: the
// log that a strategy ships later (`lag`), and what waited for a link's bandwidth. What is on the wire arrives.
// Without `for`, the failure is permanent: the region and its data never come back.

/// A region's power and its links to clients fail together.
package struct Outage: Fault {
  package static let name = "outage"
  package static let summary =
    "A whole region loses power and is unreachable for clients; permanent without `for`"
  package static let example = "{at: 10s, for: 20s, outage: us}"
  package static let concernsChecks = true

  let choice: RegionChoice

  package init(_ options: inout Options) {
    choice = options.regions(Self.name, or: [.any, .primary], many: true, Self.summary)
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    // The primary is no longer known once it is down: its links go by the number it is remembered
    // under.
    choice.aims(in: topology, &random, &tags).flatMap { aim in
      window.act(on: [aim], { .crash($0) }, { .restart($0) })
        + window.install(Cut(), on: .clients(of: aim.undo), &tags)
    }
  }
}
