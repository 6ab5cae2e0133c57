// The failovers of `homes`.

import Simulation

/// A region has begun to send the calls on one home's keys to another owner, or to the home again.
package struct HomeMove: Sendable {
  package let at: Instant
  package let home: Region.ID
  package let owner: Region.ID
  /// The region that receives the calls, and has decided on the move.
  package let entry: Region.ID

  package init(at: Instant, home: Region.ID, owner: Region.ID, entry: Region.ID) {
    self.at = at
    self.home = home
    self.owner = owner
    self.entry = entry
  }
}

extension ClientRecord {
  /// Records where a call went, if the last one for the same home went elsewhere.
  package mutating func note(_ move: HomeMove) {
    let last: HomeMove? = homeMoves.last { $0.home == move.home && $0.entry == move.entry }
    if move.owner != last?.owner ?? move.home { homeMoves.append(move) }
  }
}
