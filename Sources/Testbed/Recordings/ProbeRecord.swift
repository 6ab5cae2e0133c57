// The results of recovery probes: requests that are sent on a schedule of their own, to every shard and from every client location.
// They show when a write would have succeeded, whether or not the workload tried.

import Simulation

/// The probes of a run, and where each client would have sent its requests.
package struct ProbeRecord: Sendable {
  /// One request.
  package struct Probe: Sendable {
    package let sent: Instant
    /// When it succeeded, was refused or timed out; nil if the run ended first.
    package var ended: Instant?
    package var succeeded = false
    /// Whether the region of its path left its outcome unknown.
    package var metSilence: Bool = false

    package init(sent: Instant) { self.sent = sent }
  }

  /// The way from a client location to a region. All clients on one path get the same service.
  package struct Path: Sendable, Hashable {
    package let location: Int
    /// Nil if the name lookup found no region.
    package let region: Region.ID?

    package init(location: Int, region: Region.ID?) {
      (self.location, self.region) = (location, region)
    }

    package func hash(into hasher: inout Hasher) {
      hasher.combine(UInt32(truncatingIfNeeded: location << 8 | (region?.index ?? 255)))
    }
  }

  /// The probes of one path and one shard, in the order of sending.
  package struct Series: Sendable {
    package var writes: [Probe] = []
    /// Sent if the workload reads, and while a region is down.
    package var reads: [Probe] = []
    /// Whether these writes fail even without a fault.
    package var isNeverServed = false
    /// Whether no request on its path needs it, because `homes` sends none to its region.
    package var isUnused: Bool = false

    package init() {}
  }

  /// A client uses a path from an instant on.
  package struct Route: Sendable, Hashable {
    package let since: Instant
    package let path: Path

    package init(since: Instant, path: Path) { (self.since, self.path) = (since, path) }
  }

  /// The workload's requests that need the same shards.
  package struct Group: Sendable {
    /// Positions among the series of a path.
    package var shards: [Int]
    package let isRead: Bool
    /// Whether they are writes that wait for a read.
    package var readsFirst: Bool = false
    package var count: Int = 0
    /// The only location that sends these requests. Nil if all locations do.
    package var location: Int?

    package init(shards: [Int], isRead: Bool) { (self.shards, self.isRead) = (shards, isRead) }
  }

  /// A sample of the workload. It is empty if all writes need the same probes, and so do all reads.
  package var groups: [Group] = []
  /// Whether any write of the workload waits for a read, and so fails while the reads do.
  package var writesNeedReads: Bool = false
  /// For each path, a series for each home, class of write and shard. The shard changes fastest.
  package var series: [Path: [Series]] = [:]
  /// For each client, its paths in the order of time.
  package var routes: [[Route]] = []
  /// Whether probing stopped early, because every probe succeeded again.
  package var hasRecovered: Bool = false
  /// When regions were down while the probes ran.
  package var downtimes: [Downtime] = []

  package init() {}
}
