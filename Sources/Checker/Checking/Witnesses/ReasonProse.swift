// The sentences of reasons: the one place where the English of a finding is written.

import Histories

extension Anomaly {
  /// Why the operations contradict each other, a sentence a step.
  package var sentences: [String] {
    reasons.flatMap { reason in
      guard case .cycle(let steps) = reason else { return [sentence(reason)] }
      return steps.dropLast().map { "Then \(clause($0))" }
        + steps.suffix(1).map { "However, \(clause($0)): a contradiction" }
    }
  }

  /// The argument in one line; the steps of a cycle say nothing one by one.
  package var conclusion: String? {
    switch reasons.last {
    case .cycleIf, .otherCases:
      "every version order creates a cycle among \(count(rows.count, "transaction"))"
    case let last: last.map(sentence)
    }
  }

  /// One switch over all reasons and their values takes the compiler seconds to check.
  private func sentence(_ reason: Reason) -> String {
    switch reason {
    case .unwritten, .readTooEarly, .aborted, .intermediate, .uncommitted, .repeated, .resurrected,
      .siblings, .internallyInconsistent, .unlessInitial, .missing, .tooFewCopies, .differentOrders,
      .replacedByOlder, .vanished, .observedThenMissed, .unrepeatable, .sawLaterMissedEarlier,
      .sawLess, .olderInSession, .initialInSession, .stale, .fork, .diverged, .sameBase,
      .overwritten, .dirtyUpdate, .phantomSkew:
      prose(aboutValues: reason)
    case .older, .derived, .versionOrder, .listOrder, .listedBefore, .appendedLater,
      .incompatibleLists, .incompatibleSets, .misplaced, .putAfterOthers, .twoPredecessors,
      .writesShareVersion, .valuesShareVersion, .versionAgainstTime, .precedes, .reversedByReads,
      .overwrittenBefore, .readBefore, .knewOf, .sawNothingAfter, .inView, .given, .cycle, .cycleIf,
      .otherCases, .circular, .eachExpectedAnother, .contradiction, .noOrder, .noLinearization,
      .linearized, .whicheverWasRead:
      prose(aboutOrders: reason)
    case .outOfBounds, .noSum, .tooFewIncrements, .tooManyIncrements, .nilBalance, .negativeBalance,
      .missingAccounts, .wrongTotal, .oversold, .negativeStock, .undelivered, .takenAndLeft,
      .overtaken, .leftBehind, .notEmpty, .twoHolders, .heldByNobody, .heldAfterRelease,
      .heldUnknowingly, .tokenOutOfOrder, .bothGot, .unclaimed, .twoWinners, .dangling, .unindexed,
      .danglingEntry:
      prose(aboutApplications: reason)
    case .stated(let words): words
    }
  }

  private func prose(aboutValues reason: Reason) -> String {
    switch reason {
    case .unwritten(let read, let value):
      "\(saw(read, value)), which \(unwritten(value, takenBy: read))"
    case .readTooEarly(let read, let value, let write):
      "\(saw(read, value)) before "
        + (read == write
          ? "it \(verb(value, by: write)) that value itself"
          : "\(self[write]) \(verb(value, by: write)) it")
    case .aborted(let read, let value, let write):
      "\(saw(read, value, of: write)), but \(self[write]) failed"
    case .intermediate(let read, .element(let key, let value), let write):
      "\(self[read])'s list ends in \(self[write])'s \(change(.element(key, value))), which was not its last append to it"
    case .intermediate(let read, let value, let write):
      "\(saw(read, value, of: write)) and then overwrote"
    case .uncommitted(let value):
      "\(self[value]) was read but never committed: it is absent from every final read"
    case .repeated(let value, let number, let writes):
      """
      \(self[value]) \(operations.functions.contains(.dequeue) ? "was dequeued" : "appears") \
      \(times(number))
      """
        + writes.text { ", but was added \(times($0))" }
    case .resurrected(_, let value, _):
      "\(self[value]) is still present, although it was removed after every insert of it"
    case .siblings(_, 1): "the read returned a one-element collection instead of a single value"
    case .siblings: "a register holds one value, not several"
    case .internallyInconsistent(let read, let value, let own?):
      "\(saw(read, value)), though it had earlier read or written \(self[own])"
    case .internallyInconsistent(let read, let key, nil):
      "\(self[read]) read a list of \(self[key]) that contradicts its own earlier reads and appends"
    case .unlessInitial(let reason, let value):
      "\(sentence(reason)); if registers start at \(self[value]), pass --initial \(self[value])"

    case .missing(let write, let value, _):
      "\(self[value ?? write]) was acknowledged but is missing from the final read"
    case .tooFewCopies(let read, let value, let number, let writes):
      "\(self[value]) was acknowledged \(times(writes)), but \(self[read]) has it \(times(number))"
    case .differentOrders(let one, let other):
      "\(self[one]) and \(self[other]) have the same elements in different orders"
    case .replacedByOlder(let write, let older):
      "\(self[write]) was acknowledged, but the final value is the older \(self[older])"
    case .vanished(let value, let knower, let first):
      "\(self[value]) was \(function(of: knower) == .read ? "seen by \(self[knower])" : "acknowledged"), "
        + "yet \(self[first]) and all later reads miss it"
    case .observedThenMissed(let read, let write, let observed, let missed, let instead?):
      "\(saw(read, observed, of: write)), and after that \(self[instead]), which is older than "
        + "\(self[write])'s \(self[missed])"
    case .observedThenMissed(let read, let write, let observed, let missed, nil):
      "\(saw(read, observed, of: write)), and after that a list without its \(change(missed))"
    case .unrepeatable(let read, let first, let second, let write):
      "\(saw(read, first)) and then \(self[second]): \(self[write]) came both before and after it"
    case .sawLaterMissedEarlier(let read, let later, let missed):
      "\(self[read]) saw \(self[later]) and missed \(self[missed]), which had returned before "
        + "\(self[later]) was called"
    case .sawLess(let read, let other):
      "\(self[read]) was called after \(self[other]) had returned, but read a smaller value"
    case .olderInSession(let operation, let other):
      "\(self[operation]) has an older version than \(self[other]) of the same session"
    case .initialInSession(let read):
      "\(self[read]) saw the initial value, although its session had already seen a newer value"
    case .stale(let read, let writes, let age):
      """
      \(count(writes, "newer write")) had returned before \(self[read]) was called, the first of \
      them \(self[age]) earlier
      """
    case .fork(let one, let its, let other, let others):
      """
      \(self[one]) saw the write of \(self[its]) but not the write of \(self[others]), and \
      \(self[other]) saw the opposite: no order of the two writes explains both
      """
    case .diverged(let one, let other, let key):
      "\(region(of: one)) and \(region(of: other)) disagree on the final value of \(self[key])"

    case .sameBase(let one, let other, let base):
      "\(self[one]) and \(self[other]) both started from \(self[base]): one update is lost"
    case .overwritten(let write, let lost, let update, let value):
      "\(self[update]) read the key without \(self[write])'s \(change(lost)), and then \(wrote(value)): "
        + "one update is lost"
    case .dirtyUpdate(let write, let value, let failed, let base):
      "\(self[write]) \(wrote(value)) on top of \(self[failed])'s \(change(base)), but \(self[failed]) failed"
    case .phantomSkew(_, _, let key):
      (key.map { "both inserted after finding no row for \(self[$0])" }
        ?? "neither saw the other's insert")
        + ", but in a serial order the second would see the first"
    default: preconditionFailure("a reason is in the wrong group")
    }
  }

  private func prose(aboutOrders reason: Reason) -> String {
    switch reason {
    case .older(let value, let other, let because):
      """
      \(self[value]) must precede \(self[other]), because \
      \(because.flatMap(why) ?? "it is the initial value")
      """
    case .derived(let value):
      "\(self[value]) was derived from the previous value by compare-and-set"
    case .versionOrder(let earlier, let later, let assumption, let shownBy):
      order(self[earlier], self[later], by: assumption, shownBy.map { self[$0] })
    case .listOrder(let read, let key, let elements):
      "\(self[read]) shows the order of appends to \(self[key]): \(elements.count > 12 ? "... " : "")"
        + elements.suffix(12).map(operations.name(ofValue:)).joined(separator: " ")
    case .listedBefore(let read, let first, let second):
      "\(self[read]) has \(self[first]) before \(self[second])"
    case .appendedLater(let read, let key, let first, let second):
      "\(self[read]) shows that \(self[second]) appended to \(self[key]) after \(self[first])"
    case .incompatibleLists(let one, let other, let key):
      """
      \(self[one])\(one == other ? "" : " and \(self[other])") read lists of \(self[key]) where \
      neither is a prefix of the other
      """
    case .incompatibleSets(_, _, let value):
      "neither set contains the other: \(self[value]) is only in the smaller set"
    case .misplaced(_, let piece): "no operation could have written \(self[piece]) at that position"
    case .putAfterOthers: "a put replaces the whole value, so nothing can precede it"
    case .twoPredecessors(let write, let one, let other):
      """
      \(self[write]) appended \(answer(of: write)) once, but reads show it both after \
      \(self[one]) and after \(self[other])
      """
    case .writesShareVersion(_, _, let version):
      "both writes were acknowledged, and both have version \(version.major).\(version.minor)"
    case .valuesShareVersion(_, _, let version):
      "both have version \(version.major).\(version.minor), with different values"
    case .versionAgainstTime(let earlier, let later, let times, let all):
      """
      \(self[later]) came after \(self[earlier]) and was read, but has the older version; this \
      affects \(times) of \(all) writes, although all responses are linearizable
      """

    case .precedes(let step): clause(step)
    case .reversedByReads(let step):
      "the values read imply that \(self[step.after]) must come before \(self[step.before])"
        + why(step).text { ", but \($0)" }
    case .overwrittenBefore(let write, let read, let other):
      """
      \(self[write]) comes before \(self[read]), which saw \(self[other]) instead, so \
      \(self[write]) comes before \(self[other])
      """
    case .readBefore(let read, let seen, let write):
      "\(self[read]) saw \(seen.map { self[$0] } ?? "the initial value") and not \(self[write]), "
        + "which is newer, so \(self[read]) comes before \(self[write])"
    case .knewOf(let read, let write, let key, let other?, let path):
      """
      \(self[read]) read \(self[key]) from \(self[other]), although it depends on \(self[write]), \
      which also wrote that key (\(path.compactMap(why).joined(separator: ", ")))
      """
    case .knewOf(let read, let write, let key, nil, let path):
      "\(self[read]) depends on \(self[write]), which wrote \(self[key]), but read the initial state "
        + "(\(path.compactMap(why).joined(separator: ", ")))"
    case .sawNothingAfter(let write, let read):
      "\(self[write]) comes before \(self[read]), which read the initial state"
    case .inView(let process, let reason): "for \(self[process]), \(sentence(reason))"
    case .given(let assumption, let reason): "given \(assumption.words), \(sentence(reason))"

    case .cycle(let steps): "a cycle of \(count(steps.count, "transaction"))"
    case .cycleIf(let supposed, let steps):
      condition(supposed) + steps.map(clause).joined(separator: "; and ") + ": a contradiction"
    case .otherCases: "and so on for all other orders"
    case .circular(let members):
      (members + members.prefix(1)).map { self[$0] }.joined(separator: " precedes ") + ": a cycle"
    case .eachExpectedAnother: "each compare-and-set expected a value that another wrote: a cycle"
    case .contradiction: "their reads and writes form a dependency cycle"
    case .noOrder(let stuck, let unshown, let fromAnyValue):
      "\(noOrder(unshown))\(fromAnyValue ? ", from any initial register value," : "") explains "
        + (stuck.map(event) ?? "all their results")
    case .noLinearization(let stuck, let states, let others):
      "no linearization of these operations allows \(self[stuck]) to complete\(deadline(of: stuck))"
        + (others == 0
          ? "" : ", whether or not any of \(count(others, "other operation")) had happened")
        + ": before that operation, \(states.joined(separator: ", or "))"
    case .linearized(let number):
      "the \(count(number, "operation")) that returned earlier can be linearized"
    case .whicheverWasRead(let model):
      "whichever write each of these reads saw, \(model) is violated"
    default: preconditionFailure("a reason is in the wrong group")
    }
  }

  private func prose(aboutApplications reason: Reason) -> String {
    switch reason {
    case .outOfBounds(let read, let least, let most):
      """
      \(self[read]) should have read \
      \(least == most ? "\(least)" : "a value between \(least) and \(most)")
      """
    case .noSum(let read, let increments?, let known?):
      """
      \(known) was acknowledged, and adding any subset of \(count(increments, "other increment")) \
      cannot produce \(answer(of: read))
      """
    case .noSum(let read, let increments?, nil):
      "no subset of the \(count(increments, "increment")) sums to \(answer(of: read))"
    case .noSum(let read, nil, _): "no number of increments sums to \(answer(of: read))"
    case .tooFewIncrements(let read, let happened):
      "in every order \(count(happened, "increment")) had happened when \(self[read]) was called"
    case .tooManyIncrements(let read, let called):
      "no more than \(count(called, "increment")) had been called when \(self[read]) returned"
    case .nilBalance: "an account has a null balance"
    case .negativeBalance(_, let balance):
      "an account has a balance of \(balance) (--allow-negative permits it)"
    case .missingAccounts(_, let found, let all, let sum, let total):
      "the read returned \(found) of \(all) accounts, which hold \(sum) of \(total)"
    case .wrongTotal(_, let sum, let total, nil):
      "the accounts hold \(sum), not the expected total of \(total)"
    case .wrongTotal(let read, let sum, let total, let usual?):
      """
      the accounts hold \(sum) in \(self[read]) and \(total) in \(self[usual]), which is the most \
      common total; set the expected total with --total
      """
    case .oversold(let sold, let instant, let supply):
      "\(sold) were sold by \(self[instant]), but the stock was at most \(supply)"
    case .negativeStock: "stock cannot be negative"

    case .undelivered(let value, 1, _, let unknown):
      """
      \(self[value]) was acknowledged and never dequeued, but is missing from the \
      queue\(despite(unknown))
      """
    case .undelivered(let value, let enqueued, let taken, let unknown):
      """
      \(self[value]) was acknowledged \(times(enqueued)) and dequeued \(times(taken)), but too \
      few copies remain in the queue\(despite(unknown))
      """
    case .takenAndLeft(let read, let value, let taken, let left, let enqueued):
      """
      \(self[value]) was enqueued \(times(enqueued)) and dequeued \(times(taken)), but \
      \(self[read]) still finds it in the queue \(times(left))
      """
    case .overtaken(let value, let other):
      "\(self[value]) was enqueued before \(self[other]), but dequeued after it"
    case .leftBehind(let value, let other, let unknown):
      """
      \(self[other]) was dequeued, but \(self[value]), which was enqueued earlier, was \
      not\(despite(unknown))
      """
    case .notEmpty(let dequeue, let values):
      "\(self[dequeue]) found the queue empty, although "
        + """
        \(values.count == 1 ? self[.value(values[0])] : "one of \(operations.shown(values))") \
        was in the queue throughout
        """

    case .twoHolders(let lock, let instant):
      "from \(self[instant]) onward, both clients held the lock on \(self[lock])"
    case .heldByNobody(let read): "\(self[read]) finds the lock held, but no client acquired it"
    case .heldAfterRelease(let read, let release):
      "\(self[release]) released the lock, but \(self[read]) finds it still held"
    case .heldUnknowingly(_, let acquire):
      """
      the holder requested the lock again in \(self[acquire]), so it does not know that it holds \
      the lock
      """
    case .tokenOutOfOrder(let older, let newer):
      "token \(answer(of: older)) was \(function(of: older) == .acquire ? "issued" : "accepted") "
        + "after token \(answer(of: newer))"
    case .bothGot(let one, _, let value):
      "both received \(function(of: one) == .acquire ? "token " : "")\(self[value])"
    case .unclaimed(let read):
      "\(self[read]) read \(answer(of: read)), but no claim by that client could have succeeded"
    case .twoWinners(let key, let one, let other):
      "\(self[key]) was granted to both \(self[one]) and \(self[other])"
    case .dangling(_, let value, let missing):
      "\(self[value]) is present, but references missing \(operations.names(ofValues: missing))"
    case .unindexed(_, let record): "record \(record) has no index entry"
    case .danglingEntry(_, let record): "the index entry points to missing record \(record)"
    default: preconditionFailure("a reason is in the wrong group")
    }
  }

  private func noOrder(_ unshown: Int) -> String {
    guard operations.count + unshown > 1 else { return "nothing" }
    let others = unshown == 0 ? "" : " and \(count(unshown, "other"))"
    return "no order of these \(operations.count) operations\(others)"
  }

  // MARK: Dependencies

  /// "T1 < T2, because ...".
  private func clause(_ step: Dependency) -> String {
    "\(self[step.before]) < \(self[step.after])" + why(step).text { ", because \($0)" }
  }

  private func why(_ step: Dependency) -> String? {
    let (first, second) = (self[step.before], self[step.after])
    switch (step.kind, step.earlier, step.later) {
    case (.process, _, _):
      let process = place(of: step.before).map { self[.process(operations.processes[$0])] }
      return "\(process ?? "one process") executed \(first) before \(second)"
    case (.realtime, _, _):
      let returned = place(of: step.before).text {
        " at \(operations.time(operations.returns[$0]))"
      }
      let called = place(of: step.after).text { " at \(operations.time(operations.calls[$0]))" }
      return "\(first) returned\(returned), before \(second) was called\(called)"
    case (.commitOrder, _, _): return step.ground.map(sentence)
    case (.wr, let version?, _): return saw(step.after, version, of: step.before)
    case (.wr, nil, _):
      return "\(second) read \(place(of: step.before) == nil ? "it" : "from \(first)")"
    case (.rw, nil, _) where place(of: step.after) == nil: return "\(first) read an earlier version"
    case (.ww, .element(_, let earlier), .element(let key, let later)):
      return
        "\(second) appended \(self[.value(later)]) after \(first) \(wrote(.element(key, earlier)))"
    case (.rw, .prefix(let key, 0), .element(_, let value)):
      return
        "\(first) observed the initial state of \(self[.key(key)]), which \(second) changed by "
        + "appending \(self[.value(value)])"
    case (.rw, _, .element(let key, let value)):
      return "\(first) did not observe \(second)'s \(change(.element(key, value)))"
    case (_, let earlier?, let later?):
      return
        "\(first) \(step.kind == .ww ? "wrote" : "read") \(self[earlier]), and \(second) wrote "
        + "\(self[later]), which comes later"
    default: return nil
    }
  }

  /// "If key x = 1 came before key x = 2, then ".
  private func condition(_ supposed: [Reason]) -> String {
    let orders: [String] = supposed.compactMap {
      guard case .older(let value, let other, _) = $0 else { return nil }
      return "\(self[value]) came before \(self[other])"
    }
    return "If \(orders.joined(separator: " and ")), then "
  }

  private func order(
    _ earlier: String, _ later: String, by assumption: Reason.Assumption, _ names: [String]
  ) -> String {
    let (first, last) = (names[0], names[names.count - 1])
    return switch assumption {
    case .writesFollowReads: "\(first) wrote \(later) after it had read \(earlier)"
    case .told:
      "\(first) wrote \(earlier), and the database reported that \(last)'s \(later) came after it"
    case .sequential:
      """
      one process executed \(first), which ended with \(earlier), before \(last), which observed \
      \(later)
      """
    case .linearizable:
      "\(first), which ended with \(earlier), completed before \(last), which observed \(later)"
    }
  }

  // MARK: What operations did

  /// "row 3 read 7", "T1 observed 3 in key x".
  private func saw(_ read: Term, _ value: Term) -> String {
    let verb =
      switch (function(of: read), value) {
      case (.compareAndSet, _): "expected"
      case (.dequeue, _): "dequeued"
      case (_, .element): "observed"
      default: "read"
      }
    return "\(self[read]) \(verb) \(self[value])"
  }

  /// The same with who wrote it.
  private func saw(_ read: Term, _ value: Term, of write: Term) -> String {
    if case .element = value { return "\(self[read]) observed \(self[write])'s \(change(value))" }
    return "\(saw(read, value)), which \(self[write]) \(verb(value, by: write))"
  }

  /// "wrote key x = 3", "appended 3 to key x".
  private func wrote(_ version: Term) -> String {
    guard case .element(let key, let value) = version else { return "wrote \(self[version])" }
    return "appended \(self[.value(value)]) to \(self[.key(key)])"
  }

  /// "write of key x = 3", "append of 3 to key x".
  private func change(_ version: Term) -> String {
    guard case .element(let key, let value) = version else { return "write of \(self[version])" }
    return "append of \(self[.value(value)]) to \(self[.key(key)])"
  }

  private func verb(_ value: Term, by write: Term) -> String {
    switch (function(of: write), value) {
    case (.insert, _): "inserted"
    case (.enqueue, _): "enqueued"
    case (.append, _), (_, .element): "appended"
    default: "wrote"
    }
  }

  private func unwritten(_ value: Term, takenBy read: Term) -> String {
    switch function(of: read) {
    case .dequeue: "no operation enqueued"
    // It may have written the same itself.
    case .compareAndSet: "no other operation wrote"
    default: "no operation \(verb(value, by: read))"
    }
  }

  /// "that process 3 read 7 from key x (row 12, done at 410)".
  private func event(_ operation: Term) -> String {
    guard let place = place(of: operation) else { return self[operation] }
    return "that \(operations.describe(place)) "
      + "(\(self[operation]), completed at \(operations.time(operations.returns[place])))"
  }

  private func deadline(of operation: Term) -> String {
    guard operations.evidence.contains(.realTime) else { return "" }
    return place(of: operation).text { " by \(operations.time(operations.returns[$0]))" }
  }

  private func answer(of operation: Term) -> String { place(of: operation).text(operations.answer) }

  private func function(of operation: Term) -> Function? {
    place(of: operation).map { operations.functions[$0] }
  }

  private func region(of operation: Term) -> String {
    place(of: operation).flatMap(operations.regionName) ?? self[operation]
  }

  private func despite(_ unknownDequeues: Int) -> String {
    unknownDequeues == 0
      ? ""
      : """
      , even if \(count(unknownDequeues, "dequeue")) of unknown outcome each removed another \
      element
      """
  }

  private func times(_ number: Int) -> String {
    number == 1 ? "once" : number == 2 ? "twice" : "\(number) times"
  }

  // MARK: Terms

  private subscript(term: Term) -> String {
    switch term {
    case .row: place(of: term).map(name(of:)) ?? "another operation"
    case .writer(let version): "the transaction that \(wrote(version))"
    case .process(let process): "process \(operations.name(ofProcess: process))"
    case .key(let key): "key \(operations.name(of: key))"
    case .value(let value): operations.name(ofValue: value)
    case .values(let values): operations.shown(values)
    case .text(let text): "\"\(text)\""
    case .initialValue(let value): "the initial value \(self[value])"
    case .block(let first) where operations.shapes.contains(.string):
      "\(self[first]) and the values appended to it"
    case .block(let first): "\(self[first]) and the values derived from it by compare-and-set"
    case .version(let key, let value): "\(self[.key(key)]) = \(self[.value(value)])"
    case .initialState(let key): "the initial state of \(self[.key(key)])"
    case .element(let key, let value): "\(self[.value(value)]) in \(self[.key(key)])"
    case .prefix(let key, 0): "the empty list of \(self[.key(key)])"
    case .prefix(let key, let length): "the first \(count(length, "element")) of \(self[.key(key)])"
    case .instant(let ticks):
      (operations.ticksPerSecond > 0 ? "" : "time ") + operations.time(ticks)
    case .duration(let ticks): operations.duration(ticks)
    }
  }
}

extension Reason.Assumption {
  fileprivate var words: String {
    switch self {
    case .told: "the versions that the database reported"
    case .writesFollowReads: "that writes follow reads in each transaction"
    case .sequential: "that each key is sequentially consistent"
    case .linearizable: "that each key is linearizable"
    }
  }
}

extension Optional {
  /// A part of a sentence that is left out where there is nothing to say.
  fileprivate func text(_ words: (Wrapped) -> String) -> String { map(words) ?? "" }
}
