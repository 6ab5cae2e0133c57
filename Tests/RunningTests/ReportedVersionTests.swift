// Versions that are no order are said to be none, and nothing is judged by them: neither verdicts nor figures.
// Regions that hold different rows have not converged, whatever they answer.

import Checking
import Histories
import Reports
import ScenarioHarness
import Scenarios
import Testing

@testable import Analysis
@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct ReportedVersionTests {
  private func run(_ slip: String, _ options: RunOptions = RunOptions()) throws -> Run {
    try runScenario(Careless.scenario(slip), seed: 3, options)
  }

  @Test func versionsThatAreAnOrderAreUsed() throws {
    let run = try run("none")
    #expect(run.history.hasVersions)
    #expect(!run.checks.contains { $0.name == "versions" })
  }

  @Test(
    .slow,
    arguments: [
      ("constant", "equal-versions"), ("reversed", "order-against-time"),
      ("random", "order-against-time"),
    ])
  func versionsThatAreNoneAreSaidAndNotUsed(_ slip: String, _ anomaly: String) throws {
    let run = try run(slip)
    let check = try #require(run.checks.first { $0.name == "versions" })
    #expect(check.verdict.anomalies.first?.name == anomaly)
    #expect(!run.history.hasVersions)
    #expect(run.measures.lostAcknowledgedWrites == 0, "the registers are sound")
    #expect(run.measures.data.staleness.stale == 0)
    var blind = RunOptions()
    blind.blackBox = true
    let seen = try self.run("none", blind)
    func verdicts(_ run: Run) -> [String] {
      run.checks.filter { $0.name != "versions" }.map { "\($0.name) \($0.verdict.validity)" }
    }
    #expect(verdicts(run) == verdicts(seen), "as for who sees no versions at all")
    let text = RunReport.details(of: run, replay: "x").replacing(/\s+/, with: " ")
    #expect(text.contains("the version order is invalid (\(anomaly)), so only "))
    #expect(JSONReport.object(run).line.contains(#""name":"versions","verdict":"violated""#))
  }

  @Test func staleReadsDoNotPassByEqualVersions() {
    var history = History()
    func add(_ process: Int32, _ function: Function, _ value: Int64, _ call: Int64) {
      history.append(
        Entry(
          process: process, function: function, key: 0, value: ValueID(value), call: call,
          return: call + 5, version: Version(1, 1)))
    }
    add(0, .write, 1, 0)
    add(0, .write, 2, 10)
    add(1, .read, 2, 20)
    add(1, .read, 1, 30)
    add(1, .read, 2, 40)
    #expect(Sessions.judge(history) == .holds, "believed, they hide it")
    let objection = ToldVersions.objection(history, Facts(), Budget())
    #expect(objection?.name == "equal-versions" && objection?.rows == [0, 1])
    history.forgetVersions()
    #expect(Sessions.judge(history) == .violated)
  }

  @Test func aClockThatIsOffIsNoReasonNotToBelieve() {
    var history = History()
    // The second write has the older version, and loses: whoever reads the second reads something stale.
    var call: Int64 = 0
    func add(_ process: Int32, _ function: Function, _ value: Int64, _ version: Int64) {
      history.append(
        Entry(
          process: process, function: function, key: 0, value: ValueID(value), call: call,
          return: call + 5, version: Version(version, 0)))
      call += 10
    }
    for round in 0..<8 as Range<Int64> {
      add(0, .write, 2 * round, 100 * round + 50)
      add(1, .write, 2 * round + 1, 100 * round + 20)
      add(2, .read, 2 * round + 1, 100 * round + 20)
      add(2, .read, 2 * round, 100 * round + 50)
    }
    #expect(ToldVersions.objection(history, Facts(), Budget()) == nil)
  }

  @Test func twoTransactionsOfOneVersionAreNone() {
    func objection(_ second: Int64) -> String? {
      var history = History()
      for (process, version) in [(0, Int64(4)), (1, second)] {
        let step = Step(function: .write, key: 2, shape: .scalar, value: ValueID(process))
        let (start, count) = history.store(steps: [step])
        history.append(
          Entry(
            process: Int32(process), function: .transaction, key: 0, shape: .steps, value: start,
            extra: count, call: Int64(10 * process), return: Int64(10 * process + 5),
            version: Version(version, 0)))
      }
      return ToldVersions.objection(history, Facts(), Budget())?.name
    }
    #expect(objection(4) == "equal-versions")
    #expect(objection(5) == nil)
  }

  @Test func oneVersionWithTwoValuesIsNone() {
    var history = History()
    history.append(
      Entry(
        process: 0, function: .write, key: 0, value: 1, call: 0, return: 5, version: Version(1, 0)))
    history.append(
      Entry(
        process: 0, function: .write, key: 0, value: 2, call: 6, return: 8, version: Version(2, 0)))
    history.append(
      Entry(
        process: 1, function: .read, key: 0, value: 2, call: 9, return: 12, version: Version(1, 0)))
    #expect(
      ToldVersions.objection(history, Facts(), Budget())?.name == "two-values-of-one-version")
  }

  @Test func regionsThatHoldDifferentRowsHaveNotConverged() throws {
    let run = try run("primary-only")
    let converged = try #require(run.checks.first { $0.name == "converged" })
    #expect(converged.basis == .promised && converged.verdict.validity == .violated)
    let witness = try #require(converged.verdict.anomalies.first)
    #expect(witness.explanation[1] == "the database of b holds nothing for 0", "\(witness)")
    #expect(run.verdict == .violated)
    let sound = try self.run("none").checks.first { $0.name == "converged" }
    #expect(sound?.verdict.validity == .holds)
    #expect(sound?.verdict.explanation.hasSuffix("and so do the regions' databases") == true)
  }

  @Test func copiesThatAPartialReplicationDoesNotKeepAreNotMissed() throws {
    let text = """
      regions: [a, b, c, d, e]
      network: {latency: {min: 5ms, max: 30ms}}
      strategy: {kind: quorum, n: 3, r: 2, w: 2}
      workload: {keys: 5, clients-per-region: 1, think: 50ms}
      duration: 4s
      expect: {converged: holds}

      """
    let scenario = try Scenario.load(
      Array(text.utf8), file: "t.yaml", catalog: .standard)[0]
    let run = try Runner.run(scenario, seed: 1, wallClock: { 0 }).run
    #expect(run.checks.first { $0.name == "converged" }?.verdict.validity == .holds)
  }
}

/// The reads of one client.
private enum Sessions {
  static func judge(_ history: History) -> Validity? {
    Checkers.named("monotonic-reads")?.init().check(history).validity
  }
}
