// One rule on the playground's timeline: when it was broken, and by which calls. The verdict and
// the counterexample are those that `run` prints. The samples only say how long a violation lasted.

import Experiments
import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation
import Support

/// A rule of the scorecard in one design.
struct RuleLane {
  /// A rule in the samples of a run.
  struct Course {
    /// For each sample, the rows of the query in each region. Responses have one result for all.
    var results: [[[[String]]?]] = []
    /// The names of the columns of those rows.
    var columns: [String] = []
    /// For each of those results, whether it counts as a violation.
    var isBroken: [[Bool]] = []
    /// The times in which it was broken, in seconds.
    var periods: [ClosedRange<Double>] = []
  }

  typealias Query = (Invariant, Instant) -> CallFindings.QueryAnswer?

  static let mostResultRows: Int = 6
  private static let mostCalls: Int = 3
  private static let mostChanges: Int = 4
  /// This many violations that healed get a sample at their start and at their end.
  private static let mostSampledPeriods: Int = 8
  /// The queries of one rule over responses may read this many operations in all samples.
  private static let responseBudget: Int = 100_000

  let invariant: Invariant?
  /// The names of the columns of a query over responses.
  private var responseColumns: [String] = []
  private let name: String
  private let cell: Document.Cell
  private let sentence: String
  private let run: Run
  private let verdict: Verdict?
  /// The history rows of the counterexample.
  private let calls: [Int]
  /// Runs the query of a rule over responses, unless only its final result has a meaning.
  private var query: Query?
  /// The time at which the violation began, if it is known.
  private var onset: Instant?

  var isBroken: Bool { cell.verdict == .violated }

  /// Returns the rules that have a column, the other broken promises, and then lost writes.
  static func all(of run: Run, _ scenario: Scenario, in scorecard: ScoreTable) throws -> [RuleLane]
  {
    let design: DesignScore = DesignScore(run)
    let harms: [Harm] = scorecard.harms(of: design)
    let promises: [String] = design.rules.filter {
      $0.role == .promised && $0.verdict == .violated && !$0.isAboutLostWrites
    }.map(\.name)
    let needsResponses: Bool = scenario.invariants.contains {
      $0.subject == .responses && design[rule: $0.name]?.verdict == .violated
    }
    let query: Query? =
      needsResponses
      ? try (run.sql as? any CallFindings)?.loadQueries(seed: run.seed, now: run.loadEnded) : nil
    let names: [String] = (scorecard.ruleNames + promises).distinct
    var lanes: [RuleLane] = names.filter { design[rule: $0] != nil }.map { name in
      var lane: RuleLane = RuleLane(
        name, design.cell(rule: name), harms.first { $0.rule == name }?.sentence, run,
        check: name, invariant: scenario.invariants.first { $0.name == name })
      if let query, lane.isBroken { lane.examine(with: query) }
      return lane
    }
    if let loss = harms.first(where: { $0.kind == .lostWrites }) {
      lanes.append(
        RuleLane(
          ScoreTable.writesTitle, design.writesCell, loss.sentence, run,
          check: Guarantee.noLostWrites.rawValue, invariant: nil))
    }
    return lanes
  }

  private init(
    _ name: String, _ cell: Document.Cell, _ sentence: String?, _ run: Run, check: String,
    invariant: Invariant?
  ) {
    (self.name, self.cell, self.run, self.invariant) = (name, cell, run, invariant)
    self.sentence = sentence ?? "\(run.designName) broke \"\(name)\"."
    verdict = run.checks.first { $0.name == check }?.verdict
    let shown: [Int] =
      verdict?.anomalies.first.map { Counterexample(check: check, anomaly: $0).rows } ?? []
    let lost: [Int] =
      check == Guarantee.noLostWrites.rawValue ? run.measures.data.losses.prefix(1).map(\.row) : []
    calls = Array((shown.isEmpty ? lost : shown).prefix(Self.mostCalls))
    // The first of a verdict's moments is the last tick before its violation.
    onset = verdict?.moments.first.map { Instant(nanoseconds: $0 + 1) }
  }

  /// Finds the response that broke a rule over responses.
  private mutating func examine(with query: @escaping Query) {
    guard let invariant, invariant.subject == .responses, let final = query(invariant, .never)
    else { return }
    responseColumns = final.columns
    // Early responses cannot be compared with the final tables.
    guard !final.readsTables else {
      (self.query, onset) = ({ $1 == .never ? final : nil }, run.loadEnded)
      return
    }
    let history: History = run.history
    let times: [Int64] = (0..<history.count).filter { history.completions[$0] == .ok }
      .map { history.returns[$0] }.sorted()
    let first: Int = times.partition { time in
      query(invariant, Instant(nanoseconds: time)).map { invariant.check($0.rows).validity }
        == .violated
    }
    self.query = query
    onset = times.dropFirst(first).first.map { Instant(nanoseconds: $0) }
  }

  // MARK: Times

  /// The end of the last call of the counterexample.
  private var endOfCalls: Instant? {
    let history: History = run.history
    return calls.map { history.completions[$0] == .info ? history.calls[$0] : history.returns[$0] }
      .max().map { Instant(nanoseconds: $0) }
  }

  /// The time that shows the counterexample.
  private var moment: Instant? {
    guard isBroken else { return nil }
    if verdict?.reading?.course == .unmetAtStart { return run.start }
    if invariant?.subject == .responses { return [onset, endOfCalls].compactMap(\.self).max() }
    return onset ?? (invariant == nil ? endOfCalls : nil) ?? run.loadEnded
  }

  /// The times at which the run needs a sample.
  var moments: [Instant] {
    let bounds: [Int64] = (verdict?.brokenPeriods ?? []).prefix(Self.mostSampledPeriods).flatMap {
      [$0.lowerBound, $0.upperBound]
    }
    return [onset, moment].compactMap(\.self) + bounds.map { Instant(nanoseconds: $0) }
  }

  private func seconds(_ instant: Instant) -> Double {
    (min(max(instant, run.start), run.loadEnded) - run.start).seconds
  }

  func course(in data: DataSeries?) -> Course {
    guard let data, let rows = data.rows, let invariant,
      let index = data.quantities.firstIndex(where: { $0.invariant == invariant })
    else { return Course(periods: lastingPeriod.map { [$0] } ?? healedPeriods) }
    var course: Course = Course()
    course.columns =
      invariant.subject == .responses
      ? responseColumns : rows.resultColumns.dropFirst(index).first ?? []
    course.results =
      invariant.subject == .responses
      ? responses(to: invariant, at: data.samples) : rows.results.map { $0.map { $0[index] } }
    let (from, end): (Double, Double) = (
      seconds(onset ?? moment ?? run.loadEnded), seconds(run.loadEnded)
    )
    let until: Double = healedPeriods.last?.upperBound ?? .infinity
    let starts: [Double] = data.samples.map(\.seconds)
    var wasBroken: Bool = false
    for (sample, (start, stop)) in zip(starts, starts.dropFirst() + [end]).enumerated() {
      let applies: Bool = isBroken && from <= start && start < until
      let results: [[[String]]?] = course.results[sample]
      let found: [Bool] = results.map {
        applies && $0.map(invariant.check)?.validity == .violated
      }
      course.isBroken.append(found)
      // A sample without a result continues the one before it.
      wasBroken = applies && (results.contains { $0 != nil } ? found.contains(true) : wasBroken)
      guard wasBroken || applies && start == from else { continue }
      let isJoined: Bool = course.periods.last?.upperBound == start
      course.periods.append((isJoined ? course.periods.removeLast().lowerBound : start)...stop)
    }
    return course
  }

  /// The times in which the rule was broken, if it held in the end.
  private var healedPeriods: [ClosedRange<Double>] {
    (verdict?.brokenPeriods ?? []).map {
      seconds(Instant(nanoseconds: $0.lowerBound))...seconds(Instant(nanoseconds: $0.upperBound))
    }
  }

  /// The time in which the rows of a constraint's counterexample broke it, if they still do in the
  /// end. Other rows can have broken it earlier.
  private var lastingPeriod: ClosedRange<Double>? {
    guard invariant == nil, isBroken, verdict?.reading?.course != .healed, let onset else {
      return nil
    }
    return seconds(onset)...seconds(run.loadEnded)
  }

  private func responses(to invariant: Invariant, at samples: [DataSeries.Sample])
    -> [[[[String]]?]]
  {
    let step: Int = 1 + samples.count * run.history.count / Self.responseBudget
    return samples.enumerated().map { index, sample in
      let since: Duration = Duration(nanoseconds: Int64((sample.seconds * 1e9).rounded()))
      let time: Instant = index == samples.count - 1 ? .never : run.start + since
      let isNeeded: Bool = time == .never || moments.contains(time) || index % step == 0
      return [isNeeded ? query?(invariant, time)?.rows : nil]
    }
  }

  // MARK: JSON

  /// The calls of the counterexample, if the workload is SQL.
  var details: [CallDetails] { calls.compactMap { (run.sql as? any CallFindings)?.call(in: $0) } }

  /// The rows that the calls of the counterexample wrote.
  var keys: [Key] {
    guard run.sql == nil else { return details.flatMap { $0.changes.prefix(20).map(\.key) } }
    let history: History = run.history
    return calls.flatMap {
      history.shapes[$0] == .steps ? history.steps(of: $0).map(\.key) : [history.keys[$0]]
    }
  }

  func json(_ course: Course) -> JSON {
    let results: [JSON] = zip(course.results, course.isBroken).map { results, isBroken in
      .array(zip(results, isBroken).map { result($0, columns: course.columns, isBroken: $1) })
    }
    let isAtEnd: Bool =
      invariant.map { $0.when == .atEnd || run.sql == nil } ?? (lastingPeriod != nil)
    return .object([
      ("name", .string(name)), ("cell", .string(cell.text)),
      ("verdict", .string((cell.verdict ?? .unknown).rawValue)), ("sentence", .string(sentence)),
      ("at", moment.map { .number(seconds($0)) } ?? .null), ("isAtEnd", .bool(isAtEnd)),
      ("firstBrokenIn", .optional(verdict?.firstBrokenIn)),
      ("isOverResponses", .bool(invariant?.subject == .responses)),
      (
        "periods",
        .array(course.periods.map { .array([.number($0.lowerBound), .number($0.upperBound)]) })
      ),
      ("sql", .string(invariant?.sql ?? "")), ("limit", .string(invariant?.expectation ?? "")),
      ("countsRows", .bool(invariant?.countsRows ?? false)), ("columns", .strings(course.columns)),
      ("results", .array(results)), ("calls", .array(isBroken ? calls.map(call) : [])),
      ("keys", .array(keys.map { .count(Int($0)) })), ("notes", .strings(isBroken ? notes : [])),
    ])
  }

  private func result(_ rows: [[String]]?, columns: [String], isBroken: Bool) -> JSON {
    guard let rows else { return .null }
    let credentials: KnownCredentials = invariant?.credentials ?? KnownCredentials()
    let shown: [JSON] = rows.prefix(Self.mostResultRows).map {
      .strings(credentials.shown($0, columns: columns).map { $0.cut(to: 200) })
    }
    return .object([
      ("count", .count(rows.count)), ("rows", .array(shown)), ("isBroken", .bool(isBroken)),
    ])
  }

  /// The sentences of the counterexample, without those that only introduce the calls.
  private var notes: [String] {
    guard let anomaly = verdict?.anomalies.first else { return [] }
    let introduced: Int = anomaly.told.count <= Self.mostCalls ? anomaly.told.count : 0
    let all: [String] = Array(anomaly.explanation.dropFirst(introduced))
    // The scorecard's sentence on an invariant has its conclusion.
    return (invariant == nil ? all : all.dropLast()).map { $0.cut(to: 400) }
  }

  private func call(in row: Int) -> JSON {
    let history: History = run.history
    let details: CallDetails? = (run.sql as? any CallFindings)?.call(in: row)
    func cells(_ cells: [(column: String, value: String)]) -> JSON {
      .array(cells.map { .strings([$0.column, $0.value.cut(to: 200)]) })
    }
    let changes: [JSON] = (details?.changes ?? []).prefix(Self.mostChanges).map {
      .object([
        ("key", .count(Int($0.key))), ("table", .string($0.table)), ("name", .string($0.name)),
        ("before", cells($0.before)), ("after", cells($0.after)),
      ])
    }
    return .object([
      ("row", .count(row)),
      ("text", .string((details?.text ?? history.label(of: row)).cut(to: 400))),
      ("region", .optional(history.regionName(of: row))),
      ("at", .number((Instant(nanoseconds: history.calls[row]) - run.start).seconds)),
      ("sql", .string(details?.sql ?? "")), ("line", .count(details?.line ?? 0)),
      ("changes", .array(changes)), ("changeCount", .count(details?.changes.count ?? 0)),
    ])
  }
}
