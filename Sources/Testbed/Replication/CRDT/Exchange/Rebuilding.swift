// A region whose disk was replaced by an empty one takes all that a peer has, its log as well:
//
//   region                       peer
//     | rebuild(rows) -------------->|   to one peer after another, until one has answered
//     |<------------- whole(rows, V) |
//     | rebuild() ------------------>|   then to all others
//     |<------------------ whole(V)  |
//
// What that peer lacked, the exchange brings. Clients are refused until every peer has said what it includes, and all updates
// that any of them has of this region are here: whoever includes an update drops another one with its number. So a peer that is
// gone for good holds this up, too.
//
// Every message says how often its sender's disk was replaced. Peers drop what was sent before that, and what waits for an update that
// is lost, whose number is used again. And they forget what the region had: else they would cut their logs as if it still had it.
// A state, a delta and an acknowledgement leave out what their receiver is known to have: they say of which disk that is known.

import Simulation

extension CRDT {
  /// How far a region is with it.
  struct Rebuilding: Sendable, Hashable {
    /// Whether it has what some peer had.
    var hasRows = false
    /// Whose disks were replaced, too, and have nothing yet.
    var bare: Set<Region.ID> = []
    /// Who has not said what it includes since this region has rows.
    var unheard: [Region.ID]
  }
}

extension CRDT.Member {
  mutating func askForRows(_ node: inout Node<CRDT.Message>) {
    guard let rebuilding else { return }
    let asked = rebuilding.hasRows ? rebuilding.unheard : [peers.next(among: node.peers)]
    for peer in asked where !node.isCongested(to: peer, timeout: options.antiEntropy) {
      node.send(message(.rebuild(wantsRows: !rebuilding.hasRows)), to: peer)
    }
  }

  /// A peer has lost what it had.
  func giveRows(_ isWanted: Bool, to peer: Region.ID, _ node: inout Node<CRDT.Message>) {
    let isBare = rebuilding?.hasRows == false
    let items = isWanted && !isBare ? tables.flatMap { rows(of: $0, in: node.store) } : []
    let snapshot = CRDT.Snapshot(items: items, includes: included, clock: clock.latest)
    node.send(message(.whole(isBare ? nil : snapshot, hasRows: isWanted)), to: peer)
  }

  mutating func acceptRows(
    _ snapshot: CRDT.Snapshot?, _ hasRows: Bool, from peer: Region.ID,
    _ node: inout Node<CRDT.Message>
  ) {
    guard rebuilding != nil else { return }
    if let snapshot { peers.learn(snapshot.includes, of: peer) }
    if rebuilding?.hasRows == true {
      rebuilding?.unheard.removeAll { $0 == peer }
    } else if let snapshot, hasRows {
      adopt(snapshot, node.store)
      rebuilding = CRDT.Rebuilding(hasRows: true, unheard: node.peers.filter { $0 != peer })
      askForRows(&node)
    } else if snapshot == nil {
      rebuilding?.bare.insert(peer)
      // Nobody has anything: all begin again.
      if rebuilding?.bare.count == node.peers.count { rebuilding?.hasRows = true }
    }
  }

  /// Serves clients again if nothing is missing.
  mutating func finishRebuilding(_ node: inout Node<CRDT.Message>) {
    guard let rebuilding, rebuilding.hasRows, rebuilding.unheard.isEmpty else { return }
    // The group's log can have operations of this region that no peer has delivered yet.
    guard coordinator?.raft.rebuilds ?? 0 == 0, coordinator == nil || buffer.count == 0 else {
      return
    }
    let known = node.peers.compactMap { peers.known($0)?[region] }.max() ?? 0
    guard included[region] >= known else { return }
    context.note(disk: disk, in: node.store)
    self.rebuilding = nil
    node.reach(CRDT.Mark.rebuilds)
  }

  /// What a region gives away whole.
  private var tables: [Table] {
    types.tables + (options.exchange == .operation ? [log.table] : [])
  }

  private func rows(of table: Table, in store: any Store) -> [CRDT.Snapshot.Item] {
    store.rows(table).map { CRDT.Snapshot.Item(table: table.ordinal, row: $0) }
  }

  /// Has what a peer has; it had no rows before.
  private mutating func adopt(_ snapshot: CRDT.Snapshot, _ store: any Store) {
    for table in tables {
      let width = table.key.count
      for item in snapshot.items where item.table == table.ordinal {
        store.put(table, item.row[..<width], item.row[width...])
      }
    }
    if let heard = snapshot.clock { clock.merge(heard) }
    included = snapshot.includes
    changes = CRDT.Changes(in: topology, after: changes.number + 1)
    for origin in log.origins { note(origin, store) }
    peers.begin(with: included)
  }
}
