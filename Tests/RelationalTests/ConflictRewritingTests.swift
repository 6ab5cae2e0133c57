// The search for conflicts answers for what a program does, and not for how it is written.

import Analysis
import Experiments
import Running
import ScenarioFile
import Simulation
import TestSupport
import Testing

@Suite struct ConflictRewritingTests {
  @Test(.slow, arguments: SampleSize.of(quick: Array(UInt64(1)...2), full: Array(1...150)))
  func aRewritingKeepsTheAnswer(seed: UInt64) throws {
    let application = GuardedApplication(seed: seed)
    var random = Random(seed: seed, stream: "spellings")
    for spelling in [GuardedApplication.Spelling(), .init(&random), .init(&random)] {
      let search = try ConflictSearch(application.scenario(spelling))
      let context: Comment =
        "\(spelling)\n\(search.gaps.map(\.reason))\n\(application.yaml(spelling))"
      #expect(Set(search.conflicts.map(\.transactions)) == application.conflicts, context)
      #expect(search.undecided == [] && search.idle == [] && search.complaints == [], context)
    }
  }

  @Test(
    .slow, arguments: SampleSize.of(quick: Array(UInt64(1_001)...1_003), full: Array(1_001...1_150))
  )
  func theSearchPassesNoRuleThatALongRunBreaks(seed: UInt64) throws {
    let application = GuardedApplication(seed: seed)
    var random = Random(seed: seed, stream: "spellings")
    let spelling = GuardedApplication.Spelling(&random)
    var scenario = try application.scenario(spelling)
    // On one server, the answer depends on the form of the guard, so only a run knows it.
    if random.below(3) == 0 {
      scenario = try scenario.changed(by: [
        "strategy=null", "strategy={preset: postgres-streaming}", "homes=null", "faults=null",
        "workload.isolation=\(random.pick(["read-committed", "repeatable-read"]))",
        "workload.think=10ms", "duration=4s",
      ])
    }
    let search = try ConflictSearch(scenario)
    let run = try Runner.run(scenario, seed: seed, .forSearching).run
    for check in run.checks where check.role == .invariant && check.verdict.validity == .violated {
      #expect(
        search.verdict(on: check.name) == .violated, "\(check.name) in \(scenario.source.document)")
    }
    #expect(
      search.verdict != .unknown, "\(search.gaps.map(\.reason)) in \(scenario.source.document)")
  }
}
