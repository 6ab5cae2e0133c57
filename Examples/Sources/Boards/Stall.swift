// A fault of one's own: what a region sends is held up and arrives all at once, as after a frozen hypervisor or a full
// send buffer. Others take the region for dead, and then hear everything that it had to say.

import Splitbrain

/// `{at: 10s, for: 2s, stall: any}`.
public struct Stall: Fault {
  public static let name = "stall"
  public static let summary = "Delays a region's outgoing messages until the fault ends"
  public static let example = "{at: 10s, for: 2s, stall: any}"

  private let choice: RegionChoice

  public init(_ options: inout Options) {
    choice = options.regions(Self.name, or: [.any], Self.summary)
    options.needs(2, Self.name)
  }

  public func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    let region = choice.region(in: topology, &random)
    let links = topology.ids.filter { $0 != region }.map { topology.link(from: region, to: $0) }
    return window.install(HoldUntil(end: window.upperBound), on: .links(links), &tags)
  }
}

/// Packets arrive when it ends, however early they were sent.
struct HoldUntil: PacketRule {
  let end: Instant
  var isCut: Bool { false }
  func judge(_ packet: Packet, _ random: inout Random) -> Fate { .delay(end - packet.sentAt) }
}
