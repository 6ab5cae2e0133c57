// An update as it travels and as the log keeps it: what to do, when it was made, and what its
// author had seen. Applying it needs nothing else, so it may be applied by any region, at any time
// after what it depends on.

import Histories
import Simulation

extension CRDT {
  /// What an update does. The numbers are those in `operations.kind`.
  package enum Kind: Int64, Sendable, Hashable, Codable, CaseIterable {
    case write = 1
    case increment = 2
    case insert = 3
    /// Takes an element from a set or a list.
    case remove = 4
    case append = 5
    /// Gives rights to a counter's decrements to another region.
    case transfer = 6
    /// An increment that had the right to be made.
    case boundedIncrement = 7
    /// Changes the rows of a SQL transaction.
    case transaction = 8
  }

  /// One operation that changes something, with its place in causal history.
  package struct Entry: Sendable, Hashable, Codable {
    /// The region that made it.
    package let origin: Region.ID
    /// Its number among the origin's operations, from 1, without gaps.
    package let sequence: Int64
    package let kind: Kind
    package let key: Key
    package var value: Datum
    package var timestamp: HybridClock.Timestamp
    /// All that the origin had delivered when it made this; of its own, all before this.
    package let seen: VersionVector
    /// What the author alone knew; its data type says what the columns mean.
    package var detail: Row = []
    /// How many updates of the same transaction follow this one. Nil if none does.
    package var remaining: Int64?

    /// The value of an increment or a transfer.
    var amount: Int64 { value.integer ?? 0 }

    var dot: Dot { Dot(origin, sequence) }

    /// Its place in the order of last-writer-wins: timestamp, then origin.
    var version: Version { CRDT.version(timestamp.wall, timestamp.logical, origin.index) }

    /// Its size on the wire.
    func bytes(in topology: Topology) -> Int {
      48 + 8 * (topology.count + detail.count) + value.blobBytes
    }
  }

  /// The order of last-writer-wins as a version: the origin breaks ties in the lowest bits.
  static func version(_ wall: Int64, _ logical: Int64, _ origin: Int) -> Version {
    Version(wall, logical * Int64(Topology.most) + Int64(origin))
  }
}
