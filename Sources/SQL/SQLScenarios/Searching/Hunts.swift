// Tries schedules outside the scopes: from other states, with other values, and of given pairs of calls. Each kind gets the same work,
// in which its searches take turns. A hunt can find a conflict, and adds nothing to the promise.

/// The hunts of one group of transactions.
final class Hunts {
  private let monitors: [RuleMonitor]
  private let runner: CallRunner
  private let findings: Findings
  private let budget: WorkBudget
  private var probes: PairProbes

  init(
    _ monitors: [RuleMonitor], _ layouts: DesignLayouts, _ runner: CallRunner,
    _ findings: Findings, _ budget: WorkBudget
  ) {
    (self.monitors, self.runner, self.findings, self.budget) = (monitors, runner, findings, budget)
    probes = PairProbes(layouts, runner, findings)
  }

  /// Searches some lists of pairs, each from its start.
  func search(_ lists: [SharedRows], as part: WorkBudget.Part = .hunt) {
    guard !findings.rules.isEmpty else { return }
    let bounds: ScheduleSearch.Bounds = ScheduleSearch.Bounds(
      calls: 2, overlap: 2, skipsSerialRuns: true)
    let searches: [ScheduleSearch] = monitors.flatMap { monitor in
      lists.map { list in
        let origins: [ScheduleSearch.Origin] = list.pairs.map { one, plan in
          let plans: [CallPlan] =
            one.call.caller.side == 1 ? [plan, one.call.plan] : [one.call.plan, plan]
          let menu: PairMenu = PairMenu(
            plans: plans, layout: monitor.scheduler.layout, runner: runner)
          return ScheduleSearch.Origin(state: list.state, bounds: bounds, menu: menu)
        }
        return ScheduleSearch(origins, monitor)
      }
    }
    ScheduleSearch.takeTurns(searches, until: budget.end(of: part))
    for (list, search) in zip(lists, searches) {
      for (one, plan) in list.pairs.prefix(search.begunOrigins) {
        probes.probe(one, beside: plan, on: list.state)
      }
    }
  }

  /// Searches two calls from the first state of some passes.
  func searchFirstStates(of passes: [GroupReach.Pass]) {
    search(passes, sizes: [(2, 2)]) { [$0.walk.starts.prefix(1)] }
  }

  /// Searches two calls from each state before a guard.
  func searchGuards(of passes: [GroupReach.Pass]) {
    search(passes, sizes: [(2, 2)]) {
      $0.walk.starts.dropFirst().filter { $0.depth == 0 }.map { [$0] }
    }
  }

  /// Searches two calls from the states that a few calls reach, and runs a pair of each kind in the simulator.
  func searchLaterStates(of passes: [GroupReach.Pass]) {
    if !findings.rules.isEmpty {
      search(passes, sizes: [(2, 2)]) { [$0.walk.starts.filter { $0.depth > 0 }[...]] }
    }
    for pass in passes { probes.probePairs(of: pass.walk, until: budget.end(of: .sample)) }
  }

  /// Searches more calls from the states that no scope has.
  func searchMoreCalls(in passes: [GroupReach.Pass]) {
    search(passes, sizes: [(3, 3), (4, 2)]) { pass in
      [pass.walk.starts.dropFirst(pass.widths.contains { $0 <= 2 } ? 1 : 0)]
    }
  }

  /// - Parameter lists: Divides the states of a pass among searches.
  private func search(
    _ passes: [GroupReach.Pass], sizes: [(calls: Int, overlap: Int)],
    from lists: (GroupReach.Pass) -> [ArraySlice<StateWalk.Start>]
  ) {
    var searches: [ScheduleSearch] = []
    for (calls, overlap) in sizes {
      let bounds: ScheduleSearch.Bounds = ScheduleSearch.Bounds(
        calls: calls, overlap: overlap, skipsSerialRuns: true)
      for pass in passes {
        for starts in lists(pass) {
          searches += monitors.map { monitor in
            ScheduleSearch(
              starts.map { pass.origin($0, bounds, for: monitor) }, monitor,
              shuffledBy: UInt64(searches.count))
          }
        }
      }
    }
    ScheduleSearch.takeTurns(searches, until: budget.end(of: .hunt))
  }

  func walkAtRandom() {
    let walked: [RuleMonitor] = monitors.filter {
      $0.scheduler.layout.isPromised && $0.scheduler.layout.separation != .failover
    }
    let end: Int = budget.end(of: findings.hasViolation ? .hunt : .randomWalks)
    for (index, monitor) in walked.enumerated() {
      var walks: RandomWalks = RandomWalks(monitor)
      walks.run(until: runner.work + (end - runner.work) / (walked.count - index))
    }
  }
}
