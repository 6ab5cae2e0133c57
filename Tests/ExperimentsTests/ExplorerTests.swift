// Explored strategies: a published bug with the fewest steps there are, and designs that keep their promises in every order
// of messages.

import Checking
import Foundation
import Histories
import Simulation
import Scenarios
import TestSupport
import Testing

#if canImport(FoundationXML)
  import FoundationXML
#endif

@testable import Reports
@testable import Experiments
@testable import ScenarioFile

@Suite struct ExplorerTests {
  private func survey(
    _ strategy: String, workload: String = "{kind: register, keys: 1}", expect: String = "{}",
    programs: Int = 6, seed: Int = 0, check: String? = nil,
    threads: Int = 1,
    _ change: (inout Explorer.Bounds) -> Void = { _ in }
  ) throws -> ExplorationSurvey {
    let text = """
      regions: [a, b, c]
      seed: \(seed)
      strategy: \(strategy)
      workload: \(workload)
      duration: 10s
      expect: \(expect)
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "explored.yaml")[0]
    var bounds = Explorer.Bounds()
    bounds.operations = 2
    change(&bounds)
    return try ExplorationSurvey(
      Explorer(scenario, bounds, check: check), programs: programs, threads: threads)
  }

  /// A read that finds a write at one region, and the next that does not: each asks one other region.
  @Test(.slow) func aReaderThatDoesNotWrite() throws {
    let unsafe = try survey(
      "{kind: quorum, linearizable: true, write-back: false}", programs: 20, check: "linearizable"
    ) { $0.operations = 3 }
    let find = try #require(unsafe.find)
    #expect(find.violation.steps.count == 9)
    #expect(find.broken?.guarantee == .linearizable && unsafe.outcome == .violated)
    #expect(unsafe.report.contains("linearizable is violated after 9 steps"))
    let twin = try survey("{kind: quorum, linearizable: true}", programs: 1)
    let proof = try twin.explorer.explore(find.program)
    guard case .complete = proof.ending else {
      Issue.record("\(proof.ending)")
      return
    }
    #expect(proof.states > 10_000)
  }

  /// A read may find a region behind; without a time-out no election fails.
  @Test func marksThatNoScheduleReachesAreTold() throws {
    let abd = try survey("{kind: quorum, linearizable: true}")
    let repairs = "a read repairs a stale replica"
    #expect(abd.explorer.scenario.strategy.strategy.marks.contains(repairs))
    #expect(!abd.unreached.contains(repairs))
    let raft = try survey("{kind: raft}", programs: 1)
    #expect(raft.outcome == .holds && raft.unreached.contains { $0.contains("election") })
    #expect(raft.unreached.allSatisfy { raft.report.contains($0) })
  }

  /// What was found is there again at once by its name, and not where the reader does write.
  @Test(.slow, arguments: [nil, 1_000])
  func aScheduleIsFollowedAgain(walks: Int?) throws {
    let design = "{kind: quorum, linearizable: true, write-back: false}"
    let found = try #require(
      try survey(design, programs: 20, check: "linearizable") {
        $0.operations = 3
        $0.walks = walks
      }.find)
    func follow(_ design: String, _ name: String) throws -> ExplorationSurvey {
      let schedule = try #require(ScheduleName(name))
      return try survey(design, check: "linearizable") { $0.schedule = schedule }
    }
    let again = try follow(design, found.schedule.text)
    #expect(
      again.find?.violation.conversation.events.count == found.violation.conversation.events.count)
    #expect(again.find?.schedule.text == found.schedule.text && again.outcome == .violated)
    #expect(again.states == found.violation.steps.count)
    let twin = try follow("{kind: quorum, linearizable: true}", found.schedule.text)
    #expect(twin.find == nil)
    // Of another program.
    #expect(try follow(design, "2.0.q0m99").outcome == .unknown)
  }

  @Test(arguments: [
    "", "2.0", "1.0.q0", "2.0.x1", "2.0.q", "2.-1.q0", "2.0.q99999999999", "2.0.q0 ",
  ])
  func namesOfNoSchedule(_ name: String) { #expect(ScheduleName(name) == nil) }

  /// Each strategy of one copy, with a crash and a time-out in every order.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        "{kind: raft}", "{kind: chain}", "{kind: quorum, linearizable: true}",
        "{kind: async-primary}",
      ]))
  func promisesInEveryOrder(_ strategy: String) throws {
    let survey = try survey(strategy, programs: 1) {
      $0.limits.crashes = strategy == "{kind: raft}" ? 0 : 1
      $0.limits.timeouts = strategy == "{kind: quorum, linearizable: true}" ? 0 : 1
      $0.limits.clocksDiffer = true
    }
    #expect(survey.find == nil && survey.unfinished == 0, "\(survey.report)")
    #expect(survey.states > 1_000)
  }

  /// What is expected to break does, at once.
  @Test func whatIsExpectedToBreak() throws {
    let survey = try survey(
      "{kind: async-primary, reads: local}", expect: "{linearizable: violated}")
    #expect(survey.find?.violation.steps.count == 2 && survey.outcome == .holds)
    let missed = try self.survey("{kind: raft}", expect: "{linearizable: violated}")
    #expect(missed.find == nil && missed.outcome == .unknown)
  }

  /// Two transactions that read what the other one writes: snapshot isolation takes both.
  @Test(.slow) func writeSkew() throws {
    let workload = "{kind: rw-register, keys: 2, max-steps: 2, mix: {read: 1, write: 1}}"
    let survey = try survey(
      "{kind: certification}", workload: workload, programs: 60, seed: 6, check: "serializable")
    #expect(survey.find?.broken?.guarantee == .serializable, "\(survey.report)")
    let twin = try self.survey(
      "{kind: raft}", workload: workload, programs: 10, check: "serializable")
    #expect(twin.outcome == .holds, "\(twin.report)")
  }

  /// Whoever serves nobody keeps every promise.
  @Test func aStrategyThatServesNobodyProvesNothing() throws {
    let survey = try survey(
      "{kind: async-primary, forwarding: false}", programs: 3, check: "linearizable")
    #expect(survey.find == nil && survey.unserved > 0 && survey.outcome == .unknown)
  }

  /// Each step has its row, each message its arrow.
  @Test(.slow) func aScheduleIsDrawn() throws {
    let survey = try survey(
      "{kind: quorum, linearizable: true, write-back: false}", programs: 20, check: "linearizable"
    ) { $0.operations = 3 }
    let steps = try #require(survey.find).violation.steps
    let svg = try #require(ScheduleDiagram(survey)).svg
    let heard = steps.flatMap(\.answers).count
    let arrows = svg.components(separatedBy: "marker-end").count - 1
    #expect(arrows == steps.count + heard)
    for words in ["client 0", "linearizable is violated", "receives no value"] {
      #expect(svg.contains(words), "\(svg)")
    }
    #expect(XMLParser(data: Data(svg.utf8)).parse())
    let right = try self.survey("{kind: quorum, linearizable: true}", programs: 1)
    #expect(ScheduleDiagram(right) == nil)
  }

  // MARK: Random schedules

  /// A primary answers before anybody else has the write, and another region takes over: what is lost shows at the end,
  /// whichever key it was written to.
  @Test(arguments: [1, 20]) func whatShowsOnlyAtRest(keys: Int) throws {
    let survey = try survey(
      "{kind: async-primary, failover: automatic, fencing: false}",
      workload: "{kind: set, keys: \(keys)}", expect: "{no-lost-writes: violated}"
    ) { $0.walk() }
    let find = try #require(survey.find)
    #expect(find.broken?.guarantee == .noLostWrites && survey.outcome == .holds)
    #expect(find.violation.isAtRest)
    let text = survey.report
    #expect(text.contains("none of which can be removed"))
    #expect(text.contains("a client reads in every region"))
  }

  /// What keeps its promises keeps them here, whatever is lost.
  @Test(
    .slow,
    arguments: [
      ("{kind: raft}", "{kind: set, keys: 1}"), ("{kind: chain}", "{kind: register, keys: 1}"),
      ("{kind: quorum, linearizable: true}", "{kind: register, keys: 1}"),
      ("{kind: async-primary, acknowledge: majority}", "{kind: counter, keys: 1}"),
      ("{kind: crdt}", "{kind: counter, keys: 1}"), ("{kind: crdt}", "{kind: set, keys: 1}"),
      ("{kind: crdt, exchange: state}", "{kind: set, keys: 1}"),
      ("{kind: crdt, exchange: delta}", "{kind: register, keys: 1}"),
      // More accounts to fill than a byte counts.
      ("{kind: raft}", "{kind: bank, accounts: 300}"),
    ])
  func promisesInRandomSchedules(strategy: String, workload: String) throws {
    let (walks, total) = SampleSize.of(quick: (75, "300"), full: (300, "1,200"))
    let survey = try survey(strategy, workload: workload, programs: 4) {
      $0.walk(walks)
      $0.limits.crashes = 1
      $0.limits.copies = 1
    }
    let text = survey.report
    #expect(survey.outcome == .holds && text.contains("no violation in \(total)"), "\(text)")
    #expect(survey.read > walks / 15, "too few schedules had a final read")
  }

  /// What comes out depends on the seed alone, however many threads look for it.
  @Test(.slow) func threadsMakeNoDifference() throws {
    func text(_ seed: Int, threads: Int) throws -> String {
      try survey(
        "{kind: async-primary, reads: local}", expect: "{linearizable: violated}", seed: seed,
        threads: threads
      ) { $0.walk() }.report
    }
    #expect(try text(1, threads: 1) == text(1, threads: 3))
    #expect(try text(1, threads: 1) != text(2, threads: 1))
  }

  /// What all states show in nine steps, random schedules show in few more.
  @Test(.slow) func aReaderThatDoesNotWriteInRandomSchedules() throws {
    let survey = try survey(
      "{kind: quorum, linearizable: true, write-back: false}", programs: 20, check: "linearizable"
    ) {
      $0.operations = 3
      $0.walk(20_000)
      $0.limits.timeouts = 0
    }
    let find = try #require(survey.find)
    #expect((9...14).contains(find.violation.steps.count), "\(survey.report)")
  }

  @Test func moreStatesThanAllowed() throws {
    let survey = try survey("{kind: raft}") { $0.states = 50 }
    #expect(survey.outcome == .unknown && survey.unfinished > 0)
  }

  @Test(arguments: [
    ("{kind: commit-wait}", "{kind: register}", nil, "not Hashable"),
    ("{kind: raft}", "{kind: set}", nil, "cannot check any of the strategy's guarantees"),
    ("{kind: raft}", "{kind: register}", "linearisable", "linearizable"),
    ("{kind: raft}", "{kind: register, mix: {read: 1}}", nil, "both writes and reads"),
  ])
  func whatCannotBeExplored(strategy: String, workload: String, check: String?, why: String) throws
  {
    do {
      let survey = try survey(strategy, workload: workload, check: check)
      Issue.record("explored \(survey.states) states")
    } catch let refusal as Explorer.Refusal {
      #expect(refusal.description.contains(why), "\(refusal)")
    }
  }
}

extension ExplorationSurvey {
  fileprivate var report: String {
    SearchReport("s", [design(seconds: 1, replay: "explore s.yaml")]).document.text(
      TextStyle(showsDetails: true))
  }
}

extension Explorer.Bounds {
  /// Random schedules, as the command has them.
  fileprivate mutating func walk(_ count: Int = 1_000) {
    (walks, limits.timeouts) = (count, 40)
  }
}
