// The names of what can be promised and checked. A strategy promises some, a scenario expects some,
// a checker decides each; these raw values are the words in scenarios, reports and `--model`.

/// A property that a run either has or has not. One that is not among `all` belongs to a checker of somebody's own:
/// its name is the checker's.
public struct Guarantee: RawRepresentable, Sendable, Hashable, Comparable {
  /// The name in scenarios and reports: "no-lost-writes".
  public let rawValue: String
  /// A guarantee of one's own, by the name that scenarios give it.
  public init(rawValue: String) { self.rawValue = rawValue }

  /// Every operation seems to happen at one instant between its call and its return.
  public static let linearizable = Guarantee(rawValue: "linearizable")
  /// A session sees what it has written.
  public static let readYourWrites = Guarantee(rawValue: "read-your-writes")
  /// A session never sees an older state than it has seen.
  public static let monotonicReads = Guarantee(rawValue: "monotonic-reads")
  /// Everybody sees the writes of a session in their order.
  public static let monotonicWrites = Guarantee(rawValue: "monotonic-writes")
  /// Who sees a write sees what its writer had seen.
  public static let writesFollowReads = Guarantee(rawValue: "writes-follow-reads")
  /// One order of all operations that keeps the order of each process.
  public static let sequential = Guarantee(rawValue: "sequential")
  /// Every read sees a prefix of one order of all writes.
  public static let consistentPrefix = Guarantee(rawValue: "consistent-prefix")
  /// Each process sees causally ordered writes in their order.
  public static let causalMemory = Guarantee(rawValue: "causal-memory")
  /// Causal, and concurrent writes are ordered alike for all.
  public static let causalConvergence = Guarantee(rawValue: "causal-convergence")
  /// Each read is explained by some order of what is causally before it.
  public static let weakCausal = Guarantee(rawValue: "weak-causal")
  /// Each process sees the writes of each other one in their order.
  public static let pram = Guarantee(rawValue: "pram")
  /// No read is older than the strategy's bound, by time and by writes.
  public static let boundedStaleness = Guarantee(rawValue: "bounded-staleness")
  /// All regions end with the same, written, values.
  public static let converged = Guarantee(rawValue: "converged")
  /// No acknowledged write is missing at the end.
  public static let noLostWrites = Guarantee(rawValue: "no-lost-writes")
  /// No element lost, resurrected or invented.
  public static let set = Guarantee(rawValue: "set")
  /// No element of a list lost, doubled or invented, and one order that all reads agree with.
  public static let list = Guarantee(rawValue: "list")
  /// Every increment counted exactly once.
  public static let counter = Guarantee(rawValue: "counter")
  /// Money is neither made nor destroyed.
  public static let bank = Guarantee(rawValue: "bank")
  /// What is known to be in a set stays there.
  public static let setFull = Guarantee(rawValue: "set-full")
  /// No read of a counter is stale.
  public static let counterBounds = Guarantee(rawValue: "counter-bounds")
  /// No read sees what failed or was undone.
  public static let noDirtyReads = Guarantee(rawValue: "no-dirty-reads")
  /// What was enqueued is dequeued, once.
  public static let totalQueue = Guarantee(rawValue: "total-queue")
  /// No identifier is drawn twice.
  public static let uniqueIDs = Guarantee(rawValue: "unique-ids")
  /// A name that many claim is given to one.
  public static let uniqueness = Guarantee(rawValue: "uniqueness")
  /// No more is sold than there was.
  public static let stock = Guarantee(rawValue: "stock")
  /// What refers is never seen without what it refers to.
  public static let referentialIntegrity = Guarantee(rawValue: "referential-integrity")
  /// An index says what its rows say.
  public static let indexConsistency = Guarantee(rawValue: "index-consistency")
  /// Who sees a write sees what had returned before it was called.
  public static let causalReverse = Guarantee(rawValue: "causal-reverse")
  /// Readers agree on the order of writes.
  public static let longFork = Guarantee(rawValue: "long-fork")
  /// A counter that only goes up is never seen to go down.
  public static let monotonic = Guarantee(rawValue: "monotonic")
  /// Of two that insert where they saw nothing, one sees the other.
  public static let g2 = Guarantee(rawValue: "g2")
  /// No two hold a lock at once.
  public static let mutualExclusion = Guarantee(rawValue: "mutual-exclusion")
  /// No lock is still taken that was given back.
  public static let noOrphanedLocks = Guarantee(rawValue: "no-orphaned-locks")
  /// No lock is still taken whose holder is gone.
  public static let noAbandonedLocks = Guarantee(rawValue: "no-abandoned-locks")
  /// Fencing tokens grow, and old ones are refused.
  public static let fencing = Guarantee(rawValue: "fencing")
  /// No two updates start from the same value.
  public static let noLostUpdates = Guarantee(rawValue: "no-lost-updates")
  /// Each operation takes effect once, however often it was sent.
  public static let exactlyOnce = Guarantee(rawValue: "exactly-once")

  /// All that the library's own checkers judge, in the order of lists.
  public static let all: [Guarantee] =
    [.linearizable, .readYourWrites, .monotonicReads, .monotonicWrites, .writesFollowReads] + orders
    + [
      .boundedStaleness, .converged, .noLostWrites, .set, .list, .counter, .bank, .setFull,
      .counterBounds, .noDirtyReads,
    ] + ofApplications + isolation

  /// What depends on how an application uses a strategy: no strategy promises these by itself, though some
  /// come with a model that it promises.
  package static let ofApplications: [Guarantee] = [
    .totalQueue, .uniqueIDs, .uniqueness, .stock, .referentialIntegrity, .indexConsistency,
    .causalReverse, .longFork, .monotonic, .g2, .mutualExclusion, .noOrphanedLocks,
    .noAbandonedLocks, .fencing, .noLostUpdates, .exactlyOnce,
  ]

  /// What one copy of the data that does one thing at a time keeps; a bound needs a number besides.
  public static let ofOneCopy =
    Set(all).subtracting(ofApplications).subtracting([.boundedStaleness])

  /// What nobody has who does not see what he wrote before.
  public static let ofOwnWrites: Set<Guarantee> = [
    .readYourWrites, .sequential, .causalMemory, .causalConvergence, .weakCausal, .pram,
    .strongSessionSerializable, .strongSessionSnapshotIsolation,
  ]

  /// What orders the writes of different keys.
  public static let acrossKeys: Set<Guarantee> = [
    .sequential, .consistentPrefix, .causalMemory, .causalConvergence, .weakCausal, .pram,
    .monotonicWrites, .writesFollowReads,
  ]

  // Isolation of transactions, strongest first.
  /// One order of all transactions, which keeps real time.
  public static let strictSerializable = Guarantee(rawValue: "strict-serializable")
  /// One order of all transactions, which keeps the order of each session.
  public static let strongSessionSerializable = Guarantee(rawValue: "strong-session-serializable")
  /// One order of all transactions.
  public static let serializable = Guarantee(rawValue: "serializable")
  /// Snapshots that hold all that the session has seen and done.
  public static let strongSessionSnapshotIsolation = Guarantee(
    rawValue: "strong-session-snapshot-isolation")
  /// Transactions read from a snapshot; of two that write the same key at once one aborts.
  public static let snapshotIsolation = Guarantee(rawValue: "snapshot-isolation")
  /// Snapshots that need not agree on the order of unrelated transactions.
  public static let parallelSnapshotIsolation = Guarantee(rawValue: "parallel-snapshot-isolation")
  /// What a transaction has read nobody changes until it ends; predicates are not covered.
  public static let repeatableRead = Guarantee(rawValue: "repeatable-read")
  /// Nobody sees half of a transaction.
  public static let readAtomic = Guarantee(rawValue: "read-atomic")
  /// Who has seen a part of a transaction sees all of it from then on.
  public static let monotonicAtomicView = Guarantee(rawValue: "monotonic-atomic-view")
  /// Nobody sees what was not committed, or not yet final.
  public static let readCommitted = Guarantee(rawValue: "read-committed")
  /// Writes of transactions are ordered alike for every key.
  public static let readUncommitted = Guarantee(rawValue: "read-uncommitted")

  /// Promises with what comes with them: workloads that look for one anomaly ask in particular what these
  /// models say in general.
  public static func withConsequences(of promises: Set<Guarantee>) -> Set<Guarantee> {
    let consequences: [(Guarantee, [Guarantee])] = [
      (.strictSerializable, [.causalReverse, .monotonic]), (.serializable, [.g2]),
      (.snapshotIsolation, [.longFork]),
    ]
    return consequences.reduce(promises) { all, rule in
      promises.contains(rule.0) ? all.union(rule.1) : all
    }
  }

  /// Orders of register operations between linearizable and the session guarantees. They cost more than others
  /// to judge, so that a run does only where they are promised or expected.
  public static let orders: [Guarantee] = [
    .sequential, .consistentPrefix, .causalMemory, .causalConvergence, .weakCausal, .pram,
  ]

  /// All that say something about transactions alone.
  public static let isolation: [Guarantee] = [
    .strictSerializable, .strongSessionSerializable, .serializable,
    .strongSessionSnapshotIsolation, .snapshotIsolation, .parallelSnapshotIsolation,
    .repeatableRead, .readAtomic, .monotonicAtomicView, .readCommitted, .readUncommitted,
  ]

  /// What is said of the order in which one client does and sees things. `set` is among them, since a
  /// client removes what it inserted itself, which its region must know of by then.
  public static let ofSessions: Set<Guarantee> = Set(orders).union([
    .readYourWrites, .monotonicReads, .monotonicWrites, .writesFollowReads, .set,
    .strongSessionSerializable, .strongSessionSnapshotIsolation,
  ])

  /// What is left of a strategy's promises for clients that go from one region to another. A strategy
  /// promises a session to clients that stay: what they wrote and saw is in their region. Only where
  /// it is linearizable do all regions show the same moment, and moving makes no difference.
  public static func toMovingClients(_ promises: Set<Guarantee>) -> Set<Guarantee> {
    promises.contains(.linearizable) ? promises : promises.subtracting(ofSessions)
  }

  public static func < (left: Guarantee, right: Guarantee) -> Bool {
    left.rawValue < right.rawValue
  }
}
