// Checks the scenario's invariants on the user's tables: in the end, and in every state that a client could read before.

import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

extension SQLChecks {
  /// A run that is not thorough does not look for the first failure of a rule whose check takes more.
  private static let mostWorkOfQuickExample: Int = 10_000

  func verdict(on invariant: Invariant) throws -> Verdict {
    guard invariant.subject == .tables else { return verdict(onResponses: invariant) }
    let final = FinalResults(of: invariant, sql: invariant.sql, self)
    guard invariant.isStated, let example = final.results.first?.result else {
      return verdict(on: invariant, final) { rowsAnomaly(invariant, $0, $1) }
    }
    let initial = scenario.sql?.initialResults.first { $0.name == invariant.name }?.result
    let test = test(of: invariant, startsEmpty: initial?.rows == [["NULL"]])
    let watch = { [evidence] in try RuleWatch(tables: example.allTables, evidence, test: test) }
    let isUnmetAtStart =
      initial.map { $0.rows != [["NULL"]] && invariant.check($0.rows).validity == .violated }
      ?? false
    let whole = max(example.work, initial?.work ?? 0)
    let isQuery: Bool = invariant.function == nil
    let cost =
      20 + (isQuery ? databases[0].tables.repeatedCost(of: invariant.sql, whole: whole) : whole)

    // The start does not matter to `when: at-end`, unless a search runs too little to reach the goal.
    let blamesStart = isUnmetAtStart && (invariant.when != .atEnd || scenario.stateBudget != nil)
    let isViolated = final.results.contains {
      invariant.check($0.result.rows).validity == .violated
    }
    let needsExample: Bool =
      isThorough || !hasExplainedInvariant && example.work < Self.mostWorkOfQuickExample
    // A function is only meant for the states in which no call is in progress.
    let explains: Bool = isViolated && !blamesStart && needsExample && isQuery
    let views = explains ? regionStates : []
    let costs = (each: cost, budget: budget(for: invariant))
    let explained =
      views.isEmpty ? nil : try? counterexample(to: invariant, watch(), in: views, cost: costs)
    hasExplainedInvariant = hasExplainedInvariant || explained != nil

    var verdict = verdict(on: invariant, final) {
      explained?.anomaly($1) ?? rowsAnomaly(invariant, $0, $1)
    }
    verdict.moments = explained.map { [$0.at.nanoseconds - 1, $0.at.nanoseconds] } ?? []
    if blamesStart, let initial { return unmet(invariant, by: initial, verdict) }
    guard verdict.validity == .holds else { return verdict }
    if let reason = lackOfChanges(in: example.allTables) { return verdict.doubted(because: reason) }
    verdict.reading?.course = .held
    guard invariant.when != .atEnd, cost < scenario.stateBudget ?? .max else { return verdict }

    let needsAllStates: Bool = isThorough || invariant.when == .always
    let course = try RuleCourse(
      watch(), clientViews, until: end, cost: (cost, needsAllStates ? fullBudget : costs.budget))
    guard let onset = course.onset, let reading = course.reading else {
      guard let gap = course.gap, scenario.stateBudget == nil else { return verdict }
      let reason = "it held in the end, but \(gap)"
      if course.isSampled, needsAllStates {
        return verdict.doubted(because: reason + ". Shorten the run, or set when: at-end")
      }
      if invariant.when == .always { return verdict.doubted(because: reason) }
      verdict.reading?.course = .sampled
      verdict.reading?.message = reason
      return verdict
    }
    let conclusion = Self.conclusion(of: reading)
    let found = try counterexample(to: invariant, watch(), in: states(within: onset), cost: costs)?
      .anomaly(conclusion)
    return healed(verdict, course, found ?? evidence.anomaly("invariant", rows: [], conclusion))
  }

  /// The work, in rows, that the checks of one invariant before the end may take. It grows with the run, and with the initial data.
  private var fullBudget: Int { budget(10_000_000, perEvent: 100, perRow: 1_000) }

  /// The smaller budget of a counterexample, and of the checks in a run that is not thorough.
  private func budget(for invariant: Invariant) -> Int {
    if invariant.when == .always { return fullBudget }
    return isThorough
      ? budget(500_000, perEvent: 10, perRow: 100) : budget(50_000, perEvent: 2, perRow: 10)
  }

  private func budget(_ base: Int, perEvent: Int, perRow: Int) -> Int {
    let rows: Int = evidence.record.rows.database.rows.reduce(0) { $0 + $1.count }
    return scenario.stateBudget ?? base + perEvent * (recording.simulation?.events ?? 0) + perRow
      * rows
  }

  /// - Parameter startsEmpty: Whether the query is an aggregate of no rows at first. No state breaks it by that.
  private func test(of invariant: Invariant, startsEmpty: Bool) -> RuleWatch.Test {
    { [seed = recording.seed] tables, _ in
      do throws(SQLError) {
        let result = try tables.result(of: invariant, seed: seed)
        let found =
          startsEmpty && result.rows == [["NULL"]]
          ? (validity: .holds, unknown: nil) : invariant.check(result.rows)
        let finding: RuleWatch.Finding =
          found.validity == .violated
          ? .broken(invariant.reading(of: result.rows, columns: result.columns), keys: [])
          : found.unknown.map { .unknown("earlier, \($0)") } ?? .holds
        return (finding, 20 + result.work)
      } catch { return (.unknown("its query failed earlier: \(error.message)"), 20) }
    }
  }

  /// A rule that the initial data does not meet is a goal, which only the end can decide.
  private func unmet(_ invariant: Invariant, by initial: FinalTables.QueryResult, _ final: Verdict)
    -> Verdict
  {
    var verdict = final
    if final.validity == .violated || invariant.when == .always {
      let reading = invariant.reading(of: initial.rows, columns: initial.columns)
      let conclusion = "the initial data already breaks it: \(reading.message)"
      let anomaly = evidence.anomaly("invariant", rows: [], conclusion)
      verdict = Verdict(checker: final.checker, judged: final.judged, anomalies: [anomaly])
      verdict.reading = final.validity == .violated ? final.reading : reading
    }
    verdict.reading?.course = .unmetAtStart
    return verdict
  }

  /// Why the run is no evidence for a rule on some tables, if the workload writes them and has changed none of their rows.
  private func lackOfChanges(in read: [Int]) -> String? {
    let record = evidence.record
    let writers = record.transactions.filter { transaction in
      read.contains { transaction.writes($0) }
    }
    let hasChanged = record.calls.indices.contains { row in
      evidence.history.completions[row] != .fail
        && record.execution(of: row)?.writes.contains {
          read.contains($0.after.table) && $0.before.values != $0.after.values
        } == true
    }
    guard !hasChanged, !writers.isEmpty, recording.simulation != nil else { return nil }
    let names = read.filter { table in writers.contains { $0.writes(table) } }.map {
      tables[$0].name
    }
    return
      "\(writers.map(\.name).distinct.joined(separator: " and ")) never changed a row of \(names.joined(separator: " or ")). Check the parameters and the data"
  }

  // MARK: The end

  /// The results of a query in each final database.
  struct FinalResults {
    typealias Entry = (database: Int, result: FinalTables.QueryResult)

    private(set) var results: [Entry] = []
    private(set) var unknown: String?

    init(of invariant: Invariant, sql: String, _ checks: SQLChecks) {
      unknown = checks.missingRows
      for (index, database) in checks.databases.enumerated() {
        do {
          let (limit, seed): (Int, UInt64) = (invariant.rowLimit, checks.recording.seed)
          let result: FinalTables.QueryResult =
            try invariant.subject == .tables
            ? database.tables.result(of: invariant, seed: seed)
            : database.tables.query(sql, limit: limit, seed: seed, explains: false)
          results.append((index, result))
          unknown = unknown ?? invariant.check(result.rows).unknown
        } catch { unknown = error.message }
      }
    }
  }

  func verdict(
    on invariant: Invariant, _ final: FinalResults,
    _ anomaly: (FinalResults.Entry, _ conclusion: String) -> Anomaly
  ) -> Verdict {
    var verdict = verdict(
      invariant.name,
      final.results.filter { invariant.check($0.result.rows).validity == .violated },
      judged: evidence.regions.count, unknown: final.unknown,
      summary: invariant.summary(
        of: final.results.map(\.result.rows), databases: evidence.regions.count)
    ) { offence in
      let place =
        invariant.subject == .responses ? "the responses" : databases[offence.database].regions
      return anomaly(
        offence,
        "in \(place), " + invariant.violation(offence.result.rows, columns: offence.result.columns))
    }
    verdict.reading = invariant.reading(
      in: final.results.map { (databases[$0].regions, $1.rows, $1.columns) })
    return verdict
  }

  /// Shows the last writers of the rows that the query found.
  private func rowsAnomaly(
    _ invariant: Invariant, _ offence: FinalResults.Entry, _ conclusion: String
  ) -> Anomaly {
    // An explanation runs the whole query, and a trial shows no examples.
    let final: FinalTables? = explainsRules ? databases[offence.database].tables : nil
    let result: FinalTables.QueryResult =
      (try? final?.explainedResult(of: invariant, seed: recording.seed)) ?? offence.result
    let discarded = evidence.discarded.first { result.tables.contains($0.conflict.local.table) }
    let keys = result.keys.isEmpty ? discarded.map { [$0.key] } ?? [] : result.keys
    return evidence.anomaly("invariant", rows: keys, conclusion) { shown in
      invariant.isStated && !shown.isEmpty
        ? "These transactions wrote rows that the query reads. They need not be the cause" : nil
    }
  }
}
