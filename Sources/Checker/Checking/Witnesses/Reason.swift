// Why some operations contradict each other, as data. Checkers say it in these terms, and each medium renders them: the
// sentences are in ReasonProse.swift, and JSON has the names and labels that stand here. Elle keeps its explanations
// apart from their text in the same way: Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental
// Observations", 2020.

import Histories

/// One step of the argument of an anomaly.
package indirect enum Reason: Sendable, Equatable {
  // MARK: What was read

  /// No other operation that may have happened wrote it.
  case unwritten(read: Term, value: Term)
  /// The read was over before the write began, or came before it in one transaction.
  case readTooEarly(read: Term, value: Term, write: Term)
  /// Only an operation that failed wrote it: G1a.
  case aborted(read: Term, value: Term, write: Term)
  /// Its transaction went on to change it: G1b.
  case intermediate(read: Term, value: Term, write: Term)
  /// No final read has it.
  case uncommitted(value: Term)
  /// It is there, or was taken, more often than it was put in.
  case repeated(value: Term, times: Int, writes: Int?)
  case resurrected(read: Term, value: Term, remove: Term)
  /// A register gave a collection.
  case siblings(read: Term, count: Int)
  /// Against what the same transaction did before: `own`, where one value tells.
  case internallyInconsistent(read: Term, value: Term, own: Term?)
  /// The same would be no anomaly if registers started with that value.
  case unlessInitial(reason: Reason, value: Term)

  // MARK: What was missed

  /// An acknowledged write, of a value where one tells, that a final read lacks.
  case missing(write: Term, value: Term?, read: Term)
  case tooFewCopies(read: Term, value: Term, times: Int, writes: Int)
  case differentOrders(one: Term, other: Term)
  case replacedByOlder(write: Term, older: Term)
  /// Somebody had read or written it, and no read has it from some on.
  case vanished(value: Term, knownBy: Term, missedFrom: Term)
  /// One write of a transaction was seen, and after that another one not: OTV.
  case observedThenMissed(read: Term, write: Term, observed: Term, missed: Term, instead: Term?)
  case unrepeatable(read: Term, first: Term, second: Term, write: Term)
  /// The write that it missed had returned before the one that it saw was called.
  case sawLaterMissedEarlier(read: Term, saw: Term, missed: Term)
  case sawLess(read: Term, than: Term)
  case olderInSession(operation: Term, than: Term)
  case initialInSession(read: Term)
  case stale(read: Term, newerWrites: Int, age: Term)
  /// Each saw the write of its own key and missed that of the other's.
  case fork(one: Term, itsKey: Term, other: Term, otherKey: Term)
  case diverged(one: Term, other: Term, key: Term)

  // MARK: Updates

  case sameBase(one: Term, other: Term, base: Term)
  /// `update` had read the key before `write` changed it: P4.
  case overwritten(write: Term, lost: Term, update: Term, with: Term)
  case dirtyUpdate(write: Term, value: Term, failed: Term, base: Term)
  /// Each inserted where the other had found nothing; under one key, if it is told.
  case phantomSkew(one: Term, other: Term, key: Term?)

  // MARK: Orders of versions

  /// Of values of a register, by the order of two operations on them; by nothing where the first is the initial one.
  case older(value: Term, than: Term, because: Dependency?)
  /// A compare-and-set made it of the value before it.
  case derived(value: Term)
  /// - Parameter shownBy: The transaction that shows it, or the two.
  case versionOrder(earlier: Term, later: Term, by: Assumption, shownBy: [Term])
  case listOrder(read: Term, key: Term, elements: [ValueID])
  case listedBefore(read: Term, first: Term, second: Term)
  /// The second transaction appended after the first.
  case appendedLater(read: Term, key: Term, first: Term, second: Term)
  /// Neither list begins with the other.
  case incompatibleLists(one: Term, other: Term, key: Term)
  /// Neither set holds the other.
  case incompatibleSets(smaller: Term, larger: Term, onlyInSmaller: Term)
  case misplaced(read: Term, piece: Term)
  case putAfterOthers(write: Term, read: Term)
  case twoPredecessors(write: Term, one: Term, other: Term)
  case writesShareVersion(one: Term, other: Term, version: Version)
  case valuesShareVersion(write: Term, read: Term, version: Version)
  /// As with so many of the writes that could be compared.
  case versionAgainstTime(earlier: Term, later: Term, times: Int, of: Int)

  // MARK: Orders of operations

  case precedes(dependency: Dependency)
  /// What reads returned puts the two the other way round.
  case reversedByReads(dependency: Dependency)
  /// `write` comes before the read, which saw another write: so it comes before that one.
  case overwrittenBefore(write: Term, read: Term, saw: Term)
  /// The read saw an older write, or none: so it comes before `write`.
  case readBefore(read: Term, saw: Term?, write: Term)
  /// A read knew of a write by a path of dependencies, and saw another transaction's, or none.
  case knewOf(read: Term, write: Term, key: Term, saw: Term?, path: [Dependency])
  case sawNothingAfter(write: Term, read: Term)
  /// In the order that one process must be able to believe in.
  case inView(of: Term, reason: Reason)
  case given(assumption: Assumption, reason: Reason)

  // MARK: Conclusions

  case cycle(dependencies: [Dependency])
  /// The cycle that there is if versions came in some order, which is a list of `older`.
  case cycleIf(supposed: [Reason], dependencies: [Dependency])
  /// More cases like these than are told.
  case otherCases
  /// Each must come before the next, and the last before the first.
  case circular(members: [Term])
  /// Compare-and-sets none of which can have been the first.
  case eachExpectedAnother(writes: [Term])
  /// The orders that were told before leave none for all.
  case contradiction
  /// No order of the operations shown, and of `unshown` more, explains all of them, or one.
  case noOrder(explains: Term?, unshown: Int = 0, fromAnyValue: Bool = false)
  /// - Parameters:
  ///   - states: What the object can have been before it, as its model describes that.
  ///   - whatever: How many other operations make no difference.
  case noLinearization(stuck: Term, states: [String], whatever: Int = 0)
  /// So many operations before these have linearizations.
  case linearized(operations: Int)
  case whicheverWasRead(breaks: String)

  // MARK: Counters, accounts and stocks

  case outOfBounds(read: Term, least: Int64, most: Int64)
  /// No sum of so many increments, or of any number of them, added to what was acknowledged.
  case noSum(read: Term, increments: Int?, acknowledged: Int64? = nil)
  case tooFewIncrements(read: Term, happened: Int)
  case tooManyIncrements(read: Term, called: Int)
  case nilBalance(read: Term)
  case negativeBalance(read: Term, balance: Int64)
  case missingAccounts(read: Term, found: Int, of: Int, sum: Int128, total: Int128)
  /// - Parameter usual: A read that has the total, where that was taken from the reads.
  case wrongTotal(read: Term, sum: Int128, total: Int128, usual: Term?)
  case oversold(sold: Int64, by: Term, supply: Int64)
  case negativeStock(read: Term)

  // MARK: Queues

  /// - Parameter unknownDequeues: How many may each have taken another.
  case undelivered(value: Term, enqueued: Int, taken: Int, unknownDequeues: Int)
  case takenAndLeft(read: Term, value: Term, taken: Int, left: Int, enqueued: Int)
  case overtaken(value: Term, by: Term)
  case leftBehind(value: Term, by: Term, unknownDequeues: Int)
  case notEmpty(dequeue: Term, values: [ValueID])

  // MARK: Locks, names and references

  case twoHolders(lock: Term, from: Term)
  case heldByNobody(read: Term)
  case heldAfterRelease(read: Term, release: Term)
  case heldUnknowingly(read: Term, acquire: Term)
  /// The operation with the older token came after the one with the newer.
  case tokenOutOfOrder(older: Term, newer: Term)
  case bothGot(one: Term, other: Term, value: Term)
  case unclaimed(read: Term)
  case twoWinners(key: Term, one: Term, other: Term)
  case dangling(read: Term, value: Term, without: [ValueID])
  case unindexed(read: Term, record: Int64)
  case danglingEntry(read: Term, record: UInt64)

  /// In the words of a checker from outside, or of what is no checker.
  case stated(words: String)

  /// By what one version of a register is taken to come before another.
  package enum Assumption: Sendable {
    case told, writesFollowReads, sequential, linearizable
  }
}
