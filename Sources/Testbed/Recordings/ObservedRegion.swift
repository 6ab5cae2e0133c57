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

/// What the links of real servers did in a run with DDL or an operator's actions. Such a run shows final rows, but not their writers.
package struct ObservedOperations: Sendable {
  package static let limit: String =
    "with DDL or an operator's actions, only the final rows of a real server are observed"

  /// The links that fail at the end, each with its error.
  package var stopped: [(link: ReplicationLink, error: String)] = []
  /// Nil if the system has no such links.
  package var linkLog: LinkLog?

  package init() {}
}
