// Reports claim only what a run showed: about requirements, expectations under overload, causes and warnings.

import Foundation
import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct OutcomeTests {
  private static let small = """
    regions: [a, b]
    network: {latency: 20ms}
    strategy: {kind: async-primary}
    workload: {kind: register, keys: 3, clients-per-region: 2, think: 50ms}
    duration: 2s
    requirements: {p99: 1s}
    """

  @Test(arguments: [
    ("p99: 1ms", "1 requirement not met", Validity.violated, "<failure "),
    ("rto: 1s", "1 requirement unknown", .unknown, "<error "),
  ])
  func everyFormatShowsAnUnmetRequirement(
    requirement: String, outcome: String, status: Validity, element: String
  ) throws {
    let scenario = try load(Self.small.replacing("p99: 1s", with: requirement))[0]
    let (run, name) = (
      try runScenario(scenario, .forSearching), requirement.replacing(":", with: " <=")
    )
    let source = Provenance(file: "t.yaml", [scenario], seed: 1, seeds: 1) { _ in "again" }
    var sweep = SweepReport(keepsSamples: true)
    sweep.add(run)
    var junit = JUnitReport(replay: "again")
    junit.add(run)
    junit.requirementRule = sweep.requirementRule
    // An unknown requirement fails nothing by default. A missed one does, because no other design ran.
    let isMissed = status == .violated
    let escaped = name.replacing("<", with: "&lt;")
    let reports: [(text: String, part: String)] = [
      (RunReport([(run, nil)], replay: "again").text(), name),
      (RunReport.details(of: run, replay: "again"), "async-primary: \(outcome)\n"),
      (RunReport([(run, nil)], replay: "again").html(), ": \(outcome)</summary>"),
      (JSONReport.object(run).line, "\"requirementsVerdict\":\"\(status)\""),
      (sweep.json(planned: 1).line, "\"requirementsVerdict\":\"\(status)\""),
      (sweep.text(replay: "again"), "replay: again --seed 1"),
      (sweep.markdown(source), "- requirement \(name.replacing("<", with: "\\<")): met in 0"),
      (sweep.csv, name),
      (sweep.metrics, "requirement=\"\(name)\",verdict=\"\(status)\"} 1"),
      (sweep.html(source), "requirement \(escaped)"),
      (sweep.evidence(source, date: ""), ">\(outcome)</span>"),
      (junit.text, "<\(isMissed ? "failure" : "skipped") message=\"requirement \(escaped)"),
      (
        WorkflowCommands.text(sweep.annotations(source)),
        "::\(isMissed ? "error" : "warning") file=t.yaml,line=6,col=16"
      ),
    ]
    for (text, part) in reports {
      #expect(text.contains(part), "\(part)")
      #expect(!text.contains(/(?m): as expected$|[Aa]s expected in/), "\(part)")
    }
    #expect(sweep.status == (isMissed ? .violated : .holds))

    sweep.enforcesRequirements = true
    junit = JUnitReport(replay: "again")
    junit.requirementRule = sweep.requirementRule
    junit.add(run)
    #expect(sweep.status == status && junit.text.contains(element))
  }

  @Test func aPageOpensWithItsScorecardAndTimeline() throws {
    let scenario = try load(Self.small, ["faults=[{at: 1s, for: 500ms, crash: a}]"])[0]
    let run = try runScenario(scenario, .forSearching)
    let page = RunReport([(run, nil)], replay: "again").html(
      try RunFigures(repeating: [(run, scenario)]))
    let parts = [
      "class=\"lead", "class=\"scorecard\"", "<div id=\"view\"", "<summary>Metrics",
    ]
    let positions = parts.compactMap { page.firstRange(of: $0)?.lowerBound }
    #expect(positions.count == parts.count && positions == positions.sorted())
  }

  /// The servers have the CPU for at most 100 of 500 requests a second.
  @Test func expectationsDoNotHoldOnALoadThatWasNotServed() throws {
    let text = """
      regions: [a, b]
      network: {latency: 40ms}
      strategy: {kind: raft}
      machine: {cpu: 10ms}
      workload: {kind: register, keys: 3, rate: 500/s, timeout: 1s}
      duration: 4s
      expect: {availability: ">= 99%", p99: "< 1s", lost-acknowledged-writes: "== 0",
        max: "< 1ms", p50: "> 1ms", served-requests: "> 0%"}
      """
    func outcomes(_ overrides: [String]) throws -> [Validity] {
      try runScenario(loadFirst(text, overrides), .forSearching).checks.filter {
        $0.subject == .figure
      }.map(\.outcome)
    }
    #expect(try outcomes([]) == [.violated, .violated, .unknown, .violated, .holds, .violated])
    #expect(
      try outcomes(["workload.rate=4/s"]) == [.holds, .holds, .holds, .violated, .holds, .holds])
  }

  @Test(.slow, arguments: [("20us", true), ("20ms", false)])
  func onlyTheServerLimitsACurveAndNotThePool(cpu: String, passes: Bool) throws {
    let text = """
      regions: [a]
      network: {clients: 40ms}
      machine: {cpu: \(cpu)}
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 5, clients-per-region: 2, sessions: false}
      duration: 4s
      requirements: {response-p99: 1s}
      """
    var curve = try Curve(
      Comparison(try load(text), seeds: 1),
      along: Axis("workload.rate=5/s,100/s", count: 2, isLinear: false))
    curve.comparison.run(.forDecisions, threads: 1)
    let report = CurveReport(curve, file: "t.yaml").document().text(TextStyle(showsDetails: true))
    #expect(report.contains("OK: 1 of 1 design met every rule") == passes, "\(report)")
    #expect(report.contains("Clients are added"))
  }

  @Test(arguments: [
    ("b", "rto", true), ("a", "rto", false), ("any", "rto", false), ("primary", "rto", false),
    ("c", "rto", false), ("c", "rto-last", true), ("b", "rto-p50", true), ("c", "rto-p50", false),
  ])
  func theWarningOfAnEndlessRecoveryIsTrue(region: String, metric: String, warns: Bool) throws {
    let scenario = try load(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic}
      places: [{name: office, near: b, clients: 30}, {name: branch, near: c, clients: 1}]
      workload: {kind: register, keys: 3, rate: 5/s, timeout: 1s}
      duration: 4s
      faults: [{at: 1s, outage: \(region)}]
      requirements: {\(metric): 1s}
      """)[0]
    #expect(scenario.warnings.contains { $0.hasPrefix("\(metric) will be never") } == warns)
    if warns { #expect(try runScenario(scenario, .forSearching).measures[metric] == .infinity) }
  }
}
