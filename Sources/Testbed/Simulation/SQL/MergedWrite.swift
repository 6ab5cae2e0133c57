// What the analysis needs to know of rows that merge column by column: which call wrote each column, and what that call had seen.

import Histories

/// The calls that one copy of a merged row comes from. Call 0 is the initial data.
package struct RowAuthorship: Sendable {
  /// The call whose value each column has.
  package let columns: [Int64]
  /// Each region's last call that changed the row.
  package let regions: [Int64]
  /// The deletes that have lost to a concurrent write, or the writes that have lost to a concurrent delete.
  package let overruled: [(loser: Int64, winner: Int64)]

  package init(columns: [Int64], regions: [Int64], overruled: [(loser: Int64, winner: Int64)]) {
    self.columns = columns
    self.regions = regions
    self.overruled = overruled
  }
}

/// A call's change of a merged row, at its origin.
package struct MergedWrite: Sendable {
  package let write: RowWrite
  package let origin: Region.ID
  /// Its place in the order of last-writer-wins.
  package let version: Version
  /// The columns that it overwrites, as opposed to those that it adds to.
  package let assigned: [Int: Datum]
  /// The row as the call found it.
  package let seen: RowAuthorship

  package init(
    _ write: RowWrite, origin: Region.ID, version: Version, assigned: [Int: Datum],
    seen: RowAuthorship
  ) {
    self.write = write
    self.origin = origin
    self.version = version
    self.assigned = assigned
    self.seen = seen
  }
}

/// A strategy that records a `MergedWrite` for each row that a call changes.
package protocol MergingStrategy: SQLStrategy {
  /// The authors of a region's rows.
  func authorship(in topology: Topology, rows: (Table) -> [Row]) -> [(
    key: Key, authors: RowAuthorship
  )]
}
