// A figure that a program of one's own adds to its catalog is known wherever the library's are.

import Checking
import Histories
import Reports
import Scenarios
import TestSupport
import Testing

@testable import Experiments
@testable import ScenarioFile

@Suite struct OwnFigureTests {
  private static let rows = Measure(
    "rows", unit: .count, isBetterHigher: true, definition: "Operations in the history."
  ) { history, _ in Double(history.count) }

  private func scenarios(_ rest: String, _ figure: Measure = rows) throws -> [Scenario] {
    let text = """
      regions: [us, eu]
      strategy: {kind: crdt}
      workload: {kind: register, clients-per-region: 3, think: 10ms}
      duration: 1s
      \(rest)
      """
    return try Scenario.load(text.utf8, file: "t", catalog: .standard.adding(figures: [figure]))
  }

  @Test(arguments: [("> 5", Validity.holds), ("< 5", .violated)])
  func isJudgedAndTold(_ limit: String, _ verdict: Validity) throws {
    let run = try Runner.run(scenarios("expect: {rows: \"\(limit)\"}")[0], seed: 1).run
    #expect(run.verdict == verdict)
    #expect(run.measures["rows"] == Double(run.history.count))
    #expect(run.measures["availability"] == 1 && run.measures["row"] == nil)
    #expect(Sample(run).verdict(on: "rows") == nil, "it is no guarantee")
    #expect(JSONReport.object(run).line.contains("\"rows\":\(run.history.count)"))
    #expect(
      RunReport.details(of: run, replay: "").replacing(/[ ]+/, with: " ").contains(
        "\n rows \(run.history.count)\n"))
    var sweep = SweepReport(keepsSamples: true)
    sweep.add(run)
    #expect(sweep.csv.contains("rows (count)") && sweep.metrics.contains("splitbrain_rows{"))
  }

  @Test func isDefinedInSARIF() throws {
    let scenarios = try scenarios("expect: {rows: \"< 5\"}")
    var sweep = SweepReport(keepsSamples: true)
    sweep.add(try Runner.run(scenarios[0], seed: 1).run)
    let source = Provenance(file: "t", scenarios, seed: 1, seeds: 1) { _ in "" }
    #expect(SARIF.text(sweep.annotations(source)).contains("Operations in the history."))
  }

  @Test func isListedAndInTheSchema() throws {
    let catalog = Catalog.standard.adding(figures: [Self.rows])
    #expect(Listing(catalog).explanation(of: "rows")?.contains("higher is better") == true)
    let error = #expect(throws: ScenarioError.self) { try scenarios("expect: {rowz: \"> 5\"}") }
    #expect(error?.description.contains("rows") == true)
  }

  @Test(.slow) func isRequiredAndCompared() throws {
    var comparison = Comparison(try scenarios("requirements: {rows: 100000}"), seeds: 2)
    comparison.run(threads: 1)
    #expect(comparison.candidates[0].scenario.requirements.map(\.text) == ["rows >= 100000"])
    #expect(comparison.candidates[0].spread(Self.rows).values.count == 2)
    #expect(ComparisonTable(comparison, file: "t").text().contains("rows"))
  }

  @Test func isKeptInResultsAndMerged() throws {
    let scenarios = try scenarios("")
    let plan = SweepPlan(
      scenarios, file: "t", settings: [], tool: "1", sample: "1", firstSeed: 1, seeds: 2)
    let part = try ResultsFile(creating: Scratch.path(), plan)
    let whole = try ResultsFile(creating: Scratch.path(), plan)
    try Campaign(scenarios, into: part).run(.forSearching, threads: 1)
    try whole.merge(part)
    #expect(
      try whole.rows("SELECT seed FROM figures WHERE name = 'rows' AND value > 5") == [
        ["1"], ["2"],
      ])
  }

  /// Nothing that a closure gives traps, and nothing but a number within the limit holds.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        (Double?.none, Validity.unknown), (.nan, .unknown), (.infinity, .violated),
        (1e300, .violated),
        (2.5, .holds), (3, .violated), (-1e300, .holds),
      ]))
  func ofAnyValue(_ value: Double?, _ verdict: Validity) throws {
    let figure = Measure("wait", unit: .time, isBetterHigher: false, definition: "") { _, _ in value
    }
    let run = try Runner.run(scenarios("expect: {wait: \"< 3s\"}", figure)[0], seed: 1).run
    #expect(run.verdict == verdict)
    #expect(RunReport.details(of: run, replay: "").contains("  wait "))
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 3, of: [Measure.Unit.time, .share, .load, .count, .rate, .money]),
    [Double.infinity, 1e17, -1e17])
  func hasATextInEveryUnit(_ unit: Measure.Unit, _ value: Double) throws {
    let figure = Measure("odd", unit: unit, isBetterHigher: false, definition: "") { _, _ in value }
    let run = try Runner.run(scenarios("", figure)[0], seed: 1).run
    #expect(RunReport.details(of: run, replay: "").contains("  odd "))
  }

  @Test(arguments: ["runs", "rto", "linearizable", "evidence", "My figure", ""])
  func needsANameOfItsOwn(_ name: String) {
    let figure = Measure(name, unit: .count, isBetterHigher: false, definition: "") { _, _ in 0 }
    #expect(Catalog.standard.objection(toFigures: [figure])?.contains("'\(name)'") == true)
    #expect(Catalog.standard.objection(toFigures: [Self.rows]) == nil)
  }
}
