// What monitoring sees of a strategy whose regions replicate over separate links.

/// A strategy whose replicas are `LinkedReplica`s, and obey `LinkOrder`s.
package protocol LinkedStrategy: Strategy {}

package protocol LinkedReplica {
  var linkStatus: LinkStatus { get }
}

/// One region's ends of its links. The arrays have an entry for each region.
package struct LinkStatus: Sendable {
  /// What an origin has for one subscriber.
  package enum Slot: Int64, Sendable { case none, active, invalidated }
  package enum Subscription: Sendable { case none, running, copying, stopped }

  /// False before it has joined, and after its removal.
  package var isMember: Bool = true
  /// Whether it has lost its disk, and has had no copy since.
  package var lacksData: Bool = false
  /// The position of its last transaction, and of the last one that each subscriber has confirmed.
  package var position: Int64 = 0
  package var confirmed: [Int64] = []
  package var slots: [Slot] = []
  package var subscriptions: [Subscription] = []

  package init() {}
}

/// Something that happened to a link.
package struct LinkEvent: Sendable {
  package enum Kind: Sendable { case stopped, resumed, copied, other }

  package let at: Instant
  package let kind: Kind
  package let link: ReplicationLink
  /// Why it stopped, or what happened.
  package let detail: String

  package init(at: Instant, kind: Kind, link: ReplicationLink, detail: String) {
    (self.at, self.kind, self.link, self.detail) = (at, kind, link, detail)
  }
}

/// The events of links, and the most bytes of log that one link has held back.
@usableFromInline package struct LinkLog: Sendable {
  package var events: [LinkEvent] = []
  /// Nil for real servers.
  package var mostRetainedBytes: Int64? = 0

  @usableFromInline package init() {}

  @usableFromInline init(merging logs: [LinkLog]) {
    events = logs.flatMap(\.events).enumerated().sorted {
      ($0.element.at, $0.offset) < ($1.element.at, $1.offset)
    }.map(\.element)
    mostRetainedBytes = logs.compactMap(\.mostRetainedBytes).max() ?? 0
  }
}

extension Node {
  package mutating func report(
    _ kind: LinkEvent.Kind, _ link: ReplicationLink, _ detail: String = ""
  ) {
    linkLog.events.append(LinkEvent(at: trueNow, kind: kind, link: link, detail: detail))
  }
}

extension World {
  /// Nil if the region is down, or if the strategy has no links.
  package func linkStatus(of region: Region.ID) -> LinkStatus? {
    cluster.hasLinks ? (cluster.replica(region.index) as? any LinkedReplica)?.linkStatus : nil
  }

  package func isStopped(_ link: ReplicationLink) -> Bool {
    linkStatus(of: link.from)?.slots[link.to.index] == .invalidated
      || linkStatus(of: link.to)?.subscriptions[link.from.index] == .stopped
  }

  package func hasNoLinks(with region: Region.ID) -> Bool {
    topology.ids.filter { $0 != region }.compactMap { linkStatus(of: $0) }.allSatisfy {
      $0.slots[region.index] == .none && $0.subscriptions[region.index] == .none
    }
  }

  /// Nil if the strategy has no links.
  package var linkLog: LinkLog? { cluster.hasLinks ? cluster.linkLog() : nil }
}
