// Chooses the servers and the clients on which the schedules of a group of transactions run.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The places of one scenario at which calls can take turns.
struct ScheduleLayouts {
  private static let mostClients: Int = 3

  private let clientsOfServer: [Int]
  /// Nil unless some clients are beside a standby that can fall behind.
  private let behind: (standbys: LaggingStandbys, clients: [Int])?
  private let overlapsTransactions: Bool

  init(of scenario: Scenario, _ workload: SQLWorkload, judge: any TrialJudge) {
    let regions: [Region.ID] = scenario.clientRegions
    func clients(in region: Region.ID?) -> [Int] {
      Array(regions.indices.filter { regions[$0] == region }.prefix(Self.mostClients))
    }
    overlapsTransactions = workload.levels.contains { $0 != .serializable }
    guard var standbys = scenario.strategy.capabilities.sql?.laggingStandbys(in: scenario.topology)
    else {
      clientsOfServer = clients(in: regions.first)
      behind = nil
      return
    }
    clientsOfServer = clients(
      in: regions.contains(standbys.primary) ? standbys.primary : regions.first)
    standbys.failsOver = standbys.failsOver && judge.mayLose(standbys.primary)
    let beside: [Int] = clients(
      in: regions.first { $0 != standbys.primary && $0 != scenario.strategy.strategy.witness })
    behind = beside.isEmpty || scenario.homes != nil ? nil : (standbys, beside)
  }

  /// Returns a scheduler for each layout in which the group can do more than its calls do one after another.
  func schedulers(for group: [SearchedTransaction], _ runner: CallRunner) -> [Scheduler] {
    let hasRequests: Bool = group.contains(where: \.hasSeveralTransactions)
    if hasRequests { probeClock(within: group, runner) }
    var all: [Scheduler] = []
    if clientsOfServer.count > 1, hasRequests || overlapsTransactions {
      all.append(Scheduler(group, runner, clients: clientsOfServer, standbys: nil))
    }
    if let behind, hasRequests || group.contains(where: \.isReadOnly) {
      all.append(Scheduler(group, runner, clients: behind.clients, standbys: behind.standbys))
    }
    return all
  }

  /// Finds the times that matter only while a request is between its transactions, such as the length of its lease.
  private func probeClock(within group: [SearchedTransaction], _ runner: CallRunner) {
    let plans: [CallPlan] = Focus(group, width: 1).plans(of: group).distinct(
      by: \.transaction.index)
    let callers: [Caller] = clientsOfServer.prefix(2).enumerated().map {
      Caller(side: $0, client: $1, sequenceOffset: 0)
    }
    guard let first = callers.first, let second = callers.last else { return }
    for request in plans where request.transaction.hasSeveralTransactions {
      for state in runner.run(request, by: first, on: runner.initialState).move?.next.passing ?? []
      {
        for plan in plans { ClockProbe(runner).probe(runner.run(plan, by: second, on: state)) }
      }
    }
  }
}
