// What a checker says about a history. Three values, worst wins: a guarantee holds, is violated, or
// nobody can tell. Whoever judged nothing, or ran out of budget, can not tell: that rule lives here,
// in one initialiser, so that no checker can pass a history by not looking at it.

/// Whether a guarantee held.
public enum Validity: String, Sendable, Comparable, CaseIterable {
  case holds, unknown, violated

  public static func < (left: Validity, right: Validity) -> Bool { left.rank < right.rank }

  private var rank: Int {
    switch self {
    case .holds: 0
    case .unknown: 1
    case .violated: 2
    }
  }
}

/// A statistic that accompanies a verdict, such as the number of lost elements.
public struct Count: Sendable, Equatable {
  /// A stable name: "lost", "stable-latency-p50". Latencies are in ticks of the history.
  public let name: String
  /// The count, or a duration in ticks.
  public let value: Int64

  /// Creates a statistic from a count.
  public init(_ name: String, _ value: Int) {
    self.name = name
    self.value = Int64(value)
  }

  /// Creates a statistic from a duration in ticks, or from any other 64-bit value.
  public init(_ name: String, _ value: Int64) {
    self.name = name
    self.value = value
  }
}

/// The result of an invariant's query.
package struct Reading: Sendable, Hashable {
  /// What a rule on SQL tables did before the end of the run.
  package enum Course: String, Sendable, CaseIterable {
    /// It held in every state that it applies to.
    case held
    /// It held in the end, but some earlier states could not be checked.
    case sampled
    /// It was broken for a time, and held in the end.
    case healed
    /// The initial data does not meet it.
    case unmetAtStart = "unmet-at-start"
    /// The run did not break it, but a search of the same design found and replayed calls that do.
    case conflict
  }

  /// The query's one value, or the number of its rows. Nil if it has neither.
  package let value: String?
  /// Whether `value` is a number of rows. Nil if that is not known.
  package var countsRows: Bool?
  /// How far the value is from the limit. Of two violations, the greater distance is worse.
  package let distance: Double
  /// The result in the scenario's own words, if it has any.
  package var message: String
  package var course: Course?
  /// For a rule that healed, the time during which a client could read a broken state.
  package var seconds: Double?

  package init(
    value: String?, countsRows: Bool? = nil, distance: Double, message: String,
    course: Course? = nil, seconds: Double? = nil
  ) {
    self.value = value
    self.countsRows = countsRows
    self.distance = distance
    self.message = message
    self.course = course
    self.seconds = seconds
  }
}

/// The result of one checker on one history.
public struct Verdict: Sendable {
  /// The maximum number of anomalies that a verdict retains. Further anomalies are only counted.
  package static let keptAnomalies = 10

  /// The name of the checker.
  public var checker: String
  /// Whether the guarantee holds, is violated or is unknown.
  public var validity: Validity
  /// The number of items that were checked. Depending on the checker, these are reads, pairs or elements.
  public var judged: Int
  /// The first anomalies, at most `keptAnomalies`.
  public var anomalies: [Anomaly]
  /// The total number of anomalies, including those that were not retained.
  package var anomalyCount: Int
  /// A one-line summary of the result.
  public var explanation: String { didSet { detail = explanation } }
  /// The explanation without its opening, which names the first anomaly or says that nothing was checked.
  package private(set) var detail: String
  /// The checker's statistics, which `explanation` also describes.
  public var counts: [Count]
  /// Whether the verdict is unknown only because there was nothing to check.
  package private(set) var isVacuous: Bool = false
  /// What the query of a scenario's invariant returned.
  package var reading: Reading?
  /// For a rule that healed, the ticks at which it broke, was worst and healed. A chart must not skip them.
  package var moments: [Int64] = []
  /// For a rule that healed, the ticks in which a client could read a broken state, in order.
  package var brokenPeriods: [Range<Int64>] = []
  /// For a constraint, the region or the read quorum in which its counterexample broke it.
  package var firstBrokenIn: String?

  /// Creates a verdict from a checker's findings.
  ///
  /// Any anomaly makes the verdict violated. Otherwise it is unknown if `unknown` gives a reason why the search was
  /// incomplete, or if `judged` is 0. In all other cases it holds.
  public init(
    checker: String, judged: Int, anomalies: [Anomaly], anomalyCount: Int? = nil,
    unknown: String? = nil, summary: String = "", counts: [Count] = []
  ) {
    self.checker = checker
    self.judged = judged
    self.counts = counts
    self.anomalies = Array(anomalies.prefix(Verdict.keptAnomalies))
    self.anomalyCount = max(anomalyCount ?? 0, anomalies.count)
    if let first = anomalies.first {
      validity = .violated
      let others = self.anomalyCount > 1 ? " and \(self.anomalyCount - 1) more" : ""
      let figures = counts.isEmpty || summary.isEmpty ? "" : "; total: \(summary)"
      detail = (first.conclusion ?? summary) + figures
      explanation = "\(first.name)\(others): \(detail)"
    } else if let unknown {
      validity = .unknown
      detail = unknown
      explanation = unknown
    } else if judged == 0 {
      validity = .unknown
      isVacuous = true
      detail = summary.isEmpty ? "nothing was checked" : summary
      explanation = summary.isEmpty ? detail : "nothing was checked: \(summary)"
    } else {
      validity = .holds
      detail = summary
      explanation = summary
    }
  }
}

extension Verdict {
  /// That a weaker model holds, as this one does.
  package func implying(_ model: String) -> Verdict {
    Verdict(checker: model, judged: judged, anomalies: [], summary: "implied by \(checker)")
  }

  /// The same, but nothing is said to hold, for a reason that lies outside the checker.
  package func doubted(because reason: String) -> Verdict {
    guard validity == .holds else { return self }
    return Verdict(
      checker: checker, judged: judged, anomalies: [], unknown: reason, counts: counts)
  }
}

/// Gathers anomalies: keeps the first few, counts all, and renders only those it keeps.
struct Findings {
  private(set) var kept: [Anomaly] = []
  private(set) var count = 0

  mutating func add(_ make: @autoclosure () -> Anomaly) {
    if kept.count < Verdict.keptAnomalies { kept.append(make()) }
    count += 1
  }

  /// - Parameter unknown: Why nobody can tell; asked only where nothing was found.
  func verdict(
    _ checker: String, judged: Int, unknown: @autoclosure () -> String? = nil,
    summary: String = "", counts: [Count] = []
  ) -> Verdict {
    Verdict(
      checker: checker, judged: judged, anomalies: kept, anomalyCount: count,
      unknown: kept.isEmpty ? unknown() : nil, summary: summary, counts: counts)
  }
}
