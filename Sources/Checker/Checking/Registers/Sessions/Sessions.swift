// The four session guarantees of Terry, Demers, Petersen, Spreitzer, Theimer and Welch, "Session
// Guarantees for Weakly Consistent Replicated Data", 1994, section 3, for each register alone (a
// register shows which write won, not which writes a server knows).
//
// White box: the history knows each write's version, so each pair of one session is compared.
// Black box: a violation is reported only if it is certain. Each guarantee, if it held, would order
// some writes: after writing a a session read b, so a came before b. If those orders form a cycle, or
// the initial value comes after a write, then the guarantee was broken whatever the true order is:
// black box violated implies white box violated. The reverse is not true.
//
// Clients often see that one of several guarantees is broken, and not which. A session that writes a, writes b and
// reads a has missed its own write, or its writes took effect in the other order. So a guarantee holds by itself only if
// it can be kept beside any others that can be kept; else it is unknown, and `session-guarantees`, which is all four
// together, is violated for certain. Others that are broken on a register anyway cast no doubt there.
//
// Where values were written several times, a guarantee holds if it does for some way to choose whose write each read
// saw.

import Histories

/// Which guarantees to judge.
struct Guarantees: OptionSet {
  let rawValue: Int
  static let readYourWrites = Guarantees(rawValue: 1)
  static let monotonicReads = Guarantees(rawValue: 2)
  static let monotonicWrites = Guarantees(rawValue: 4)
  static let writesFollowReads = Guarantees(rawValue: 8)
  static let all: Guarantees = [
    .readYourWrites, .monotonicReads, .monotonicWrites, .writesFollowReads,
  ]

  /// All choices of some of the others, the smaller first.
  var others: [Guarantees] {
    (1...Guarantees.all.rawValue).filter { $0 & rawValue == 0 }
      .sorted { ($0.nonzeroBitCount, $0) < ($1.nonzeroBitCount, $1) }.map(Guarantees.init)
  }

  /// The four, with the names of their checkers.
  static let each: [(guarantee: Guarantees, name: String)] = [
    (.readYourWrites, ReadYourWrites.name), (.monotonicReads, MonotonicReads.name),
    (.monotonicWrites, MonotonicWrites.name), (.writesFollowReads, WritesFollowReads.name),
  ]

  /// The names of their checkers.
  var names: [String] { Self.each.filter { contains($0.guarantee) }.map(\.name) }
}

/// A session never misses a write that it made.
package struct ReadYourWrites: Checker {
  package static let name = "read-your-writes"
  package static let aliases = ["read-my-writes"]
  package static let summary = "a session sees its own writes"
  package init() {}
  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    SessionJudge(Self.name, .readYourWrites, history, facts).verdict(budget)
  }
}

/// A session never misses a write that it has seen.
package struct MonotonicReads: Checker {
  package static let name = "monotonic-reads"
  package static let summary = "a session never sees an older value after a newer one"
  package init() {}
  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    SessionJudge(Self.name, .monotonicReads, history, facts).verdict(budget)
  }
}

/// The writes of a session take effect in its order.
package struct MonotonicWrites: Checker {
  package static let name = "monotonic-writes"
  package static let summary = "a session's writes take effect in the order they were issued"
  package init() {}
  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    SessionJudge(Self.name, .monotonicWrites, history, facts).verdict(budget)
  }
}

/// A session's writes take effect after the writes that it had seen.
package struct WritesFollowReads: Checker {
  package static let name = "writes-follow-reads"
  package static let aliases = ["session-causality"]
  package static let summary = "a session's writes are ordered after the writes it has read"
  package init() {}
  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    SessionJudge(Self.name, .writesFollowReads, history, facts).verdict(budget)
  }
}

/// All four at once, register by register.
package struct SessionGuarantees: Checker {
  package static let name = "session-guarantees"
  package static let summary = "all four session guarantees hold for each register"
  package init() {}
  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    SessionJudge(Self.name, .all, history, facts).verdict(budget)
  }
}

/// Judges some of the guarantees on all registers of a history.
struct SessionJudge {
  let name: String
  let guarantees: Guarantees
  let facts: Facts
  /// The history, or the part of it that is being checked.
  private var history: History
  /// The first read of a value that no operation wrote, in words.
  private var invention: String?
  private var findings = Findings()
  private var judged = 0
  private var unknown: String?
  /// How far back the worst step was, by versions and by time since the session knew better.
  private var worst = (versions: 0, time: Int64(0))

  init(_ name: String, _ guarantees: Guarantees, _ history: History, _ facts: Facts) {
    self.name = name
    self.guarantees = guarantees
    self.history = history
    self.facts = facts
  }

  func verdict(_ budget: Budget) -> Verdict {
    var copy = self
    let read = ReadSources(history, facts)
    let latest = read.seeingTheLatest()
    copy.begin(read)
    for group in read.groups.groups(.register) {
      copy.add(SessionSteps(read, group), read, group, latest: latest, budget)
    }
    return copy.conclusion
  }

  /// Goes on with a part of the history that has other keys than the parts before.
  mutating func begin(_ read: ReadSources) {
    history = read.history
    invention = invention ?? read.doubt
  }

  /// Checks one register of the current part.
  /// - Parameter latest: The result of `read.seeingTheLatest()`.
  mutating func add(
    _ steps: SessionSteps, _ read: ReadSources, _ group: Int, latest: ReadSources, _ budget: Budget
  ) {
    let before = findings.count
    if steps.hasVersions { compare(steps, read.groups[group]) }
    if steps.hasVersions, findings.count == before { doubtOpenReads(read, group, latest) }
    // Where a version is missing, what clients saw may still tell.
    let isOpen = !read.open(in: group).isEmpty && !steps.hasVersions
    if steps.lacksVersions || isOpen, findings.count == before {
      infer(steps)
      if isOpen, findings.count == before { choose(read, group, budget) }
    }
  }

  /// The verdict on all registers that were added.
  var conclusion: Verdict {
    let box = history.hasVersions ? "by server-side versions" : "as observed by clients"
    return findings.verdict(
      name, judged: judged, unknown: unknown ?? invention,
      summary: judged == 0
        ? "no session has a relevant pair of operations on one register" : figures + ", \(box)",
      counts: judged == 0 ? [] : counts)
  }

  /// How many of the pairs were out of order, and how far.
  private var figures: String {
    let share =
      """
      \(findings.count) of \(count(judged, "pair")) of operations out of order \
      (\(percent(findings.count, of: judged)))
      """
    guard worst.versions > 0 else { return share }
    return
      """
      \(share), at worst \(count(worst.versions, "version")) behind and \
      \(history.duration(worst.time)) after the session saw a newer version
      """
  }

  private var counts: [Count] {
    [
      Count("pairs", judged), Count("violations", findings.count),
      Count("worst-versions", worst.versions), Count("worst-time", worst.time),
    ]
  }

  /// White box: compares each step with the latest version that the session must not fall behind.
  private mutating func compare(_ steps: SessionSteps, _ rows: ArraySlice<Int32>) {
    // The versions of the register's writes, ascending. Only a violation needs them.
    var versions: [Version]?
    func judge(_ step: Int, after earlier: Int?, _ guarantee: Guarantees) {
      guard guarantees.contains(guarantee), let earlier else { return }
      judged += 1
      guard isOutOfOrder(steps.all[step], after: steps.all[earlier], guarantee) else { return }
      let sorted = versions ?? writtenVersions(rows)
      versions = sorted
      note(steps.all[step], after: steps.all[earlier], guarantee, sorted)
    }
    let (starts, positions) = (steps.byProcess.starts, steps.byProcess.positions)
    for session in 0..<starts.count - 1 where starts[session + 1] - starts[session] > 1 {
      var written: (step: Int?, version: Version) = (nil, .initial)
      var read = written
      for place in starts[session]..<starts[session + 1] {
        let step = Int(positions[place])
        guard let version = steps.all[step].version else { continue }
        let isWrite = steps.all[step].isWrite
        judge(step, after: written.step, isWrite ? .monotonicWrites : .readYourWrites)
        judge(step, after: read.step, isWrite ? .writesFollowReads : .monotonicReads)
        if isWrite {
          if version > written.version { written = (step, version) }
        } else if version > read.version {
          read = (step, version)
        }
      }
    }
  }

  private func writtenVersions(_ rows: ArraySlice<Int32>) -> [Version] {
    rows.compactMap {
      history.writtenValue(of: Int($0)) == nil ? nil : history.version(of: Int($0))
    }
    .sorted()
  }

  /// A read of a repeated value that tells no version was not compared. It is right if it saw the latest write.
  private mutating func doubtOpenReads(_ read: ReadSources, _ group: Int, _ latest: ReadSources) {
    let open = read.open(in: group).map { Int($0.row) }
    guard
      let row = open.first(where: {
        history.functions[$0] == .read && history.version(of: $0) == nil
      })
    else { return }
    var trial = self
    let steps = SessionSteps(latest, group)
    trial.compare(steps, read.groups[group])
    if steps.lacksVersions { trial.infer(steps) }
    guard trial.findings.count > findings.count || trial.unknown != unknown else { return }
    unknown =
      unknown
        ?? """
        \(history.reference(to: row)) reports no version for a value that was written more than \
        once
        """
  }

  /// Whether a step is behind an earlier one of its session. Both have versions.
  private func isOutOfOrder(
    _ step: SessionStep, after earlier: SessionStep, _ guarantee: Guarantees
  )
    -> Bool
  {
    guard let version = step.version, let floor = earlier.version else { return false }
    guard version >= floor, guarantee == .writesFollowReads else { return version < floor }
    // The session read this write before making it. Of a value that was written several times, the version identifies the write.
    return earlier.write.map { $0 == step.row }
      ?? (version == floor && history.values[earlier.row] == history.values[step.row])
  }

  private mutating func note(
    _ step: SessionStep, after earlier: SessionStep, _ guarantee: Guarantees, _ versions: [Version]
  ) {
    guard let version = step.version, let floor = earlier.version else { return }
    let back = firstIndex(in: versions, above: floor) - firstIndex(in: versions, above: version)
    worst.versions = max(worst.versions, back)
    worst.time = max(worst.time, history.calls[step.row] &- history.returns[earlier.row])
    // A read whose own version was not told has that of the write which it saw.
    let told = history.version(of: earlier.row) == nil ? earlier.write : nil
    findings.add(
      Anomaly(
        SessionJudge.anomaly(guarantee),
        [earlier.row, step.row, told, step.write, earlier.reader, step.reader].compactMap { $0 },
        of: history, because: .olderInSession(operation: .row(step.row), than: .row(earlier.row))))
  }

  static func anomaly(_ guarantee: Guarantees) -> String {
    switch guarantee {
    case .readYourWrites: "missed-own-write"
    case .monotonicReads: "read-went-back"
    case .monotonicWrites: "writes-out-of-order"
    case .writesFollowReads: "write-before-its-cause"
    default: "session-cycle"
    }
  }

  /// Black box: looks for cycles in the order that the guarantees would require.
  private mutating func infer(_ steps: SessionSteps) {
    let orders = SessionOrders(steps, guarantees)
    judged += orders.pairs
    for (guarantee, earlier, later) in orders.emptyReads {
      findings.add(
        Anomaly(
          SessionJudge.anomaly(guarantee), earlier + [later], of: history,
          because: .initialInSession(read: .row(later))))
    }
    for cycle in orders.graph.cycles() {
      let shown = anomaly(cycle, orders, steps, guarantees)
      findings.add(shown)
    }
    guard unknown == nil, findings.count == 0, let (others, cycle, orders) = doubt(steps) else {
      return
    }
    let shown = anomaly(cycle, orders, steps, guarantees)
    unknown =
      ([name] + others.names).joined(separator: " or ")
      + " is violated, but the history does not show which: "
      + shown.explanation.joined(separator: "; ")
  }

  /// The fewest other guarantees that can be kept, but not together with this one; see the top of the file.
  private func doubt(
    _ steps: SessionSteps
  ) -> (others: Guarantees, cycle: [OrderGraph.Link], orders: SessionOrders)? {
    func canBeKept(_ some: Guarantees) -> Bool { SessionOrders(steps, some).graph.cycles().isEmpty }
    guard guarantees != .all, !canBeKept(.all) else { return nil }
    for others in guarantees.others where canBeKept(others) {
      let orders = SessionOrders(steps, guarantees.union(others))
      // Among writes with versions those have told which guarantee it is.
      let cycle = orders.graph.cycles().first { cycle in
        cycle.compactMap { orders.write(of: $0.source) }.contains { history.version(of: $0) == nil }
      }
      if let cycle { return (others, cycle, orders) }
    }
    return nil
  }

  /// Judges a register whose open reads, while they say nothing, break no guarantee.
  private mutating func choose(_ read: ReadSources, _ group: Int, _ budget: Budget) {
    var likely = read
    for open in read.open(in: group) {
      likely.choose(open.source(0) ?? ReadSources.nothing, for: open)
    }
    let pairs = SessionOrders(SessionSteps(likely, group), guarantees).pairs
    judged += max(0, pairs - SessionOrders(SessionSteps(read, group), guarantees).pairs)
    let (rows, key) = (read.groups[group], read.groups.keys[group])
    guard pairs > 0, !Linearizable.fits(history, rows, key, facts, budget) else { return }
    switch decide(read, group, budget) {
    case .holds: break
    case .unknown:
      unknown =
        unknown
          ?? """
          values were written more than once, and no conclusive matching of reads to writes was \
          found
          """
    case .violated:
      let shown = noChoice(read, group, budget)
      findings.add(shown)
    }
  }

  /// Tries all ways to choose whose write each read of a register saw.
  private func decide(_ read: ReadSources, _ group: Int, _ budget: Budget) -> Validity {
    let open = read.open(in: group)
    return read.search(open, cost: read.groups[group].count, budget) { chosen in
      let steps = SessionSteps(chosen, group)
      let orders = SessionOrders(steps, guarantees)
      guard orders.emptyReads.isEmpty, orders.graph.cycles().isEmpty else { return .violated }
      return doubt(steps) == nil ? .holds : .unknown
    }
  }

  /// A few operations of a register that break a guarantee whichever writes the reads saw.
  private func noChoice(_ read: ReadSources, _ group: Int, _ budget: Budget) -> Anomaly {
    let short = Budget(steps: 20_000, deadline: budget.deadline)
    let rows = SharedWrites(read).shrink(read.groups[group].map(Int.init), budget) { rows in
      let read = ReadSources(history.part(rows), facts)
      return read.groups.groups(.register).contains { decide(read, $0, short) == .violated }
    }
    return Anomaly(
      SessionJudge.anomaly(guarantees), rows, of: history,
      because: .whicheverWasRead(breaks: name))
  }

  private func anomaly(
    _ cycle: [OrderGraph.Link], _ orders: SessionOrders, _ steps: SessionSteps,
    _ guarantees: Guarantees
  ) -> Anomaly {
    let writes = cycle.compactMap { orders.write(of: $0.source) }
    let causes = cycle.filter { $0.row >= 0 }.flatMap { link in
      [link.row, steps.read(of: orders.write(of: link.source), before: link.row) ?? link.row]
    }
    return Anomaly(
      SessionJudge.anomaly(guarantees), writes + causes, of: history,
      because: .circular(members: writes.map(history.value)))
  }
}
