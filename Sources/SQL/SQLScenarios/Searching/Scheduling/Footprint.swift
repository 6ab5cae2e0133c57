// Decides whether a pause before a statement can matter. Two open transactions affect each other only through commits, locks and
// sequences. If a statement shares none of those with all that the other call will do, both orders have the same result. The search
// then runs the statement first (Godefroid, "Partial-Order Methods for the Verification of Concurrent Systems", 1996).

import Histories
import Relational
import Simulation

/// What a call, or the rest of one, uses if it runs alone.
final class Footprint {
  private let transaction: SearchedTransaction
  /// The rows that it reads, writes, or locks through its foreign keys.
  private var rows: Set<Key>
  private let writtenRows: Set<Key>
  /// The versions of those rows before and after.
  private let writtenVersions: [RowImage]
  private let searches: [RowSearch]
  private let hasFailed: Bool
  /// The sequences from which it draws, and those from which it has values still to draw.
  private let sequences: [String]
  private var laterSequences: [String]

  private init(
    of call: TrialCall, reads: [Key], _ accesses: CallAccesses, hasFailed: Bool,
    _ runner: CallRunner
  ) {
    (transaction, searches, self.hasFailed) = (call.plan.transaction, accesses.searches, hasFailed)
    (sequences, laterSequences) = (accesses.sequences, accesses.sequences)
    writtenRows = Set(accesses.writes.map(\.key))
    writtenVersions = accesses.writes.flatMap(\.versions)
    rows = writtenRows.union(reads)
    for write in accesses.writes { rows.formUnion(runner.region.parents(of: write.after.image)) }
  }

  convenience init(of attempt: Attempt, _ runner: CallRunner) {
    self.init(
      of: attempt.call, reads: attempt.trace.rows, attempt.accesses,
      hasFailed: attempt.ending == .failed, runner)
  }

  convenience init(of progress: CallProgress, _ runner: CallRunner) {
    self.init(
      of: progress.call, reads: progress.reads, progress.accesses,
      hasFailed: progress.ending == .failed, runner)
  }

  /// Runs a request from the start of its open transaction to its end, with the sequence values that it has drawn so far. Returns
  /// nil if no such run has those values, because another call has drawn in between.
  convenience init?(of request: OpenRequest, on present: SearchState, _ runner: CallRunner) {
    guard !request.hasGapInDraws else { return nil }
    var (progress, state): (CallProgress, SearchState) = (
      request.progress, SearchState(like: present)
    )
    let (before, after): (TrialRegion.Draws, TrialRegion.Draws) = request.draws
    for name in after.keys { state.draws[name] = before[name] }
    while progress.next != nil { state = runner.advance(&progress, on: state, isReachable: false) }
    let known: Int = request.progress.accesses.sequences.count
    let later: [String] = progress.accesses.sequences.dropFirst(known).filter { name in
      after[name].map { $0.count == state.draws[name]?.count } != true
    }
    let continuesAfterOthers: Bool = later.contains { name in
      after[name].map { $0.count != present.draws[name]?.count } == true
    }
    guard !continuesAfterOthers else { return nil }
    self.init(of: progress, runner)
    laterSequences = later
  }

  /// Whether it can matter that this call runs before a step of another one, and not after it.
  func depends(on move: ScheduleMove, _ runner: CallRunner) -> Bool {
    let (other, access): (SearchedTransaction, StatementAccess) = (
      move.call.plan.transaction, move.access
    )
    guard !other.observesSessions, !transaction.observesSessions, !access.hasAdvisoryLock,
      !move.sequences.contains(where: laterSequences.contains)
    else { return true }
    // A call that has failed has not shown all that it locks, and a gap has no key.
    if hasFailed || runner.region.locksGaps || move.ended.map({ $0.ending == .failed }) == true {
      return other.writtenTables & transaction.usedTables != 0
        || transaction.writtenTables & other.usedTables != 0
    }
    // The last round trip can have statements before its commit.
    if let ended = move.ended {
      let seesCommit: Bool =
        ended.lastWrites.contains { rows.contains($0.key) }
        || RowSearch.any(of: searches, finds: ended.lastWrites.flatMap(\.versions))
      // A rule can see the later value of a sequence while the earlier one is uncommitted.
      let sharesSequence: Bool = ended.accesses.sequences.contains(where: sequences.contains)
      return seesCommit || sharesSequence || isSeen(by: ended.reads, ended.accesses.searches)
    }
    let blocks: Bool =
      access.heldRows.contains(where: rows.contains)
      || RowSearch.any(of: searches, finds: access.heldVersions)
      || access.holdsMore && transaction.takesLocks
        && access.readRows.contains(where: rows.contains)
    let changesSnapshot: Bool =
      access.takesSnapshot && writtenVersions.contains { other.uses.contains($0.table) }
    return blocks || changesSnapshot || isSeen(by: access.readRows, access.searches)
  }

  /// Whether its writes could change the result of some reads and searches.
  private func isSeen(by reads: [Key], _ searches: [RowSearch]) -> Bool {
    reads.contains(where: writtenRows.contains)
      || RowSearch.any(of: searches, finds: writtenVersions)
  }
}

extension Move.Write {
  fileprivate var versions: [RowImage] { [before, after.image] }
}
