// Completes a candidate fix with a repair of the SQL. A race without a repair is not tried again under another plan.

import ScenarioFile

/// The repairs for the plans of one design.
final class PlanRepairs {
  private let designs: ChangedDesigns
  /// Nil if no two statements of the workload can race on one server.
  private let workload: (any RepairableWorkload)?
  private var unrepaired: [(conflict: ConflictSearch.Conflict, design: Scenario)] = []

  init(for designs: ChangedDesigns) {
    self.designs = designs
    let own: (any TableWorkload)? = designs.scenario.tableWorkload
    let interleavesStatements: Bool = own?.runsCallsWhole == false
    let splitsRequests: Bool = own?.splitRequests.isEmpty == false
    let canRace: Bool = interleavesStatements || splitsRequests
    workload = canRace ? own as? any RepairableWorkload : nil
  }

  /// Returns the plan with a repair of its remaining races, or nil if it has none or no repair removes them.
  func completing(_ plan: FixPlan) -> FixPlan? {
    guard let workload, plan.areAllCountersAccepted,
      designs.knownConflict(with: plan.changes, where: { !$0.canBeRepairedInSQL }) == nil,
      let search = designs.searchUntilFirstConflict(with: plan.changes),
      let conflict = search.conflicts.first, conflict.canBeRepairedInSQL,
      !unrepaired.contains(where: { $0.conflict.isSameRace(as: conflict) })
    else { return nil }
    let result: RepairResult = workload.repair(conflict, in: search.scenario) { [designs] in
      designs.searchUntilFirstConflict(with: plan.changes + $0)
    }
    switch result {
    case .repaired(let repair):
      var completed: FixPlan = plan
      completed.repair = repair
      if conflict.needsStaleRead { completed.repair?.staleRead = conflict.condition }
      return completed
    case .noRepair: unrepaired.append((conflict, search.scenario))
    case .needsOtherDesign: break
    }
    return nil
  }

  /// The reason why no design can help, if a race between the transactions of a request has no repair.
  var obstacle: FixSearch.Rejection? {
    let conflict: ConflictSearch.Conflict? = unrepaired.map(\.conflict).first {
      let needsOnlyOverlap: Bool = !$0.needsFault && !$0.needsStaleRead
      // A store without transactions splits every request, and a design with transactions can still fix that.
      let hasTransactions: Bool = $0.scenario.tableWorkload?.isAutocommitted == false
      return $0.splitsRequest && needsOnlyOverlap && hasTransactions
    }
    return conflict.map {
      FixSearch.Rejection(
        because:
          "\"\($0.check)\" breaks \($0.condition). No isolation level, home or coordination protects a whole request, and no small change of the SQL passed the tests"
      )
    }
  }

  /// Advice on the first race of a Swift function that has no tested repair.
  var untestedAdvice: String? {
    unrepaired.lazy.compactMap { self.workload?.untestedAdvice(on: $0.conflict, in: $0.design) }
      .first
  }
}
