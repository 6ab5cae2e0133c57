// What was asked for is judged, or it is an error: no expectation, requirement or promise is passed over in
// silence, and nothing that nobody judged is green.

import Checking
import Histories
import Reports
import ScenarioHarness
import Scenarios
import TestSupport
import Testing

@testable import Analysis
@testable import Experiments
@testable import ScenarioFile

@Suite struct ExpectationTests {
  private func problems(_ text: String) -> [String] {
    do {
      _ = try load(text)
      return []
    } catch {
      return error.lines
    }
  }

  private func run(_ text: String, seed: UInt64 = 1) throws -> Run {
    try runScenario(text, seed: seed, RunOptions())
  }

  private func scenario(_ workload: String, _ rest: String, strategy: String = "{kind: raft}")
    -> String
  {
    """
    regions: [a, b, c]
    network: {latency: {min: 5ms, max: 30ms}}
    strategy: \(strategy)
    workload: {kind: \(workload), clients-per-region: 2, think: 40ms}
    duration: 3s
    \(rest)

    """
  }

  @Test func aGuaranteeThatTheWorkloadCannotTellIsAnErrorAtItsPlace() {
    #expect(
      problems(scenario("set", "expect: {linearizable: violated}")) == [
        "t.yaml:6:10: linearizable is not checked by workload set, which checks "
          + "converged, no-lost-writes, set, set-full, no-dirty-reads"
      ])
    #expect(
      problems(scenario("set", "requirements: {rto: 5s, consistency: [set, serializable]}")) == [
        "t.yaml:6:44: serializable is not checked by workload set, which checks "
          + "converged, no-lost-writes, set, set-full, no-dirty-reads"
      ])
    let variants = """
      variants:
        - {name: x, workload: {kind: counter}}
        - {name: y}
      """
    #expect(
      problems(scenario("set", "expect: {set-full: holds}\n" + variants)) == [
        "t.yaml:6:10: set-full is not checked by workload counter, which checks "
          + "converged, counter, counter-bounds"
      ])
  }

  @Test(arguments: [
    "rto: \"< 1s\"", "rpo: \"< 1s\"", "final-load: \"< 90%\"", "queue-depth: \"== 0\"",
    "shed: \"== 0\"", "wasted: \"== 0\"", "retries: \"== 0\"", "failover-time: \"< 1s\"",
    "record-regressions: \"== 0\"", "runbook-time: \"< 1s\"", "unverified-steps: \"== 0\"",
    "refused-reads: \"== 0\"", "bounded-staleness: holds",
  ])
  func aFigureThatTheScenarioDoesNotHaveIsAnError(_ expectation: String) throws {
    let found = problems(scenario("register", "expect: {\(expectation)}"))
    let name = try #require(expectation.split(separator: ":").first)
    #expect(found.count == 1 && found[0].hasPrefix("t.yaml:6:10: \(name)"), "\(found)")
  }

  @Test func lostWritesCanBeExpectedOfAnyWorkload() {
    #expect(problems(scenario("bank", "expect: {lost-acknowledged-writes: \"== 0\"}")).isEmpty)
  }

  @Test func convergenceOfOneRegionIsAnError() {
    let text = scenario("set", "expect: {converged: holds}").replacing("[a, b, c]", with: "[a]")
    #expect(problems(text).count == 1)
  }

  @Test func invariantsHaveNamesOfTheirOwn() {
    let sql = "sql: 'SELECT key FROM items'"
    let found = problems(
      scenario("set", "invariants: [{name: x, \(sql)}, {name: x, \(sql)}, {name: set, \(sql)}]"))
    #expect(found.count == 2, "\(found)")
    let missing = problems(scenario("set", "invariants: [{name: x, sql: 'SELECT a FROM nowhere'}]"))
    #expect(missing.count == 1 && missing[0].contains("no such table: nowhere"))
  }

  private func value(of name: String) -> String {
    switch Catalog.standard.figure(named: name)?.unit {
    case nil: "holds"
    case .time: "\"< 1s\""
    case .share, .load: "\"< 1%\""
    case .rate: "\"< 1/s\""
    case .count, .bytes: "\"== 0\""
    case .money: "\"< $1\""
    }
  }

  /// Every name that `expect` knows, on every workload: a line in the report, or an error at its place.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 9, of: Catalog.standard.workloads.map { $0.name }.filter { $0 != "sql" }))
  func nothingThatIsExpectedIsPassedOver(_ workload: String) throws {
    func lines(_ strategy: String) throws -> Bool {
      var kept: [String] = []
      for name in Expectation.names(in: .standard) {
        let value = self.value(of: name)
        let found = problems(
          scenario(workload, "expect: {\(name): \(value)}", strategy: strategy))
        // Some workloads need what this strategy does not offer.
        if found.contains(where: { $0.contains("does not support") }) { return false }
        if found.isEmpty {
          kept.append("\(name): \(value)")
        } else {
          #expect(found.count == 1 && found[0].hasPrefix("t.yaml:6:10: \(name)"), "\(found)")
        }
      }
      let run = try run(
        scenario(workload, "expect: {\(kept.joined(separator: ", "))}", strategy: strategy))
      for expectation in kept {
        let name = String(expectation.prefix { $0 != ":" })
        #expect(run.checks.contains { $0.name == name && $0.basis == .expected }, "\(name)")
      }
      let told = run.checks.map(\.name) + run.unjudged.map(\.rawValue)
      let models = Set(Guarantee.isolation)
      for promise in Guarantee.ofOneCopy.subtracting(models) {
        #expect(told.contains(promise.rawValue), "raft promises \(promise.rawValue)")
      }
      return true
    }
    #expect(try lines("{kind: raft}"))
  }

  @Test func promisesThatAreNotJudgedAreNamed() throws {
    let run = try run(scenario("set", ""))
    #expect(run.unjudged.contains(.linearizable) && run.unjudged.contains(.strictSerializable))
    #expect(!run.unjudged.contains(.serializable), "it follows from a stronger one")
    let line = "not tested by the set workload: linearizable, "
    #expect(RunReport.details(of: run, replay: "x").contains(line))
    var report = SweepReport()
    report.add(run)
    #expect(report.text(replay: "x", TextStyle(showsDetails: true)).contains(line))
    #expect(JSONReport.object(run).line.contains(#""promisedNotJudged":["linearizable","#))
  }

  @Test func aRunWithADefectNeverHolds() throws {
    let good = try run(scenario("set", ""))
    #expect(good.verdict == .holds)
    #expect(good.with(defects: ["the testbed slipped"]).verdict == .unknown)
  }

  @Test(.slow) func listsAreJudged() throws {
    let text = """
      regions: [a, b, c]
      network: {latency: {min: 5ms, max: 30ms}, duplicate: 20%}
      strategy: {kind: raft, deduplicate: DEDUPLICATE}
      workload: {kind: list, keys: 1, clients-per-region: 2, think: 40ms}
      duration: 10s
      faults: [{every: 3s, crash: primary, for: 1s}]

      """
    let doubled = try run(text.replacing("DEDUPLICATE", with: "false"))
    let list = try #require(doubled.checks.first { $0.name == "list" })
    #expect(list.verdict.validity == .violated)
    #expect(list.verdict.anomalies.contains { $0.name == "duplicate-element" })
    let sound = try run(text.replacing("DEDUPLICATE", with: "true"))
    let kept = try #require(sound.checks.first { $0.name == "list" })
    #expect(kept.basis == .promised && kept.verdict.validity == .holds)
  }

  @Test func aMisspeltNameOfTheRegionsHidesNothing() {
    let found = problems(
      """
      regons: [a, b]
      strategy: {kind: quorun}
      workload: {kind: set, think: 10}
      faults: [{at: 1s, for: 1s, isolate: d}]

      """)
    for place in ["1:1:", "2:18:", "3:30:", "4:"] {
      #expect(found.contains { $0.hasPrefix("t.yaml:\(place)") }, "nothing at \(place): \(found)")
    }
  }
}

extension Run {
  /// The same run, had the testbed found these bugs of its own.
  func with(defects: [String]) -> Run {
    Run(
      scenario: scenario, variant: variant, strategy: strategy, seed: seed, digest: digest,
      topology: topology, workload: workload, history: history, checks: checks,
      unjudged: unjudged, requirements: [], measures: measures, sql: nil, faults: faults,
      start: start,
      loadEnded: loadEnded, roles: roles, marks: marks,
      simulated: simulated,
      events: events, wallSeconds: wallSeconds, checkSeconds: checkSeconds, unfinished: unfinished,
      defects: defects, strategyBugs: strategyBugs)
  }
}
