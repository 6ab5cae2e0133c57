// Records as code: what they are is committed, and a controller that looks every so often makes the provider's
// zone the same. What an operator changed there by hand, be it to get clients out of a region that is down, it
// takes for drift and puts back. The way to last is a commit, which takes until its next look.

import Simulation

/// How records follow what was committed.
package struct RecordReconciler: Sendable, Hashable {
  /// A change of what records are to be.
  package struct Commit: Sendable, Hashable {
    /// Counted from the first operation.
    package let at: Duration
    package let region: Region.ID
    /// Whether the region is to be out of the records, whatever checks say.
    package let isAway: Bool

    package init(at: Duration, region: Region.ID, isAway: Bool) {
      (self.at, self.region, self.isAway) = (at, region, isAway)
    }
  }

  package var interval: Duration
  /// Up to so much comes on top, each time anew.
  package var jitter: Duration
  /// Whether what was changed by hand is put back.
  package var selfHeal: Bool
  /// In the order of their times.
  package var commits: [Commit]

  package init(interval: Duration, jitter: Duration, selfHeal: Bool, commits: [Commit] = []) {
    self.interval = interval
    self.jitter = jitter
    self.selfHeal = selfHeal
    self.commits = commits
  }

  /// From one look to the next.
  func pause(_ random: inout Random) -> Duration { interval + random.within(.zero...jitter) }

  /// Whether a region is to be out of the records, by what was committed until then.
  func isAway(_ region: Int, at elapsed: Duration) -> Bool {
    commits.last { $0.region.index == region && $0.at <= elapsed }?.isAway ?? false
  }
}
