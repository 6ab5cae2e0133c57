// The results of tracer writes: a continuous stream of writes to unused keys, in a repetition of the run. They show which writes an
// incident would lose, whether or not the workload sent one.

import Simulation

/// The tracer writes of a run, and where they ended up.
package struct TracerRecord: Sendable {
  /// One write.
  package struct Write: Sendable {
    /// The region that it was sent to.
    package let region: Region.ID
    package let shard: Int
    /// The time since the previous tick, and the instant of the next tick. They bound the sampling error.
    package let gap: Duration
    package let nextTick: Instant
    /// Nil if it was refused or timed out.
    package var acknowledged: Instant?
    /// The surviving regions that have it in a data table in the end, a bit each.
    package var applied: UInt64 = 0
    /// The surviving regions that have it in another table, such as a log.
    package var logged: UInt64 = 0

    package init(region: Region.ID, shard: Int, gap: Duration, nextTick: Instant) {
      (self.region, self.shard, self.gap, self.nextTick) = (region, shard, gap, nextTick)
    }
  }

  /// In the order of sending. Empty if the run has no incident that can lose a write.
  package var writes: [Write] = []
  /// The shards that accept writes after all faults have ended.
  package var servingShards: Set<Int> = []
  /// For each crash or pause: from the failure until the server stopped. Nothing leaves the region in that period.
  package var failures: [ClosedRange<Instant>] = []
  /// When a region's role changed or a fault destroyed data, ascending.
  package var boundaries: [Instant] = []
  /// The regions that end the run as primaries beside their successors.
  package var replacedPrimaries: [Region.ID] = []
  /// Why the writes could not be traced; nil if they could.
  package var unknownReason: String?

  package init(unknownReason: String? = nil) { self.unknownReason = unknownReason }
}
