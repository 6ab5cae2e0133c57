// A primary that restarts with an empty disk and has no failover. It must not open an epoch with an empty log, because its standbys
// would follow it and undo everything. It refuses requests, asks the standbys where their logs end, and copies the state of the
// one that is furthest ahead. Nothing is stored before the copy is complete, so a crash starts the restore again.
//
// A write that k standbys confirmed is on at least one of any n - k + 1 standbys, so that many must answer. If writes are
// acknowledged without a standby, any of them may be the only one that has the latest, and all must answer.

import Histories
import Simulation

extension AsyncPrimary {
  /// The answer of a standby to a primary that restores its data.
  struct Offer: Hashable {
    /// Where the standby's log ends.
    let last: Place
    let receivedAt: Instant
  }
}

extension AsyncPrimary.Group {
  /// Whether this region lost its disk, has followed no primary since, and must leave the standbys' data alone.
  func isWiped(_ node: Host) -> Bool {
    plan.emptyPrimary == .recovers && node.disksReplaced > 0 && !epochIsStored && !followers.isEmpty
  }

  // MARK: The primary

  /// Every heartbeat: asks all standbys again, and the best one for its rows once enough have answered.
  mutating func requestCopy(_ node: inout Host) {
    let now = node.now
    offers = offers?.filter { now - $0.value.receivedAt < plan.lease }
    let source = bestStandby
    for peer in followers where !node.isCongested(to: peer, timeout: plan.heartbeat) {
      send(.askCopy(wantsRows: peer == source), to: peer, &node)
    }
  }

  /// The standby with the most recent log, or nil until enough have answered.
  private var bestStandby: Region.ID? {
    guard let offers else { return nil }
    let confirmations = plan.fallback == nil ? plan.copies : 0
    // A standby with an empty log may have lost its disk too.
    let withData = offers.values.count { $0.last != .start }
    guard offers.count == followers.count || withData > followers.count - confirmations else {
      return nil
    }
    let newest = offers.values.map(\.last).max()
    return followers.first { offers[$0]?.last == newest }
  }

  mutating func restore(from copy: Message.Copy, of standby: Region.ID, _ node: inout Host) {
    guard offers != nil else { return }
    guard let piece = copy.piece else {
      offers?[standby] = AsyncPrimary.Offer(last: copy.last, receivedAt: node.now)
      return
    }
    offers = nil
    replaceState(with: piece.rows, after: copy.last, copy.reigns, &node)
    let used = max(copy.last.epoch, epochsGiven(before: node.disksReplaced))
    beginReign(nextEpoch(after: used), &node)
  }

  // MARK: A standby

  func sendCopy(to primary: Region.ID, withRows: Bool, _ node: inout Host) {
    var copy = Message.Copy(last: log.end, reigns: log.reigns)
    if withRows {
      let rows = StateRows.copy(of: AsyncPrimary.Tables.state, in: node.store, where: isOurs)
      copy.piece = StateTransfer.Piece(offset: 0, rows: rows, total: rows.count)
    }
    send(.copy(copy), to: primary, &node)
  }
}
