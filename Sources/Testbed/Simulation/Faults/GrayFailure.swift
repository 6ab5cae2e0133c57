// A region that still passes its health checks, but is slow and loses packets (Huang et al., "Gray Failure: The Achilles' Heel of
// Cloud-Scale Systems", HotOS 2017).

/// A slow and lossy region.
package struct GrayFailure: Fault {
  package static let name = "gray"
  package static let summary =
    "A region's disks are slow, and its links to other nodes delay and drop packets"
  package static let example = "{at: 10s, for: 20s, gray: us, latency: 200ms, loss: 10%}"

  package static let defaultLatency = Duration.milliseconds(200)
  package static let defaultLoss = Ratio.percent(10)
  package static let defaultSync = Duration.milliseconds(20)

  let choice: RegionChoice
  let latency: Duration
  let loss: Ratio
  let sync: Duration

  package init(_ options: inout Options) {
    let range = Duration.nanoseconds(1)...Duration.seconds(3_600)
    choice = options.regions(Self.name, or: [.any], many: true, Self.summary)
    latency = options.duration(
      "latency", default: Self.defaultLatency, in: range, "extra one-way latency of each packet")
    loss = options.share("loss", default: Self.defaultLoss, "the share of packets that are dropped")
    sync = options.duration(
      "sync", default: Self.defaultSync, in: range, "extra time per disk sync")
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    let affected = choice.regions(in: topology, &random)
    let links = topology.ids.flatMap { from in
      topology.ids.filter { $0 != from && (affected.contains(from) || affected.contains($0)) }
        .map { topology.link(from: from, to: $0) }
    }
    let disk = DiskFault("takes \(sync) longer for a sync", delay: { _ in sync })
    // The first rule that does not pass a packet decides, so the loss comes first.
    return window.install(Lose(loss), on: .links(links), &tags)
      + window.install(Delay(.always, by: latency...latency), on: .links(links), &tags)
      + window.spoilDisks(disk, of: affected.map { Aim($0) })
  }
}
