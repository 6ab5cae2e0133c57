// The end state of one region of a real SQL database, in the terms in which the simulator records its own.

import Histories
import Simulation

/// What a region's server held at the end of a run.
package struct ObservedRegion: Sendable {
  package let region: Region.ID
  /// The packed `RowImage` of every row that does not have its initial version.
  package var registers: [Key: Datum] = [:]
  /// The replicated changes that overwrote a concurrent change, were skipped, or stopped their link.
  package var conflicts: [Conflict] = []
  /// Each row version that a replicated change replaced here, with the calls that wrote the old and the new version.
  package var replacements: [(key: Key, old: Int64, new: Int64)] = []
  /// The numbers of the calls that committed in the region or were replicated to it.
  package var calls: Set<Int64> = []

  package init(_ region: Region.ID) { self.region = region }
}
