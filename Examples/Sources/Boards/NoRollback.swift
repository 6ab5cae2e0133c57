// A checker of one's own. Its name is a guarantee: scenarios can expect it, strategies can promise it, and
// `check --model no-rollback` judges files by it.

import Splitbrain

extension Guarantee {
  /// Nobody sees a list shorter than somebody has seen it before.
  public static let noRollback = Guarantee(rawValue: NoRollback.name)
}

/// What was read once stays: for lists that only grow.
public struct NoRollback: Checker {
  public static let name = "no-rollback"
  public static let summary = "no read of an append-only list is shorter than an earlier read"

  public init() {}

  public func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    let reads = (0..<history.count).filter {
      history.functions[$0] == .read && history.completions[$0] == .ok
        && history.shapes[$0] == .list
    }
    let returned = reads.sorted { history.returns[$0] < history.returns[$1] }
    var next = 0
    /// Of each list the longest read that had returned.
    var longest: [Key: Int] = [:]
    var anomalies: [Anomaly] = []
    var judged = 0
    for read in reads {
      while next < returned.count, history.returns[returned[next]] < history.calls[read] {
        let earlier = returned[next]
        let length = longest[history.keys[earlier]].map { history.list(of: $0).count } ?? -1
        if history.list(of: earlier).count > length { longest[history.keys[earlier]] = earlier }
        next += 1
      }
      guard let earlier = longest[history.keys[read]] else { continue }
      judged += 1
      let (before, now) = (history.list(of: earlier).count, history.list(of: read).count)
      guard now < before else { continue }
      anomalies.append(
        Anomaly(
          "rollback", [earlier, read], of: history,
          because:
            "operation \(read) read \(now) elements, "
            + "after operation \(earlier) had already returned \(before)"
        ))
    }
    return Verdict(
      checker: Self.name, judged: judged, anomalies: anomalies,
      summary: "\(judged) reads compared with an earlier read")
  }
}
