// Mistakes that people make when they write this protocol, one at a time: what searches are measured by (Benchmarks/README.md).

extension ViewstampedReplication {
  /// A bug that is planted on purpose. The strategy then promises what it always does, as one with a bug would.
  public enum Flaw: String, Sendable, CaseIterable {
    case none
    /// An entry is committed once f regions have it, not f + 1.
    case commitsEarly = "commits-early"
    /// A new primary chooses among f logs.
    case fewLogs = "few-logs"
    /// It takes the longest log, whatever view that is of.
    case longestLog = "longest-log"
    /// How much is carried out is not kept on disk, so that it is done again after a crash.
    case forgetsCommit = "forgets-commit"
    /// A backup follows the primary of an earlier view.
    case followsOldView = "follows-old-view"
    /// A backup appends an entry although the one before it is missing.
    case skipsGap = "skips-gap"
    /// Who has missed a view change keeps his uncommitted entries.
    case keepsTail = "keeps-tail"
    /// A second copy of start-view is obeyed, too.
    case startsViewTwice = "starts-view-twice"
    /// A request that comes again after it was carried out is carried out again.
    case noClientTable = "no-client-table"
    /// A primary answers reads without asking whether it still is one.
    case readsAlone = "reads-alone"
  }
}
