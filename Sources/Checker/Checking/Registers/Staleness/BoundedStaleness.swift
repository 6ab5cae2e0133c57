// Bounded staleness: no read returns a value that was replaced longer ago, or by more writes, than a bound allows.
// Terry, "Replicated Data Consistency Explained Through Baseball", 2013, section 3; by versions it is k-staleness of
// Bailis, Venkataraman, Franklin, Hellerstein and Stoica, "Probabilistically Bounded Staleness for Practical Partial
// Quorums", 2012, and Azure Cosmos DB offers both. Staleness.swift says what is newer, and measures.

import Histories

/// How stale a read may be.
public enum StalenessBound: Sendable, Equatable {
  /// The maximum age, in ticks of the history's clock.
  case ticks(Int64)
  /// The maximum number of newer writes that a read may miss.
  case versions(Int64)

  private static let units: [(name: String, perSecond: Int64, seconds: Int64)] = [
    ("ns", 1_000_000_000, 1), ("us", 1_000_000, 1), ("ms", 1_000, 1), ("s", 1, 1), ("m", 1, 60),
    ("h", 1, 3_600),
  ]

  /// Parses a bound. Returns nil if the text is invalid.
  /// - Parameters:
  ///   - text: A bound such as "5s", "250ms", "10 versions" or "1000 ticks".
  ///   - ticksPerSecond: The rate of the history's clock. If it is 0, ticks are taken to be nanoseconds.
  public init?(_ text: String, ticksPerSecond: Int64) {
    let digits = text.prefix { $0.isASCII && $0.isNumber }
    guard let amount = Int64(digits) else { return nil }
    let unit = text.dropFirst(digits.count).drop { $0 == " " }
    switch unit {
    case "version", "versions":
      self = .versions(amount)
      return
    case "tick", "ticks":
      self = .ticks(amount)
      return
    default: break
    }
    guard let found = StalenessBound.units.first(where: { $0.name == unit }) else { return nil }
    let rate = ticksPerSecond > 0 ? ticksPerSecond : 1_000_000_000
    let (ticks, overflow) = amount.multipliedReportingOverflow(by: rate * found.seconds)
    guard !overflow else { return nil }
    self = .ticks(ticks / found.perSecond)
  }
}

/// No read is staler than the bound in `Facts.maxStaleness`.
package struct BoundedStaleness: Checker {
  package static let name = "bounded-staleness"
  package static let summary = "no read is staler than a bound (--max-staleness)"
  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    guard let bound = facts.maxStaleness else {
      return Verdict(
        checker: Self.name, judged: 0, anomalies: [], unknown: "no bound given (--max-staleness)")
    }
    let staleness = Staleness(history, facts)
    let seen = ReadSources(history, facts).seeingTheLatest()
    var findings = Findings()
    for place in staleness.rows.indices {
      let isBeyond =
        switch bound {
        case .ticks(let most): staleness.ages[place] > most
        case .versions(let most): staleness.lags[place] > most
        }
      if isBeyond { findings.add(anomaly(seen, bound, staleness, place)) }
    }
    let judged = staleness.judged
    let figures =
      judged == 0
      ? "no read could be checked"
      : "\(findings.count) of \(count(judged, "read")) (\(percent(findings.count, of: judged))) "
        + "beyond the bound, \(staleness.stale) (\(percent(staleness.stale, of: judged))) stale; at "
        + "worst \(history.duration(staleness.age.worst)) and \(count(Int(staleness.lag.worst), "version"))"
    return findings.verdict(
      Self.name, judged: judged, unknown: seen.doubt ?? unplacedWrite(seen), summary: figures,
      counts: judged == 0
        ? []
        : [
          Count("reads", judged), Count("beyond-bound", findings.count),
          Count("stale", staleness.stale), Count("worst-versions", staleness.lag.worst),
          Count("worst-age", staleness.age.worst),
        ])
  }

  /// Where versions tell which writes are newer, one without is never taken to be: the first such, in words.
  private func unplacedWrite(_ sources: ReadSources) -> String? {
    let (history, groups) = (sources.history, sources.groups)
    for group in groups.groups(.register) where history.hasVersions(of: groups[group]) {
      for row in groups[group].lazy.map(Int.init)
      where history.completions[row] == .ok && history.writtenValue(of: row) != nil
        && history.version(of: row) == nil
      {
        return
          "\(history.reference(to: row)) reports no version, but other operations on its key do"
      }
    }
    return nil
  }

  private func anomaly(
    _ sources: ReadSources, _ bound: StalenessBound, _ staleness: Staleness, _ place: Int
  ) -> Anomaly {
    let history = sources.history
    let read = staleness.rows[place]
    let newer = newerWrites(sources, read)
    // Of a bound in time the first that replaced the value shows all, of one in versions one too many do.
    let shown =
      switch bound {
      case .ticks: Array(newer.rows.prefix(1))
      case .versions(let most): Array(newer.rows.prefix(Int(clamping: most &+ 1)))
      }
    let rows = (newer.seen.map { [$0] } ?? []) + shown + [read]
    return Anomaly(
      "stale-read", rows, of: history,
      because: .stale(
        read: .row(read), newerWrites: Int(staleness.lags[place]),
        age: .duration(staleness.ages[place])))
  }

  /// The write that a read saw, and the newer ones in the order of their returns.
  private func newerWrites(_ sources: ReadSources, _ read: Int) -> (seen: Int?, rows: [Int]) {
    let history = sources.history
    let rows = (0..<history.count).filter { history.keys[$0] == history.keys[read] }
    let hasVersions = history.hasVersions(of: rows.lazy.map { Int32($0) })
    let writes = rows.filter {
      history.completions[$0] != .fail && history.writtenValue(of: $0) != nil
    }
    let seen = sources.sources[read] >= 0 ? Int(sources.sources[read]) : nil
    let version = history.version(of: read) ?? seen.flatMap { history.version(of: $0) } ?? .initial
    let newer = writes.filter { write in
      guard history.completions[write] == .ok, history.returns[write] < history.calls[read] else {
        return false
      }
      if hasVersions { return history.version(of: write).map { $0 > version } ?? false }
      return seen.map { history.end(of: $0) < history.calls[write] } ?? true
    }
    return (seen, newer.sorted { (history.returns[$0], $0) < (history.returns[$1], $1) })
  }
}
