// Locks whose holder is gone: a runner died with the lock in its hands, was never told that it got it, or failed
// to give it back. Nothing unsafe follows, so that every other checker is content and each refusal is an answer in
// time; but whoever waits for the lock waits until somebody forces it open. (POSIX calls it EOWNERDEAD,
// pthread_mutex_lock; Terraform has `force-unlock` for it.)
//
// A holder lives while it was told that the lock is its own, has not tried to give it back, and has not asked for
// it anew, as one does who does not know of it. Needed are the numbers of holders, and reads of the lock at the
// end. Locks with leases lapse instead, and are not judged.

import Histories

/// No lock is still taken whose holder is gone.
package struct NoAbandonedLocks: Checker {
  package static let name = "no-abandoned-locks"
  package static let summary =
    "every lock that is held at the end has a holder that can still release it"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var judged = 0
    var refused = 0
    var waited: Int64 = 0
    var unknown: String?
    let groups = KeyRows(history)
    let areMarked = FinalReads.areMarked(in: history)
    for group in 0..<groups.count {
      let rows = groups[group]
      guard rows.contains(where: { history.functions[Int($0)] == .acquire }) else { continue }
      let finals = FinalReads(history, rows, areMarked: areMarked).rows
      judged += finals.count
      // Every region is asked in the end; those that agree speak of one lock.
      var told: Set<ValueID> = []
      for read in finals where history.shapes[read] == .scalar {
        let holder = history.values[read]
        guard holder != facts.free, !told.contains(holder) else { continue }
        if let row = rows.first(where: { history.hidesHolder(Int($0)) }) {
          unknown =
            "\(history.reference(to: Int(row))) does not identify the lock's holder by number"
          continue
        }
        // A holder that releases the lock during or after the read was alive.
        let earlier = rows.filter {
          let row = Int($0)
          return history.functions[row] == .release && history.completions[row] == .ok
            ? history.precedes(row, read) : !history.precedes(read, row)
        }
        guard let loss = Loss(of: holder, history, earlier[...]) else { continue }
        told.insert(holder)
        refused += loss.refused
        waited = max(waited, loss.waited)
        findings.add(loss.anomaly(history, read))
      }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: unknown,
      summary: judged == 0
        ? "no final read of a lock"
        : findings.count == 0
          ? "\(count(judged, "final read")) of locks, none abandoned"
          : "\(count(findings.count, "lock")) abandoned, so other clients were refused "
            + "\(count(refused, "time")) in \(history.duration(waited))",
      counts: [
        Count("final-reads", judged), Count("abandoned", findings.count),
        Count("refused", refused), Count("waited", waited),
      ])
  }
}

extension History {
  /// Whether a lock was taken or given back, and nobody knows by which holder.
  fileprivate func hidesHolder(_ row: Int) -> Bool {
    [.acquire, .release].contains(functions[row]) && completions[row] == .ok
      && shapes[row] != .scalar
  }
}

/// How a lock lost its holder, and what that cost others.
private struct Loss {
  /// What shows it: the acquire, if there was one, and what its holder did last about the lock.
  private let witness: [Int]
  /// What ended each acquire that was answered: a release, or the next acquire of its holder.
  private let ends: [Int]
  /// How many acquires failed since, and from the first one's call to the last one's return.
  private(set) var refused = 0
  private(set) var waited: Int64 = 0

  /// Nil if the holder lives.
  init?(of holder: ValueID, _ history: History, _ rows: ArraySlice<Int32>) {
    let acquires = rows.map(Int.init).filter {
      history.functions[$0] == .acquire && history.shapes[$0] == .scalar
        && history.values[$0] == holder
    }
    // One acquire told its number as a rule; where several did, one that nothing ended is enough.
    let told = acquires.filter { history.completions[$0] == .ok }
    ends = told.compactMap { acquire in
      rows.lazy.map(Int.init).first { row in
        guard row > acquire else { return false }
        let isOwn = history.owner(of: row) == history.owner(of: acquire)
        switch history.functions[row] {
        case .acquire: return isOwn
        // Who does not know what became of him goes on under another name.
        case .release:
          let isOfHolder = history.shapes[row] == .scalar && history.values[row] == holder
          return isOfHolder && (isOwn || told.count == 1)
        default: return false
        }
      }
    }
    guard ends.count == told.count else { return nil }
    let last = ends.first
    witness = Set(acquires.prefix(1) + told + ends).sorted()
    let since = [acquires.first, last].compactMap { $0 }.max().map { history.calls[$0] } ?? .min
    var begin = Int64.max
    var end = Int64.min
    for row in rows.lazy.map(Int.init)
    where history.functions[row] == .acquire && history.completions[row] == .fail
      && history.calls[row] >= since
    {
      refused += 1
      begin = min(begin, history.calls[row])
      end = max(end, history.returns[row])
    }
    if refused > 0 { waited = end - begin }
  }

  func anomaly(_ history: History, _ read: Int) -> Anomaly {
    let reason: Reason =
      if let release = ends.first(where: { history.functions[$0] == .release }) {
        .heldAfterRelease(read: .row(read), release: .row(release))
      } else if let acquire = ends.first {
        .heldUnknowingly(read: .row(read), acquire: .row(acquire))
      } else {
        .heldByNobody(read: .row(read))
      }
    return Anomaly("abandoned-lock", witness + [read], of: history, because: reason)
  }
}
