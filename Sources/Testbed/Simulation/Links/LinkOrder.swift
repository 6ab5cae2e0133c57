// An operator's command on a logical replication link, and its delivery to both ends of the link.

/// Replication from one region to another.
package struct ReplicationLink: Sendable, Hashable {
  package let from: Region.ID
  package let to: Region.ID

  package init(from: Region.ID, to: Region.ID) { (self.from, self.to) = (from, to) }

  /// Returns the link as text, such as "a to b".
  package func text(in topology: Topology) -> String {
    "\(topology.name(of: from)) to \(topology.name(of: to))"
  }
}

/// An operator's command on one link.
public struct LinkOrder: Sendable, Hashable {
  package enum Action: String, Sendable, CaseIterable {
    case skipTransaction = "skip-transaction"
    case resync, subscribe
    case refreshSubscription = "refresh-subscription"
    case invalidateSlot = "invalidate-slot"
  }

  package let action: Action
  package let link: ReplicationLink
  /// The table of a resync.
  package private(set) var table: String?
  package private(set) var copiesData: Bool = false

  /// Reads `table` and `copy-data`. Reports an error for an option that does not apply to the
  /// action.
  package init(_ action: Action?, _ link: ReplicationLink?, _ options: inout Options) {
    (self.action, self.link) = (
      action ?? .resync, link ?? ReplicationLink(from: Region.ID(0), to: Region.ID(0))
    )
    let canCopy: Bool = action == .subscribe || action == .refreshSubscription
    if action == nil || action == .resync {
      table = options.text("table", default: nil, "for resync, the table that is copied again")
    }
    if action == nil || canCopy {
      copiesData = options.flag(
        "copy-data", default: true,
        "for subscribe and refresh-subscription, whether existing rows are copied")
    }
    if action == .resync, table == nil {
      options.reject("table", "table: is missing; add the table to copy")
    }
    guard action == nil else { return }
    options.needs("table", false, "resync")
    options.needs("copy-data", false, "subscribe or refresh-subscription")
  }

  package func text(in topology: Topology) -> String {
    "\(action.rawValue) \(table.map { $0 + " " } ?? "")from \(link.text(in: topology))"
      + (copiesData ? " with a copy" : "")
  }
}

extension Options {
  /// Reads `{from: a, to: b}`. Returns nil if the option is not set.
  package mutating func link(_ name: String, _ about: String) -> ReplicationLink? {
    guard let setting = setting(name, "link", about) else { return nil }
    var ends: Options = Options(setting, topology: topology, problems: problems)
    let link: ReplicationLink = ReplicationLink(
      from: ends.region("from", default: Region.ID(0), "the region that makes the changes"),
      to: ends.region("to", default: Region.ID(0), "the region that applies them"))
    if let end = ["from", "to"].first(where: { !ends.has($0) }) {
      ends.reject(end, "\(name): \(end) is missing; a link is {from: REGION, to: REGION}")
    } else if link.from == link.to, problems.all.isEmpty {
      ends.reject("to", "\(name): from and to are the same region")
    }
    ends.finish()
    return link
  }
}

extension World {
  /// Sends an order to both ends of its link. A region that is down misses the order.
  mutating func send(_ order: LinkOrder, for fault: Int) {
    faults.linkOrderCount += 1
    let command: Command = .link(order, number: faults.linkOrderCount)
    send(command, to: [order.link.from.index, order.link.to.index], for: fault)
  }
}
