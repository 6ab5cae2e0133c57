// What each model says in one sentence, whose definition it is, what a history must know for it to be judged, and the
// anomaly that breaks it: for `list models`, and for the line with a verdict. Names alone are not enough: read atomic
// is one thing to Cerone, Bernardi and Gotsman and another to Biswas and Enea.

import Histories

/// A model as people need to know it.
package struct ModelGuide: Sendable {
  /// The name in reports.
  package let name: String
  /// What it says.
  package let meaning: String
  /// Whose definition it is; nil if it is said by its meaning.
  package let source: String?
  /// What a history must know for it to be judged.
  package let needs: HistoryEvidence
  /// What breaks it.
  package let breaks: String

  private init(
    _ name: String, _ meaning: String, _ source: String?, _ needs: HistoryEvidence,
    _ breaks: String
  ) {
    (self.name, self.meaning, self.source) = (name, meaning, source)
    (self.needs, self.breaks) = (needs, breaks)
  }

  /// What it needs, in words.
  package var needsText: String {
    if needs.contains(.realTime) { return "real time" }
    return needs.contains(.sessions) ? "session order" : "no timestamps or session order"
  }

  /// The guide to a model or checker.
  package static func named(_ name: String) -> ModelGuide? {
    let canonical = IsolationModel.named(name)?.name ?? Checkers.named(name)?.name ?? name
    return isolation.first { $0.name == canonical } ?? checker(canonical)
  }

  private static func checker(_ name: String) -> ModelGuide? {
    guard let entry = objects.first(where: { $0.name == name }),
      let checker = Checkers.named(name)
    else { return nil }
    return ModelGuide(name, checker.summary, entry.source, entry.needs, entry.breaks)
  }

  private static func model(
    _ name: String, _ meaning: String, _ source: String, _ breaks: String
  ) -> ModelGuide {
    let needs = IsolationModel.named(name)?.needs ?? []
    let orders =
      needs.contains(.realTime)
      ? "uses real-time order"
      : needs.contains(.sessions) ? "uses session order" : "ignores session order"
    return ModelGuide(name, meaning, "\(source): \(orders)", needs, breaks)
  }

  private static let adya = "Adya 1999"
  private static let cerone = "Cerone, Bernardi and Gotsman 2015"
  private static let biswas = "Biswas and Enea 2019"
  private static let daudjee = "Daudjee and Salem 2006"

  /// Of transactions.
  private static let isolation: [ModelGuide] = strong + session + snapshots + views

  private static let strong: [ModelGuide] = [
    model(
      "strong-serializable", "transactions appear to run serially, in real-time order",
      "Herlihy and Wing 1990", "G2-realtime: a read misses a write committed before it began"),
    model(
      "strong-snapshot-isolation",
      "each snapshot includes every transaction committed before it began", daudjee,
      "G-nonadjacent-realtime: a snapshot older than the transaction"),
    model(
      "strong-read-committed",
      "read committed, and no transaction reads from one that starts after it ends", adya,
      "G1c-realtime: information flows against real-time order"),
    model(
      "strong-read-uncommitted", "writes take effect in real-time order", adya,
      "G0-realtime: an earlier write overwrites a later one"),
  ]

  private static let session: [ModelGuide] = [
    model(
      "strong-session-serializable",
      "transactions appear to run serially, in an order that respects each session", daudjee,
      "G2-process: a process misses its own earlier transaction"),
    model(
      "strong-session-snapshot-isolation",
      "each snapshot includes the session's earlier transactions",
      daudjee, "G-nonadjacent-process: a snapshot misses the session's earlier transaction"),
    model(
      "session-causal",
      "a reader that sees a transaction also sees everything that happened before it", biswas,
      "causality-violation: an effect without its cause"),
    model(
      "session-read-atomic",
      "a reader sees all or none of a transaction's writes, and all earlier writes of its session",
      biswas,
      "fractured-read: a read sees only part of a transaction"),
    model(
      "session-read-committed",
      "reads return committed values and never go back in time within a transaction",
      biswas, "non-monotonic-read: first the new value, then an older one"),
    model(
      "strong-session-read-committed",
      "read committed, and no process reads from its own later transactions",
      adya, "G1c-process: information flows against session order"),
    model(
      "strong-session-read-uncommitted", "each process's writes take effect in session order", adya,
      "G0-process: a process's earlier write overwrites its later write"),
  ]

  private static let snapshots: [ModelGuide] = [
    model(
      "serializable", "transactions appear to run serially", adya + ", PL-3",
      "G2: write skew, lost update"),
    model(
      "update-serializable",
      "update transactions are serializable, and each reader sees a serializable state",
      adya + ", PL-3U", "G-update: a cycle of updates and one reader"),
    model(
      "snapshot-isolation",
      "each transaction reads one snapshot, and concurrent transactions never write the same key",
      cerone,
      "lost-update, long-fork, G-SI"),
    model(
      "repeatable-read", "serializable except for predicate reads", adya + ", PL-2.99",
      "G2-item: write skew on items"),
    model(
      "parallel-snapshot-isolation",
      "snapshots may order independent transactions differently", cerone,
      "lost-update, G-single"),
    model(
      "forward-consistent-view",
      "each transaction sees a consistent view, which may include later commits", adya + ", PL-FCV",
      "G-SIb: a cycle of one rw dependency and a path back to the transaction's start"),
    model(
      "consistent-view", "a transaction sees all effects of the transactions it depends on",
      adya + ", PL-2+", "G-single: a cycle with one rw dependency"),
    model(
      "prefix", "every snapshot is a prefix of one commit order", cerone,
      "long-fork: two readers see two writes in opposite orders"),
  ]

  private static let views: [ModelGuide] = [
    model(
      "causal-cerone", "a reader that sees a transaction also sees everything that transaction saw",
      cerone,
      "causality-violation: an effect without its cause"),
    model(
      "update-atomic", "read atomic, and no update is lost", cerone, "lost-update"),
    model(
      "read-atomic", "a reader sees all or none of a transaction's writes", cerone,
      "fractured-read: a read sees only part of a transaction"),
    model(
      "monotonic-atomic-view",
      "after a reader sees one write of a transaction, it sees all the others",
      "Bailis et al. 2013", "OTV: an observed transaction vanishes"),
    model(
      "cursor-stability", "a row is not overwritten while a cursor is on it", adya + ", PL-CS",
      "lost-update, G-cursor"),
    model(
      "monotonic-view", "a transaction's view never moves backward", adya + ", PL-2L",
      "G-monotonic"),
    model(
      "monotonic-snapshot-read", "each read uses a snapshot at least as recent as the previous one",
      adya + ", PL-MSR", "G-MSR"),
    model(
      "read-committed", "reads return only committed values, never intermediate ones",
      adya + ", PL-2", "G1: aborted, intermediate or circular reads"),
    model(
      "read-uncommitted", "writes of transactions are not interleaved", adya + ", PL-1",
      "G0: a cycle of writes"),
  ]

  private typealias Entry = (
    name: String, source: String?, needs: HistoryEvidence, breaks: String
  )

  /// Of other objects; the meaning is the checker's summary.
  private static let objects: [Entry] = registers + data + locks

  private static let registers: [Entry] = [
    ("linearizable", "Herlihy and Wing 1990", .realTime, "stale-read"),
    ("sequential", "Lamport 1979", .sessions, "two processes see two orders"),
    ("consistent-prefix", "Terry 2013", .sessions, "an effect without the write before it"),
    ("causal-memory", "Ahamad et al. 1995", .sessions, "an effect without its cause"),
    ("causal-convergence", "Perrin et al. 2016", .sessions, "two winners of one conflict"),
    ("weak-causal", "Bouajjani et al. 2017", .sessions, "a read that misses its cause"),
    ("pram", "Lipton and Sandberg 1988", .sessions, "a process's writes seen out of order"),
    ("session-guarantees", "Terry et al. 1994", .sessions, "any of the four below"),
    ("read-your-writes", "Terry et al. 1994", .sessions, "a process misses its own write"),
    ("monotonic-reads", "Terry et al. 1994", .sessions, "an older value after a newer one"),
    (
      "monotonic-writes", "Terry et al. 1994", .sessions,
      "a process's later write is overwritten by its earlier write"
    ),
    (
      "writes-follow-reads", "Terry et al. 1994", .sessions,
      "a write ordered before a write that its session had read"
    ),
    ("bounded-staleness", "Terry 2013", .realTime, "a read older than the bound"),
    ("no-lost-writes", nil, .realTime, "lost-write"),
    ("no-dirty-reads", nil, [], "dirty-read: a failed write is visible"),
    ("no-lost-updates", nil, [], "two updates of one value"),
    ("converged", nil, .realTime, "regions with different final values"),
    ("uniqueness", nil, [], "one name granted to two clients"),
  ]

  private static let data: [Entry] = [
    ("set", nil, .realTime, "lost, resurrected or unexpected elements"),
    ("set-full", "Jepsen", .realTime, "an acknowledged or observed element that later disappears"),
    (
      "linearizable-set", "Herlihy and Wing 1990", .realTime,
      "a read without an acknowledged element"
    ),
    ("causal-reverse", "Jepsen", .realTime, "a later write without an earlier one"),
    ("g2", "Adya 1999", [], "two conditional inserts that missed each other"),
    ("referential-integrity", nil, [], "a row with a dangling foreign key"),
    ("index-consistency", nil, [], "an index entry without its row"),
    ("counter", nil, .realTime, "a final value that no combination of increments explains"),
    ("counter-bounds", "Jepsen", .realTime, "a value outside the possible range"),
    (
      "linearizable-counter", "Herlihy and Wing 1990", .realTime,
      "a read without an acknowledged add"
    ),
    ("monotonic", "Jepsen", .realTime, "a counter that decreases"),
    ("stock", nil, [], "negative stock"),
    ("bank", "Jepsen", [], "wrong-total"),
    ("exactly-once", nil, .realTime, "applied-twice, never-applied"),
    (
      "list", "Attiya et al. 2016", [],
      "lost, duplicated or unexpected elements, or conflicting orders"
    ),
    ("unique-ids", "Jepsen", [], "a duplicate identifier"),
    ("long-fork", "Jepsen", [], "two readers see two writes in opposite orders"),
    (
      "linearizable-queue", "Herlihy and Wing 1990", .realTime,
      "an unexpected or duplicated element"
    ),
    ("total-queue", nil, .realTime, "lost or duplicated elements"),
    ("at-least-once", "Jepsen's total-queue", .realTime, "lost or unexpected elements"),
  ]

  /// Locks are held by processes, where their holders have no names.
  private static let locks: [Entry] = [
    ("mutual-exclusion", nil, .orders, "two holders at once"),
    ("no-orphaned-locks", nil, .orders, "a released lock that is still held"),
    ("no-abandoned-locks", nil, .orders, "a lock whose holder is gone"),
    ("fencing", "Kleppmann 2016", .realTime, "a stale token that is accepted"),
    (
      "owner-aware-mutex", "Hazelcast, by Jepsen", .orders,
      "a lock released by a client that does not hold it"
    ),
    ("reentrant-mutex", "Hazelcast, by Jepsen", .orders, "two holders at once"),
    ("acquired-permits", "Hazelcast, by Jepsen", .orders, "more permits granted than exist"),
  ]
}
