// The pages that compare designs: unknown values, escaping, and the parts of every figure.

import Checking
import Foundation
import ScenarioHarness
import Scenarios
import Simulation
import Splitbrain
import TestSupport
import Testing

@testable import Analysis
@testable import Experiments
@testable import Reports
@testable import ScenarioFile

@Suite struct DesignPagesTests {
  /// Returns a design with one invented run for each entry of `runs`, from seed 1.
  private func design(
    _ name: String, _ runs: [[Measure: Double]], requirements: String = "{}", bill: Bill? = nil
  ) throws -> Candidate {
    let text = "regions: [a, b]\nstrategy: {kind: dummy}\nrequirements: \(requirements)"
    var design = Candidate(try loadOne(text), name: name, words: ["--variant", name])
    design.samples = zip(UInt64(1)..., runs).map { seed, values in
      Sample(
        seed: seed, hasFaults: true, bill: bill,
        figures: Dictionary(uniqueKeysWithValues: values.map { (MetricKey($0.key), $0.value) }))
    }
    return design
  }

  @Test func theRecommendationStatesWhatItRisks() throws {
    func runs(_ costs: [Double], lost: Double) -> [[Measure: Double]] {
      costs.map { [.cost: $0, .lostAcknowledgedWrites: lost] }
    }
    let other = try design("b", runs([110, 130, 150], lost: 0))
    let close = try design("a", runs([90, 100, 120], lost: 2))
    #expect(
      Decision([close, other]).reservations == [
        "a loses up to 2 acknowledged writes in a failure, which the rules allow.",
        "Its lead in monthly cost is smaller than the spread over seeds.",
      ])
    let clear = try design("a", runs([90, 100, 105], lost: 0))
    #expect(Decision([clear, other]).reservations == [])
  }

  @Test(arguments: ["1000", "$1000", "$1,000", "$1,000.00"])
  func aBudgetIsReadAsReportsWriteIt(amount: String) throws {
    let design = try design("a", [], requirements: "{cost: '\(amount)'}")
    #expect(design.scenario.requirements.map(\.subject) == [.figure(.cost, limit: 1_000)])
  }

  @Test(arguments: [("a", false), ("b", true)])
  func losingAReplicaDoesNotTestFailover(region: String, isUntested: Bool) throws {
    let text = """
      regions: [a, b]
      strategy: {kind: async-primary}
      workload: {think: 200ms, timeout: 1s}
      duration: 4s
      faults: [{at: 1s, outage: \(region)}]
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "t.yaml")[0]
    let caveats = try Comparison(["standby": scenario], seeds: 1...1).caveats
    #expect(caveats.contains { $0.hasSuffix("failover is untested: standby.") } == isUntested)
    #expect(caveats.contains { $0.hasPrefix("No region took over") } == !isUntested)
  }

  private func comparison(_ designs: Candidate...) -> Comparison {
    Comparison(name: "test", designs, seeds: designs[0].samples.map(\.seed))
  }

  private func report(_ comparison: Comparison, file: String = "t.yaml") -> DecisionReport {
    DecisionReport(comparison, Decision(comparison.candidates), [], file: file)
  }

  private func incompleteBill() throws -> Bill {
    let text = "regions: [eu-west-1]\nstrategy: {kind: dummy}\nnetwork: {preset: aws}\ncost: {}"
    let meter = Meter(seconds: 60, transfers: [], operations: 1, writes: 1, regions: ["eu-west-1"])
    return Bill(try #require(try loadOne(text).cost), meter)
  }

  @Test func unknownValuesAreNeverShownAsZero() throws {
    let rule = "{rto: 10s}"
    let comparison = comparison(
      try design("sound", [[.rto: 4, .cost: 300]], requirements: rule),
      try design("stuck", [[.rto: .infinity, .cost: 100]], requirements: rule),
      try design("unmeasured", [[.cost: 200]], requirements: rule),
      try design(
        "partly priced", [[.rto: 11, .cost: 50]], requirements: rule, bill: incompleteBill()),
      try design("unpriced", [[.rto: 12, .cost: 0]], requirements: rule, bill: incompleteBill()))
    let page = report(comparison).html(command: "")
    #expect(page.contains(/segment unrecovered" x="18[.0]*" y="[\d.]+" width="404/))
    for text in [page, report(comparison).fullText, ComparisonTable(comparison, file: "").text()] {
      #expect(text.contains("Recommended: sound."))
      for word in ["never", "not measured", "at least $50.00", "not priced"] {
        #expect(text.contains(word), "\(word)")
      }
      #expect(!text.contains("$0.00") && !text.contains(/[ >]0 s/))
    }
  }

  @Test func theReasonNamesTheMetricThatDecides() throws {
    func reason(_ first: [Measure: Double], _ second: [Measure: Double]) throws -> String {
      let rule = "{rto: 10s}"
      return Decision([
        try design("a", [first], requirements: rule), try design("b", [second], requirements: rule),
      ]).reason
    }
    #expect(
      try reason([.rto: 1, .cost: 900], [.rto: 1, .cost: 700])
        .hasSuffix("$700.00 a month, against $900.00 for a."))
    #expect(
      try reason([.rto: 1, .cost: 7, .steadyP99: 2], [.rto: 1, .cost: 7, .steadyP99: 3])
        .hasSuffix("rule: 2.00 s, against 3.00 s for b."))
    #expect(try reason([.rto: 1], [.rto: 2]).hasPrefix("It ties for first"))
    #expect(
      try reason([.rto: 11], [.rto: 12]).hasPrefix(
        "The nearest is a. It fails rto <= 10s (11.0 s)."))
    #expect(
      try reason([.rto: 11], [:]).hasPrefix(
        "b breaks no rule, but its result for rto <= 10s is unknown"))
  }

  @Test func marginsAreOfTheWorstSeed() throws {
    let runs: [[Measure: Double]] = [
      [.rto: 4, .availability: 0.999, .p99: 3], [.rto: 7, .availability: 0.985, .p99: 1],
    ]
    let design = try design("a", runs, requirements: "{rto: 10s, availability: 99%, p99: 2s}")
    #expect(
      Decision([design]).entries[0].findings.map(\.marginText)
        == ["3.00 s to spare", "0.50 points short", "1.00 s over"])
  }

  /// A design that gives wrong answers can be the cheapest and the fastest.
  @Test func aComparisonWithoutRequirementsNamesNoWinner() throws {
    let comparison = comparison(
      try design("cheap", [[.rto: 60, .cost: 100, .availability: 0.9]]),
      try design("fast", [[.rto: 2, .cost: 500, .availability: 0.99]]))
    let table = ComparisonTable(comparison, file: "t.yaml")
    #expect(table.text().contains(/monthly cost +\$100.00 +\$500.00/))
    #expect(!table.text().contains(/[Bb]est|Lowest|Recommended/))
  }

  @Test func sensitivityCurvesUseTheSameSeedsAtEveryPoint() throws {
    let rule = "{rto: 10s}"
    let baseline = comparison(try design("a", [[.rto: 5], [.rto: 9]], requirements: rule))
    let turn = Turn(
      factor: Ratio(partsPerBillion: 2_000_000_000), override: "network.scale=2",
      comparison: comparison(try design("a", [[.rto: 12]], requirements: rule)))
    let (decision, flip) = (Decision(baseline.candidates), Flip(lever: Lever.all[0], turns: [turn]))
    let curves = SensitivityCurves(baseline, decision, flip)
    #expect(curves.metrics == [.rto] && curves.values(of: .rto, design: 0) == [5, 12])
    let text = DecisionReport(baseline, decision, [flip], file: "t.yaml").fullText
    #expect(text.contains("At 2× the inter-region latency, no design passes."), "\(text)")
    #expect(text.contains("no design passes. a is ruled out (rto <= 10s: 12.0 s on seed 1)."))
  }

  @Test func aComparisonWithoutAFileHasNoCommands() throws {
    var failing = try design("a", [], requirements: "{rto: 10s}")
    failing.samples = [
      Sample(seed: 1, broken: ["set"], verdicts: [("set", .violated)])
    ]
    func outputs(_ file: String) -> [String] {
      let (decision, table) = (
        report(comparison(failing), file: file), ComparisonTable(comparison(failing), file: file)
      )
      return [
        decision.fullText, decision.json.text, decision.html(command: ""), table.text(),
        table.json.text,
        table.html(command: ""),
      ]
    }
    #expect(outputs("t.yaml").allSatisfy { $0.contains("splitbrain run t.yaml") })
    #expect(outputs("").allSatisfy { !$0.contains("splitbrain run") && !$0.contains("Reproduce") })
  }

  @Test(
    arguments: [
      [], [0], [1e-7, 3], [0, 0.3, 1_800], [5, .infinity], [.infinity], [-4, 9], [0.9991, 1],
      [1, 1e9],
    ] as [[Double]])
  func axesCoverTheirValues(_ values: [Double]) {
    for measure in [Measure.rto, .cost, .conflicts, .staleReads, .throughput] {
      let axis = Chart.Axis(metric: measure, covering: values)
      let (ticks, positions) = (axis.scale.ticks, values.map(axis.scale.share))
      #expect((2...9).contains(ticks.count) && Set(ticks.map(axis.format)).count == ticks.count)
      #expect(
        values.allSatisfy { $0 >= ticks[0] - 1e-9 && $0 <= ticks[ticks.count - 1] * 1.000_001 })
      #expect(positions == positions.sorted() && Set(positions).count == values.count)
    }
  }

}

extension DecisionReport {
  var fullText: String { text(TextStyle(showsDetails: true)) }
}
