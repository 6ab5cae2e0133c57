// Mutual exclusion: no two hold a lock at once. Sound and fast where the search of `linearizable` is
// complete and dear: it looks only at the times during which a holder certainly held (see Holds.swift).
//
// With leases this can not be kept by a lock alone: a holder that is slow believes in a lease that has
// lapsed (Kleppmann, "How to do distributed locking", 2016). What must hold then is `fencing`.

import Histories

/// No two hold a lock at once.
package struct MutualExclusion: Checker {
  package static let name = "mutual-exclusion"
  package static let summary = "no two clients hold a lock at once"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    var findings = Findings()
    var judged = 0
    let groups = KeyRows(history)
    for group in 0..<groups.count {
      let holds = Hold.all(history, groups[group])
      judged += holds.count
      var longest: Hold?
      for hold in holds where hold.from < hold.until || hold.isLasting {
        // One that lasted an instant is beside another only within it.
        if let longest, hold.from < longest.until,
          hold.from < hold.until || longest.from < hold.from
        {
          findings.add(anomaly(history, longest, hold))
        }
        if hold.until > longest?.until ?? .min { longest = hold }
      }
    }
    return findings.verdict(
      Self.name, judged: judged, unknown: history.valueOutOfNowhere(facts),
      summary: judged == 0
        ? "no lock was acquired"
        : "overlapping \(findings.count) of \(count(judged, "lock acquisition"))",
      counts: [Count("holds", judged), Count("overlapping", findings.count)])
  }

  private func anomaly(
    _ history: History, _ first: Hold, _ second: Hold
  ) -> Anomaly {
    // With what shows how long both went on, or they might have lapsed.
    let rows = [first.acquire, second.acquire] + [first.last, second.last].filter { $0 >= 0 }
    return Anomaly(
      "two-holders", rows, of: history,
      because: .twoHolders(lock: .key(history.keys[first.acquire]), from: .instant(second.from)))
  }
}
