// What must always be so: asked after every input in conformance runs.

import Splitbrain

extension Member {
  /// What the invariants speak of.
  public struct InvariantState {
    let isPrimary: Bool
    let view: Int64
    let lastNormal: Int64
    let committed: Int
    let log: [LogEntry]
    /// What the paper's defect or a planted bug loses, checkers find.
    let isDefective: Bool
  }

  public var invariantState: InvariantState {
    InvariantState(
      isPrimary: isPrimary, view: view, lastNormal: lastNormal, committed: committed, log: log,
      isDefective: plan.truncation != .withNewState || plan.flaw != .none)
  }

  public static func brokenInvariant(
    from before: InvariantState, to now: InvariantState
  ) -> String? {
    if now.view < before.view { return "view decreased from \(before.view) to \(now.view)" }
    if now.lastNormal > now.view {
      return "last normal view \(now.lastNormal) is later than current view \(now.view)"
    }
    if now.committed < before.committed || now.committed > now.log.count {
      return "commit number went from \(before.committed) to \(now.committed), "
        + "with \(now.log.count) entries in the log"
    }
    let last = before.committed - 1
    return last < 0 || now.log[last] == before.log[last]
      ? nil : "committed entry \(last + 1) changed"
  }

  public static func brokenInvariant(among running: [InvariantState]) -> String? {
    guard running.first?.isDefective == false else { return nil }
    for (place, one) in running.enumerated() {
      for other in running.dropFirst(place + 1) {
        if one.isPrimary, other.isPrimary, one.view == other.view {
          return "view \(one.view) has two primaries"
        }
        let last = min(one.committed, other.committed) - 1
        if last >= 0, one.log[last] != other.log[last] {
          return "committed entry \(last + 1) differs between replicas"
        }
      }
    }
    return nil
  }
}
