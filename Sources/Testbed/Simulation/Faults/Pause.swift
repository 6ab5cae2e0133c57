// A server stands still and then goes on as if nothing had happened: a garbage collector's pause, a
// virtual machine that is moved. What it believed before (that it holds a lease) it still believes.

/// Servers stand still.
package struct Pause: Fault {
  package static let name = "pause"
  package static let summary = "Pauses a region's server, then resumes it with its state intact"
  package static let example = "{at: 10s, for: 5s, pause: primary}"
  package static let concernsChecks = true

  let choice: RegionChoice

  package init(_ options: inout Options) {
    choice = options.regions(
      Self.name, or: [.any, .all, .primary, .minority], many: true, Self.summary)
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    window.act(
      on: choice.aims(in: topology, &random, &tags), { .pause($0) }, { .resume($0) })
  }
}
