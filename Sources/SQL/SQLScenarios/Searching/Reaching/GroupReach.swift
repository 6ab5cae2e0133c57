// Finds the calls and the states from which the schedules of one group start. It runs calls only one after another.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The values, the states and the pairs of calls that serial runs suggest.
final class GroupReach {
  /// One choice of values, with its states.
  final class Pass {
    let walk: StateWalk
    /// The numbers of values for each key that it stands for. Empty for other choices.
    var widths: [Int]
    /// Whether a verdict needs all of its schedules of two calls.
    var isRequired: Bool
    private let countsErrors: Bool
    private var menus: [Bool: FocusMenu] = [:]

    init(_ walk: StateWalk, widths: [Int], isRequired: Bool, countsErrors: Bool) {
      (self.walk, self.widths) = (walk, widths)
      (self.isRequired, self.countsErrors) = (isRequired, countsErrors)
    }

    /// Whether its schedules from the initial data count towards a scope.
    var isOfScope: Bool { isRequired || !widths.isEmpty }
    var offeredBehaviors: Set<UInt64> { menus.values.reduce([]) { $0.union($1.behaviors) } }

    /// Returns the schedules of its calls from one of its states.
    func origin(_ start: StateWalk.Start, _ bounds: ScheduleSearch.Bounds, for monitor: RuleMonitor)
      -> ScheduleSearch.Origin
    {
      let renews: Bool = monitor.scheduler.layout.merger != nil
      let menu: FocusMenu =
        menus[renews] ?? FocusMenu(walk, countsErrors: countsErrors, addsRenewals: renews)
      menus[renews] = menu
      var own: ScheduleSearch.Bounds = bounds
      own.subjects = start.subjects
      return ScheduleSearch.Origin(state: start.state, bounds: own, menu: menu)
    }
  }

  /// The most examples around which further values are chosen.
  private static let mostAnchors: Int = 8
  /// The number of drawn calls that run on each of a few states of the long run.
  private static let drawnCalls: Int = 40

  private(set) var passes: [Pass] = []
  private(set) var conditions: OpenConditions
  private let group: [SearchedTransaction]
  private let runner: CallRunner
  private let findings: Findings
  private let budget: WorkBudget
  private let callers: [Caller]
  private var survey: Survey
  private var probe: ParameterProbe
  /// The states of a long run of drawn calls.
  private var longRun: [SearchState] = []
  /// The calls that are the likeliest to race at a guard, each with its partners.
  private var guardPairs: [SharedRows] = []

  init(
    _ group: [SearchedTransaction], clients: [Int], _ runner: CallRunner, _ findings: Findings,
    _ budget: WorkBudget
  ) {
    (self.group, self.runner, self.findings, self.budget) = (group, runner, findings, budget)
    let profiles: ClientProfiles = ClientProfiles(group, runner)
    let differ: Bool =
      profiles.canDiffer && !clients.allSatisfy { profiles.areAlike($0, clients[0]) }
    callers = clients.prefix(differ ? 3 : 1).map { Caller(side: 0, client: $0, sequenceOffset: 0) }
    survey = Survey(group, runner, callers: callers)
    probe = ParameterProbe(group, runner, findings)
    conditions = OpenConditions(group, runner, findings)
  }

  func prepare() {
    surveyCalls()
    planPasses()
  }

  func takeGuardPairs() -> [SharedRows] {
    defer { guardPairs = [] }
    return guardPairs
  }

  // MARK: Calls

  private func surveyCalls() {
    runShort()
    probe.probeNewExamples(until: budget.end(of: .hunt))
    // These runs also wait, if the probes have found a reason to.
    runShort()
    longRun = survey.runLong(until: budget.end(of: .sample), visit: findings.check)
    probe.probeNewExamples(until: budget.end(of: .hunt))
    probe.assignUses()
  }

  private func runShort() {
    let limit: Int = budget.end(of: .sample)
    survey.runShort(until: { limit }) { attempt, _, _ in
      attempt.move.map { findings.check($0.next) }
    }
  }

  /// Makes serial runs from all that the search has reached, and visits the calls that got in each other's way.
  func forEachReordering(_ search: (SharedRows) -> Void) {
    var reorderings: Reorderings = Reorderings(runner)
    var isDone: Bool { findings.isOver || findings.rules.isEmpty }
    func visit(_ attempt: Attempt, after moves: [Move], from start: SearchState) {
      for pair in reorderings.pairs(before: attempt, after: moves, from: start) {
        // The run has not checked its states, and a race must start from one that breaks no rule.
        findings.check(pair.state)
        search(pair)
      }
    }
    var end: Int = budget.end(of: .attempt)
    survey.runShort(until: { isDone ? 0 : end }, mixesDrawnCalls: true, visit: visit)
    reachOtherResults()
    end = budget.end(of: .hunt)
    survey.runShort(until: { isDone ? 0 : end }, mixesDrawnCalls: true, visit: visit)
    end = budget.end(of: .hunt)
    survey.repeatExamples(until: { isDone ? 0 : end }, visit: visit)
  }

  /// Tries harder for the results that no call has had so far.
  private func reachOtherResults() {
    let limit: Int = budget.end(of: .sweep)
    repeat {
      probe.probeNewExamples(until: budget.end(of: .hunt))
    } while !findings.isOver && conditions.sweepNext(until: limit)
    // Only a call that finds its row shows that a parameter is an amount.
    probe.assignUses()
    for move in runner.reach.examples(of: group).compactMap(\.move) { findings.check(move.next) }
  }

  /// Pairs each example with the calls on its rows, and then the calls that share rows by chance.
  func sharedRows() -> [SharedRows] {
    guard !findings.isOver, !findings.rules.isEmpty else { return [] }
    var anchors: [Attempt] = runner.reach.examples(of: group).filter { $0.move != nil }
    var lists: [SharedRows] = [.ofAllValues(in: passes[0].walk, until: budget.end(of: .sample))]
    for state in [longRun.count / 8, longRun.count / 2, longRun.count - 1].map({ longRun[$0] }) {
      let calls: [Pump.Call] = (0..<Self.drawnCalls).map { _ in survey.drawnCall() }
      let attempts: [Attempt] = calls.map { runner.run($0.plan, by: $0.caller, on: state) }.filter {
        $0.move != nil
      }
      lists.append(SharedRows(among: attempts.compactMap(\.move), on: state, partners: 2))
      anchors += attempts.distinct(by: \.call.transaction)
    }
    return anchors.compactMap { findings.isOver ? nil : .around($0, in: group, runner) } + lists
  }

  // MARK: Values and states

  private func planPasses() {
    let narrow: Focus = Focus(group, width: 1)
    let initial: SearchState = runner.initialState
    let first: [CallPlan] = narrow.plans(of: group).distinct(by: \.transaction.index)
    let related = runner.relatedValues(
      of: first.map { runner.run($0, by: callers[0], on: initial) })
    let planned: [Focus] = [
      narrow, Focus(group, width: 2), Focus(group, width: 3, related: related),
    ]
    for (index, focus) in planned.enumerated() {
      add(focus, from: initial, widths: [index + 1], isRequired: index == 1)
    }
    if let focus = Focus(combinationsOf: group) { add(focus, from: initial, isRequired: true) }
    for pass in passes {
      let driven: [SearchedTransaction] = pass.widths.contains(2) ? group : []
      walk(pass.walk, until: budget.end(of: .sample), driving: driven)
    }
    // The first rows can be unlike the others, so each transaction also gets values that are drawn.
    for transaction in group where !findings.isOver {
      drawnCall(of: transaction, on: initial).map(addPass(around:))
    }
    driveDrawnCalls()
  }

  /// Adds a pass for each behavior that no menu has had, such as a rare branch. Returns the new passes.
  func addAnchoredPasses() -> [Pass] {
    let raced: Set<UInt64> = passes.reduce([]) { $0.union($1.offeredBehaviors) }
    let rare: [Attempt] = runner.reach.examples(of: group).filter {
      $0.move != nil && !raced.contains($0.trace.behavior)
    }
    let count: Int = passes.count
    for example in rare.prefix(Self.mostAnchors) where !findings.isOver {
      addPass(around: example)
    }
    return Array(passes[count...])
  }

  private func addPass(around anchor: Attempt) {
    let focus: Focus = Focus(
      group, width: 2, anchor: anchor.plan, related: runner.relatedValues(of: [anchor]))
    let count: Int = passes.count
    add(focus, from: anchor.state)
    guard passes.count > count else { return }
    walk(passes[count].walk, until: runner.work, driving: [anchor.plan.transaction])
  }

  private func add(
    _ focus: Focus, from state: SearchState, widths: [Int] = [], isRequired: Bool = false
  ) {
    let same: Int? = passes.firstIndex {
      $0.walk.focus == focus && $0.walk.starts[0].state.fingerprint == state.fingerprint
    }
    guard let same else {
      let walk: StateWalk = StateWalk(group, focus, runner, callers: callers, from: state)
      return passes.append(
        Pass(
          walk, widths: widths, isRequired: isRequired,
          countsErrors: findings.rules.contains(where: \.isOfErrors)))
    }
    passes[same].widths += widths
    passes[same].isRequired = passes[same].isRequired || isRequired
  }

  /// Draws a call that changes the initial rows. The draws do not depend on the scenario's seed.
  private func drawnCall(of transaction: SearchedTransaction, on state: SearchState) -> Attempt? {
    guard !transaction.isReadOnly, transaction.domains.contains(where: { $0.count > 2 }) else {
      return nil
    }
    var random: Random = Random(seed: 0, stream: "anchor/\(transaction.name)")
    let limit: Int = budget.end(of: .sample)
    repeat {
      let attempt: Attempt = runner.run(transaction.draw(&random), by: callers[0], on: state)
      if attempt.move?.changesRows == true { return attempt }
    } while runner.work < limit
    return nil
  }

  private func walk(_ walk: StateWalk, until limit: Int, driving driven: [SearchedTransaction]) {
    guard !findings.isOver else { return }
    walk.walk(until: limit) { move, isNew in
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
    guard let walk = passes.first(where: { $0.widths.contains(2) })?.walk else { return }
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
    // The pump's own call is the likeliest to race at its guard, so its pairs are searched apart from the walk's states.
    for start in drive.starts.distinct(by: \.state.fingerprint) where pump.isThorough {
      guard let (plan, caller) = pump.calls.last else { break }
      guardPairs.append(.around(runner.run(plan, by: caller, on: start.state), in: group, runner))
    }
    return drive.starts
  }

}
