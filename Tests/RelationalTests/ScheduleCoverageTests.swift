// The promise of the search for conflicts, on drawn applications: its scopes have every state that a brute force or a run reaches.

import Analysis
import Experiments
import Relational
import ScenarioFile
import ScenarioHarness
import Simulation
import TestSupport
import Testing

@testable import SQLScenarios

@Suite struct ScheduleCoverageTests {
  /// A judge for a rule that never breaks.
  private final class IdleJudge: TrialJudge {
    let hasOwnFaults = false
    let (runs, mostWork, writingRegion) = (0, Int.max, Region.ID(0))
    let (mayInjectAnyFailure, reportsErrors, hasOperator) = (true, false, false)

    func isOver(after work: Int) -> Bool { false }
    func mayLose(_ region: Region.ID) -> Bool { false }
    func replay(_ trial: ConflictTrial, predicted: [String]) -> Set<String> { [] }
  }

  /// The parts of a search, without the heuristics that choose its calls.
  private struct Parts {
    let group: [SearchedTransaction]
    let rule: SearchedRule
    let runner: CallRunner
    let checker: RuleChecker
    let findings: Findings
    let layouts: [Layout]
    let focus: Focus

    init(_ yaml: String, _ memory: ConflictMemory = ConflictMemory()) throws {
      let scenario = try loadFirst(yaml, file: "drawn.yaml")
      let workload = try #require(scenario.tableWorkload as? SQLWorkload)
      let database = try #require(workload.database)
      group = workload.searchedTransactions(in: database)
      rule = SearchedRule(scenario.invariants[0], of: workload, database)
      runner = try CallRunner(workload, database, scenario, [rule], sharing: memory)
      checker = RuleChecker(runner)
      findings = Findings([rule], errorProbe: nil, runner, checker, judge: IdleJudge())
      layouts = DesignLayouts(of: scenario, workload, judge: findings.judge).layouts(
        for: group, [rule], runner)
      focus = Focus(group, width: 2)
    }

    func scheduler(_ layout: Layout) -> Scheduler {
      Scheduler(group, layout, runner, checker, mayPartition: true)
    }

    func search(calls: Int) {
      let callers = [Caller(side: 0, client: 0, sequenceOffset: 0)]
      let walk = StateWalk(group, focus, runner, callers: callers, from: runner.initialState)
      let menu = FocusMenu(walk, countsErrors: false, addsRenewals: false)
      for layout in layouts {
        let bounds = ScheduleSearch.Bounds(calls: calls, overlap: 2)
        let origin = ScheduleSearch.Origin(state: runner.initialState, bounds: bounds, menu: menu)
        let search = ScheduleSearch([origin], RuleMonitor(scheduler(layout), findings))
        search.run(until: .max)
        #expect(search.progress == .finished)
      }
    }

    /// Takes every step with every set of commits, and merges no positions.
    func bruteForce(_ scheduler: Scheduler, from position: SchedulePosition, calls: Int) {
      let isChecked = position.requests.isEmpty || !rule.isOnlyAtEnd
      if isChecked, position.callCount > 0, position.state.fingerprint != 0 {
        _ = checker.isBroken(rule, in: position.state)
      }
      let ids = position.sites.isEmpty ? [] : position.log?.commits.map(\.id) ?? []
      var steps = position.requests.map { ScheduleStep(action: .advance, number: $0.number) }
      for (site, clients) in scheduler.layout.clients.prefix(2).enumerated()
      where position.callCount < calls && position.requests.count < 2 {
        guard
          let client = clients.first(where: { own in
            !position.requests.contains { $0.client == own }
          })
        else { continue }
        for plan in focus.plans(of: group) {
          let call = runner.call(
            plan, by: scheduler.layout.caller(client, at: site), after: position.state)
          steps.append(ScheduleStep(action: .start(call, site: site), number: position.callCount))
        }
      }
      steps = steps.flatMap { step in
        (0..<1 << ids.count).map { mask in
          var own = step
          own.received = ids.indices.filter { mask & 1 << $0 != 0 }.map { ids[$0] }
          return own
        }
      }
      var seen: Set<[UInt64]> = []
      for (index, step) in (steps + [ScheduleStep(action: .deliver)]).enumerated() {
        guard step.number != nil || scheduler.layout.hasStandby,
          let next = scheduler.take(step, at: position),
          seen.insert(
            [UInt64(index >> ids.count), UInt64(next.log?.commits.count ?? 0)]
              + next.sites.map(\.view)
          ).inserted
        else { continue }
        bruteForce(scheduler, from: next, calls: calls)
      }
    }
  }

  /// A rule remembers each content of its tables on which it was checked.
  @Test(.slow, arguments: SampleSize.of(quick: Array(UInt64(0)..<4), full: Array(0..<140)))
  func theReductionsLoseNoState(seed: UInt64) throws {
    // The brute force needs minutes for three calls under a design that merges rows.
    let hasOneOrder = [0, 1, 6].contains(seed % 7)
    let calls = hasOneOrder && seed / 7 % 2 == 1 ? 3 : 2
    let application = RacingApplication(
      seed: seed, mostStatements: calls == 2 ? 4 : 2, storesTime: false)
    try compareSearchWithBruteForce(application.yaml(forbidding: "-1"), calls: calls)
  }

  @Test(
    .slow,
    arguments: SampleSize.of(quick: Array(UInt64(0)..<10) + [211, 467], full: Array(0..<600)))
  func theReductionsLoseNoOrderOfKeysOrSearches(seed: UInt64) throws {
    try compareSearchWithBruteForce(RacingApplication.yamlWithGeneratedKeys(seed: seed), calls: 2)
  }

  private func compareSearchWithBruteForce(_ yaml: String, calls: Int) throws {
    let (reduced, whole) = (try Parts(yaml), try Parts(yaml, ConflictMemory(mostAnswers: 0)))
    reduced.search(calls: calls)
    for layout in whole.layouts {
      whole.bruteForce(
        whole.scheduler(layout), from: SchedulePosition(at: whole.runner.initialState, in: layout),
        calls: calls)
    }
    let missing = Set(whole.rule.results.keys).subtracting(reduced.rule.results.keys)
    #expect(!whole.rule.results.isEmpty)
    #expect(missing.isEmpty, "\(missing.count) of \(whole.rule.results.count) in \(yaml)")
  }

  /// Two clients make three calls at drawn times, while packets are late. A rule that forbids the final rows must have a conflict.
  @Test(.slow, arguments: SampleSize.of(quick: Array(UInt64(0)..<7) + [96], full: Array(0..<210)))
  func aRunStaysWithinTheDeclaredViews(seed: UInt64) throws {
    let pairs = [["a/0", "a/1"], ["a/0", "b/0"], ["a/0", "b/0"], ["b/0", "b/1"]]
    try compareRunWithSearch(RacingApplication(seed: seed), pairs: pairs, seed: seed)
  }

  @Test(.slow, arguments: SampleSize.of(quick: Array(UInt64(0)..<5), full: Array(0..<100)))
  func aRunStaysWithinTheDeclaredStandbys(seed: UInt64) throws {
    let pairs = [["a/0", "c/0"], ["b/0", "c/0"], ["c/0", "c/1"], ["b/0", "b/1"]]
    try compareRunWithSearch(RacingApplication(besideStandbys: seed), pairs: pairs, seed: seed)
  }

  private func compareRunWithSearch(
    _ application: RacingApplication, pairs: [[String]], seed: UInt64
  ) throws {
    var random = Random(seed: seed, stream: "script")
    let clients = random.pick(pairs)
    let span = random.pick([2, 40, 300])
    let times: [Int] = (0..<3).map { _ in random.below(span * 100) * 10 }
    let turns = times.sorted().enumerated().map { index, time -> String in
      let skip = application.hasExpiry && index > 0 && random.below(3) == 0 ? ", skip: 11m" : ""
      return
        "{at: \(time)us, client: \(clients[index % 2]), transaction: t\(random.below(2)), params: {k: \(1 + random.below(2))}\(skip)}"
    }
    let more =
      "script: [\(turns.joined(separator: ", "))]\nfaults: [{at: 0s, for: 3s, delay: {min: 0ms, max: 40ms}}]"
    let (run, rows) = try RelationalTests.run(
      application.yaml(forbidding: "-1", more: more), ["SELECT \(RacingApplication.signature)"])
    let initial = "1115402019"
    guard rows[0] != [initial], run.validity(of: "converged") == "holds" else { return }
    let text = application.yaml(forbidding: rows[0][0])
    let search = try ConflictSearch(loadFirst(text, file: "drawn.yaml"))
    #expect(
      search.verdict(on: "rule") == .violated,
      "\(search.gaps.map(\.reason)) \(search.coverage.scopes ?? [])\n\(text)\n\(more)")
  }
}
