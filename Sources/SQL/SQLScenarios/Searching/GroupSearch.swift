// The search for conflicts among one group of transactions. It surveys them, walks the states for
// several choices of values, and divides its work among those. Small counterexamples are looked for first.

import Histories
import Relational
import ScenarioFile
import Simulation

/// Searches one group.
final class GroupSearch {
  /// One choice of values, with its share of the work.
  private struct Pass {
    let races: RaceSearch
    /// The numbers of values for each key that it stands for. Empty for other choices.
    var widths: [Int]
    var share: Double
    /// Whether a verdict needs all of its pairs of calls.
    var isRequired: Bool
  }

  /// The work for each transaction of the group, about 0.3 s in an optimized build.
  private static let workPerTransaction: Int = 70_000
  /// The shapes of the races, each with its share of a pass's work. A side of more than two calls
  /// stands for a region that is far ahead of a late call, and gets only one value for each key.
  private static let shapes: [(shape: RaceSearch.Shape, share: Double)] = [
    ([1], 0.03), ([1, 1], 0.3), ([1, 1, 1], 0.12), ([2, 1], 0.18), ([3, 1], 0.1), ([4, 1], 0.1),
    ([2, 2], 0.2),
  ]
  private static let requiredShare: Double = 24
  private static let walkShare: Double = 0.1
  private static let laterCallsShare: Double = 0.12
  private static let surveyShare: Double = 0.08
  private static let probeShare: Double = 0.3
  private static let pairsShare: Double = 0.15
  private static let chanceShare: Double = 0.8
  private static let reorderingShare: Double = 0.45
  private static let sweepShare: Double = 1
  /// The most examples around which further values are chosen.
  private static let mostAnchors: Int = 8
  /// The number of drawn calls that run on each of a few states of the long run.
  private static let drawnCalls: Int = 40

  private let group: [SearchedTransaction]
  private let runner: CallRunner
  private let checker: RuleChecker
  private let findings: Findings
  private let concurrencies: [Concurrency]
  /// Those who make the calls before and after the sides.
  private let callers: [Caller]
  private let budget: Int
  private var passes: [Pass] = []
  private var survey: Survey
  private var probe: ParameterProbe
  private var conditions: OpenConditions
  /// The states of a long run of drawn calls.
  private var longRun: [SearchState] = []

  /// - Parameter mostWork: A bound on its usual work.
  init(
    _ group: [SearchedTransaction], rules: [SearchedRule], _ concurrencies: [Concurrency],
    _ runner: CallRunner, _ checker: RuleChecker, judge: any TrialJudge, mostWork: Int
  ) {
    (self.group, self.runner, self.checker, self.concurrencies) = (
      group, runner, checker, concurrencies
    )
    findings = Findings(rules, runner, checker, judge: judge)
    let clients: [Int] = concurrencies.flatMap { $0.callers.prefix($0.areCallersAlike ? 1 : .max) }
      .map(\.client).distinct
    callers = (clients.isEmpty ? [0] : clients).prefix(group.contains(where: \.needsClient) ? 3 : 1)
      .map {
        Caller(side: 0, client: $0, sequenceOffset: 0)
      }
    budget = min(mostWork, Self.workPerTransaction * max(2, group.count) / (rules.isEmpty ? 10 : 1))
    survey = Survey(group, runner, callers: callers)
    probe = ParameterProbe(group, runner, findings)
    conditions = OpenConditions(group, runner, findings)
  }

  private func limit(_ share: Double) -> Int {
    findings.isOver ? runner.work : runner.work + Int(Double(budget) * share)
  }

  /// - Parameter models: The isolation models to test besides the rules.
  func run(
    testing models: [String], in layouts: ScheduleLayouts, adding coverage: inout SearchCoverage
  ) {
    let rules: [SearchedRule] = findings.rules
    surveyCalls()
    planPasses()
    for (shape, share) in Self.shapes {
      if shape == [1, 1, 1], !findings.rules.isEmpty {
        searchReorderings()
        addAnchoredPasses(&coverage)
        searchSharedRows()
      }
      if shape == [2, 2] {
        for pass in passes {
          pass.races.continueMergedStates(until: limit(pass.share * Self.laterCallsShare))
        }
      }
      search(shape, share: share, in: passes, &coverage)
    }
    searchCycles(for: models, &coverage)
    conditions.report(to: &coverage, exposed: self.rules(exposedBy:))
    searchSchedules(in: layouts)
    for transaction in group {
      let reason: String =
        "\(transaction.name) never changed a row. Check the parameters and the data"
      if !transaction.isReadOnly, !runner.active.contains(transaction.index) {
        coverage.add(
          SearchCoverage.Gap(
            .idle, transaction: transaction.name, rules: rules.map(\.name) + models, reason))
      }
      coverage.keys[transaction.name] = keyParameters(of: transaction)
    }
    for gap in findings.gaps { coverage.add(gap) }
    coverage.preventions = (coverage.preventions + findings.preventions).distinct
    coverage.waits = (coverage.waits + group.flatMap(\.waits)).distinct.sorted()
    coverage.states += longRun.count + passes.reduce(0) { $0 + $1.races.walk.starts.count }
    coverage.merges += passes.reduce(0) { $0 + $1.races.merges }
  }

  /// Returns the parameters that could select a home, the likeliest first. An amount selects none.
  private func keyParameters(of transaction: SearchedTransaction) -> [String] {
    let entry: SQLTransaction = runner.workload.transactions[transaction.index]
    func names(of uses: SearchedParameter.Use...) -> [String] {
      uses.flatMap { use in
        zip(entry.parameters, transaction.domains).filter { $1.use == use && $1.domain.count > 1 }
          .map(\.0)
      }
    }
    guard entry.request?.isPgbench == true else { return names(of: .key, .stored) }
    // A script computes its keys from its draws.
    return entry.sentVariables.filter { !names(of: .amount, .stored).contains($0) }
  }

  // MARK: Reaching

  private func surveyCalls() {
    runShort()
    probe.probeNewExamples(until: limit(Self.probeShare))
    // These runs also wait, if the probes have found a reason to.
    runShort()
    longRun = survey.runLong(until: limit(Self.surveyShare), visit: findings.check)
    probe.probeNewExamples(until: limit(Self.probeShare))
    probe.assignUses()
  }

  private func runShort() {
    let limit: Int = limit(Self.surveyShare / 2)
    survey.runShort(until: { limit }) { attempt, _, _ in
      attempt.move.map { findings.check($0.next) }
    }
  }

  /// Makes serial runs from all that the search has reached, and races the calls that got in each other's way.
  private func searchReorderings() {
    var reorderings: Reorderings = Reorderings(runner)
    var isDone: Bool { findings.isOver || findings.rules.isEmpty }
    func visit(_ attempt: Attempt, after moves: [Move], from start: SearchState) {
      for pair in reorderings.pairs(before: attempt, after: moves, from: start) {
        // The run has not checked its states, and a race must start from one that breaks no rule.
        findings.check(pair.state)
        search(pair, share: Self.pairsShare)
      }
    }
    var end: Int = limit(Self.reorderingShare / 2)
    survey.runShort(until: { isDone ? 0 : end }, mixesDrawnCalls: true, visit: visit)
    reachOtherResults()
    end = limit(Self.reorderingShare)
    survey.runShort(until: { isDone ? 0 : end }, mixesDrawnCalls: true, visit: visit)
    end = limit(Self.reorderingShare)
    survey.repeatExamples(until: { isDone ? 0 : end }, visit: visit)
  }

  /// Tries harder for the results that no call has had so far.
  private func reachOtherResults() {
    let limit: Int = limit(Self.sweepShare)
    repeat {
      probe.probeNewExamples(until: self.limit(Self.probeShare))
    } while !findings.isOver && conditions.sweepNext(until: limit)
    // Only a call that finds its row shows that a parameter is an amount.
    probe.assignUses()
    for move in runner.reach.examples(of: group).compactMap(\.move) { findings.check(move.next) }
  }

  // MARK: Racing

  private func search(
    _ shape: RaceSearch.Shape, share: Double, in passes: [Pass], _ coverage: inout SearchCoverage
  ) {
    for concurrency in concurrencies where applies(shape, under: concurrency) {
      for pass in passes where shape[0] <= 2 || pass.widths.contains(1) {
        search(shape, share: share, under: concurrency, in: pass, &coverage)
      }
    }
  }

  /// Pairs each example with the calls on its rows, and then the calls that share rows by chance.
  private func searchSharedRows() {
    let races: RaceSearch = passes[0].races
    for concurrency in concurrencies
    where group.contains(where: \.drawsRows) && concurrency.kind != .interleaving
      && !findings.rules.isEmpty
    {
      let share: Double =
        Self.chanceShare / Double(concurrencies.count { $0.kind == concurrency.kind })
      races.searchDrawnRows(
        under: concurrency, limits: (limit(share), limit(share + Self.pairsShare)))
    }
    let examples: [Attempt] = runner.reach.examples(of: group).filter { $0.move != nil }
    for example in examples {
      search(
        .around(example, in: group, runner), share: Self.pairsShare / Double(min(examples.count, 8))
      )
    }
    search(.ofAllValues(in: races.walk, until: limit(Self.pairsShare / 2)), share: Self.pairsShare)
    for state in [
      longRun[longRun.count / 8], longRun[longRun.count / 2], longRun[longRun.count - 1],
    ] {
      let calls: [Pump.Call] = (0..<Self.drawnCalls).map { _ in survey.drawnCall() }
      let attempts: [Attempt] = calls.map { runner.run($0.plan, by: $0.caller, on: state) }.filter {
        $0.move != nil
      }
      search(
        SharedRows(among: attempts.compactMap(\.move), on: state, partners: 2),
        share: Self.pairsShare / 4)
      for attempt in attempts.distinct(by: \.call.transaction) {
        search(
          .around(attempt, in: group, runner), share: Self.pairsShare / 4 / Double(group.count))
      }
    }
  }

  private func search(_ pairs: @autoclosure () -> SharedRows, share: Double) {
    guard !findings.isOver, !findings.rules.isEmpty else { return }
    let all: SharedRows = pairs()
    for concurrency in concurrencies
    where concurrency.kind != .failover || findings.rules.contains(where: { $0.responses != nil }) {
      passes[0].races.search(all, under: concurrency, until: limit(share))
    }
  }

  /// Searches the schedules of statements for the invariants that no merge has broken.
  private func searchSchedules(in layouts: ScheduleLayouts) {
    guard !findings.isOver, !findings.invariantsWithoutConflict.isEmpty else { return }
    let isShort: Bool = findings.judge.mostWork < .max
    for scheduler in layouts.schedulers(for: group, runner) {
      ScheduleSearch(scheduler, checker, findings).run(
        scopeWork: budget / 2, walkWork: isShort ? 0 : budget)
    }
  }

  private func searchCycles(for models: [String], _ coverage: inout SearchCoverage) {
    guard !models.isEmpty, let walk = passes.first(where: { $0.widths.contains(2) })?.races.walk,
      !CycleSearch(walk, for: models, judge: findings.judge).search(under: concurrencies)
    else { return }
    let reason: String =
      "the search ran out of runs before it had tried each cycle of three calls. Search fewer transactions"
    coverage.add(SearchCoverage.Gap(.other, rules: models, reason))
  }

  private func applies(_ shape: RaceSearch.Shape, under concurrency: Concurrency) -> Bool {
    guard shape != [1, 1] else {
      return concurrency.kind != .interleaving || !findings.rules.isEmpty
    }
    switch concurrency.kind {
    case .interleaving, .schedule: return false
    case .failover:
      return shape.count < 3 && shape[0] <= 2 && findings.rules.contains { $0.responses != nil }
    case .overlap:
      return shape == [1, 1, 1] && concurrency.callers.count > 2 && !findings.rules.isEmpty
    case .merge:
      return (2...concurrency.callers.count).contains(shape.count) && !findings.rules.isEmpty
    }
  }

  private func search(
    _ shape: RaceSearch.Shape, share: Double, under concurrency: Concurrency, in pass: Pass,
    _ coverage: inout SearchCoverage
  ) {
    // No verdict passes without all pairs from the initial state, and from those before the guards.
    let isRequired: Bool = shape == [1, 1] && pass.isRequired
    let later: Int = limit(pass.share * share)
    let initial: Int =
      isRequired
      ? limit(Self.requiredShare) : shape == [1, 1] ? limit(3 * pass.share * share) : later
    let depth: Int = pass.races.search(shape, under: concurrency, limits: (initial, later))
    if isRequired, depth < 0, !findings.isOver {
      let reason: String = "the search ran out of work before it had tried each pair of calls"
      findings.add(SearchCoverage.Gap(.other, rules: [], reason), for: findings.rules)
    }
    for width in pass.widths where shape.count > 1 && shape[0] <= 2 && !findings.rules.isEmpty {
      let key: SearchCoverage.Shape = SearchCoverage.Shape(
        sides: shape.count, calls: shape[0], values: width)
      coverage.depths[key] = min(depth, coverage.depths[key] ?? .max)
    }
  }

  // MARK: Values and states

  private func planPasses() {
    let narrow: Focus = Focus(group, width: 1)
    let initial: SearchState = runner.initialState
    let first: [CallPlan] = narrow.plans(of: group).distinct(by: \.transaction.index)
    let related = runner.relatedValues(
      of: first.map { runner.run($0, by: callers[0], on: initial) })
    let planned: [(focus: Focus, share: Double)] = [
      (narrow, 0.3), (Focus(group, width: 2), 0.35),
      (Focus(group, width: 3, related: related), 0.15),
    ]
    for (index, (focus, share)) in planned.enumerated() {
      add(focus, from: initial, widths: [index + 1], share: share, isRequired: index == 1)
    }
    if let focus = Focus(combinationsOf: group) {
      add(focus, from: initial, widths: [], share: 0.35, isRequired: true)
    }
    for pass in passes { walk(pass, driving: pass.widths.contains(2) ? group : []) }
    // The first rows can be unlike the others, so each transaction also gets values that are drawn.
    for transaction in group where !findings.isOver {
      if let anchor = drawnCall(of: transaction, on: initial) {
        addPass(around: anchor, share: 0.2 / Double(group.count))
      }
    }
    driveDrawnCalls()
  }

  /// Adds a pass for each behavior that no side has had, such as a rare branch.
  private func addAnchoredPasses(_ coverage: inout SearchCoverage) {
    let raced: Set<UInt64> = passes.reduce([]) { $0.union($1.races.raced) }
    let rare: [Attempt] = runner.reach.examples(of: group).filter {
      $0.move != nil && !raced.contains($0.trace.behavior)
    }
    let count: Int = passes.count
    for example in rare.prefix(Self.mostAnchors) where !findings.isOver {
      addPass(around: example, share: 0.3 / Double(min(rare.count + 1, Self.mostAnchors)))
    }
    for (shape, share) in Self.shapes.prefix(2) {
      search(shape, share: share, in: Array(passes[count...]), &coverage)
    }
  }

  private func addPass(around anchor: Attempt, share: Double) {
    let focus: Focus = Focus(
      group, width: 2, anchor: anchor.plan, related: runner.relatedValues(of: [anchor]))
    let count: Int = passes.count
    add(focus, from: anchor.state, widths: [], share: share)
    if passes.count > count { walk(passes[count], driving: [anchor.plan.transaction]) }
  }

  private func add(
    _ focus: Focus, from state: SearchState, widths: [Int], share: Double, isRequired: Bool = false
  ) {
    let same: Int? = passes.firstIndex {
      $0.races.walk.focus == focus && $0.races.walk.starts[0].state.fingerprint == state.fingerprint
    }
    guard let same else {
      let walk: StateWalk = StateWalk(group, focus, runner, callers: callers, from: state)
      return passes.append(
        Pass(
          races: RaceSearch(walk, checker, findings, takesAllSides: widths == [1]), widths: widths,
          share: share, isRequired: isRequired))
    }
    passes[same].widths += widths
    passes[same].share += share
    passes[same].isRequired = passes[same].isRequired || isRequired
  }

  /// Draws a call that changes the initial rows. The draws do not depend on the scenario's seed.
  private func drawnCall(of transaction: SearchedTransaction, on state: SearchState) -> Attempt? {
    guard !transaction.isReadOnly, transaction.domains.contains(where: { $0.count > 2 }) else {
      return nil
    }
    var random: Random = Random(seed: 0, stream: "anchor/\(transaction.name)")
    let limit: Int = limit(runner.active.contains(transaction.index) ? 0.01 : 0.1)
    repeat {
      let attempt: Attempt = runner.run(transaction.draw(&random), by: callers[0], on: state)
      if attempt.move?.changesRows == true { return attempt }
    } while runner.work < limit
    return nil
  }

  private func walk(_ pass: Pass, driving driven: [SearchedTransaction]) {
    let walk: StateWalk = pass.races.walk
    guard !findings.isOver else { return }
    walk.walk(until: limit(pass.share * Self.walkShare)) { move, isNew in
      if isNew { findings.check(move.next) }
      findings.probe(move)
    }
    let pumps: [Pump] = findings.rules.isEmpty ? [] : driven.flatMap { Pump.all(of: $0, in: walk) }
    // A thorough pump crosses the guards that the others can then skip.
    walk.add(
      beforeGuards: (pumps.filter(\.isThorough) + pumps.filter { !$0.isThorough }).flatMap {
        drive($0, in: walk)
      })
  }

  /// Goes on with the long run while it comes nearer to a guard that no pump has reached.
  private func driveDrawnCalls() {
    guard let walk = passes.first(where: { $0.widths.contains(2) })?.races.walk else { return }
    let pump: Pump = Pump(kind: .drawn, start: runner.initialState, calls: []) { [unowned self] _ in
      [survey.drawnCall()]
    }
    walk.add(beforeGuards: drive(pump, in: walk))
  }

  private func drive(_ pump: Pump, in walk: StateWalk) -> [StateWalk.Start] {
    guard !findings.rules.isEmpty, !findings.isOver else { return [] }
    let examples: [Attempt] = runner.reach.examples(of: group).filter { $0.ending == .committed }
    let observers: [Pump.Call] = group.flatMap { transaction -> [Pump.Call] in
      let chosen = walk.focus.plans(of: group).lazy.filter { $0.transaction === transaction }
        .prefix(1)
      let known = examples.filter { $0.plan.transaction === transaction }.distinct(by: \.trace.path)
        .prefix(2)
      return (chosen + known.map(\.plan)).distinct(by: \.positions).map { ($0, callers[0]) }
    }
    let drive: GuardDrive = GuardDrive(pump, observers: observers, runner, findings)
    conditions.unreached += drive.unreached.map {
      ($0.site, $0.calls, pump.calls.map(\.plan.transaction))
    }
    // The pump's own call is the likeliest to race at its guard, so its pairs do not wait for a share of the walk's work.
    for start in drive.starts.distinct(by: \.state.fingerprint) where pump.isThorough {
      guard let (plan, caller) = pump.calls.last else { break }
      search(
        .around(runner.run(plan, by: caller, on: start.state), in: group, runner),
        share: Self.pairsShare / 8)
    }
    return drive.starts
  }

  /// Returns the rules that read what a transaction and a concurrent call could write.
  private func rules(exposedBy transaction: SearchedTransaction) -> [SearchedRule] {
    findings.rules.filter { rule in
      rule.depends(on: transaction)
        && concurrencies.contains { concurrency in
          (concurrency.kind != .failover || rule.responses != nil)
            && group.contains {
              rule.depends(on: $0) && concurrency.allows(transaction.index, $0.index)
            }
        }
    }
  }
}
