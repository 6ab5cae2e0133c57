// What a strategy's own code does wrong is told as its slip, with region, input and seed; it is neither a
// verdict on the design nor a bug of the testbed, and never a pass.

import Foundation
import Reports
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Analysis
@testable import Experiments
@testable import Recordings
@testable import Running

@Suite struct StrategyBugTests {
  private func run(_ slip: String, _ store: RunOptions.StoreKind = .sqlite) throws -> Run {
    var options = RunOptions()
    options.store = store
    options.checksInvariants = true
    return try Runner.run(try Careless.scenario(slip), seed: 7, options, wallClock: { 0 }).run
  }

  @Test func aStrategyWithoutSlipsIsTakenAtItsWord() throws {
    let run = try run("none")
    #expect(run.strategyBugs.isEmpty && run.verdict == .holds, "\(run.complaints)")
  }

  static let slips = [
    ("twice", "message tell from a", "replies to a request twice"),
    ("stranger", "", "replies to a request that no client sent"),
    ("invented", "", "replies to a request that no client sent"),
    ("never", "message ask from b", "replies to a request that was sent to b"),
    ("unknown-region", "", "sends copy to region number 7, but there are only 3 regions"),
    ("past", "", "sets a timer with an out-of-range delay of -1s"),
    ("assertion", "", "fails an assertion: fewer than 5 requests, not 5"),
    ("invariant", "", "violates an invariant: it handled 5"),
    ("two-primaries", "its last batch", "violates an invariant: there are two primaries"),
    (
      "short-row", "",
      "writes a row with 1 non-key columns to table data, which has 2"
    ),
    ("wrong-table", "", "uses table missing with ordinal 3, which is not in its schema"),
    ("long-key", "", "uses a key of 2 columns for table data, whose key has 1"),
    ("shape", "a request of client ", "replies to a request with done"),
  ]

  @Test(.slow, arguments: slips)
  func aSlipIsToldWithRegionInputAndSeed(_ slip: String, _ input: String, _ what: String) throws {
    let run = try run(slip)
    let region = slip == "never" ? "a" : "b"
    let found = try #require(run.strategyBugs.first { $0.region == region })
    #expect(found.action == what)
    let isOfRequest = found.input.contains(/^the request of client \d+ \((read|write)/)
    #expect(input.isEmpty ? isOfRequest : found.input.hasPrefix(input), "\(found)")
    #expect(run.verdict == .unknown, "never a pass, and no verdict on the design")
    let complaint = try #require(run.complaints.first)
    #expect(complaint.hasPrefix("bug in strategy careless: slips, seed 7, region "))
    #expect(RunReport.details(of: run, replay: "x").replacing(/\s+/, with: " ").contains(complaint))
    #expect(JSONReport.object(run).line.contains(#""complaints":["bug in strategy careless"#))
    #expect(run.defects.isEmpty, "\(run.defects)")
    let twin = try self.run(slip, .memory)
    #expect(twin.strategyBugs == run.strategyBugs && twin.digest == run.digest)
  }

  @Test(arguments: [
    ("no-key", "invalid schema: table data has no key"), ("bad-view", "syntax error"),
  ])
  func aSchemaThatIsNoneIsTheStrategys(_ slip: String, _ what: String) throws {
    do {
      _ = try run(slip)
      Issue.record("it ran")
    } catch let error as StrategyError {
      #expect(error.description.hasPrefix("bug in strategy careless: invalid schema: "))
      #expect(error.description.contains(what), "\(error)")
      let job = Job(scenario: try Careless.scenario(slip), seed: 7)
      #expect(
        job.complaint(error).hasPrefix("bug in strategy careless: slips, seed 7: invalid schema"))
    }
  }

  @Test func anIndexOutOfRangeNamesTheRun() async throws {
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      _ = try Runner.run(try Careless.scenario("out-of-range"), seed: 11)
    }
    let line =
      "splitbrain: crashed: strategy careless, slips, seed 11, region b at "
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(errors.contains(line), "\(errors)")
    #expect(errors.contains("ms, on a client's request\n"))
  }

  @Test func aFatalErrorOnAThreadOfASweepNamesTheSeed() async throws {
    let result = await #expect(
      processExitsWith: .exitCode(70), observing: [\.standardErrorContent]
    ) {
      TrapNotice.endWith(status: 70)
      let jobs = [Job(scenario: try Careless.scenario("fatal"), seed: 12)]
      Sweep(jobs, RunOptions()).run(threads: 2, isInterrupted: { false }) { _, _ in }
    }
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(errors.contains("this can not be"))
    #expect(
      errors.contains("splitbrain: crashed: strategy careless, slips, seed 12, region b at "),
      "\(errors)")
  }

  @Test func aTrapOutsideARunIsNobodysRun() async throws {
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      _ = try Runner.run(try Careless.scenario("none"), seed: 11)
      fatalError("somebody else's")
    }
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(!errors.contains("splitbrain: crashed"), "\(errors)")
  }
}
