// Lists the candidate fixes that run each conflicting transaction in the home region of one of its keys. Two calls
// for the same key then meet in one region, and need no coordination between regions.

import ScenarioFile
import Simulation

/// The candidate fixes with homes for one design.
struct HomePlans {
  /// The maximum number of combinations of parameters that are tested.
  private static let maxCombinations: Int = 6

  let designs: ChangedDesigns
  let workload: any TableWorkload

  /// Returns the plans that add homes to `start`, in order of preference.
  func all(extending start: FixPlan) -> [FixPlan] {
    let base: FixPlan = prepared(start)
    var plans: [FixPlan] = plansByParameter(extending: base)
    // A product without coordination can still send all writes to one region.
    let hasPreset: Bool = designs.scenario.presetUse != nil
    if hasPreset, base.isOffered, let region = designs.scenario.clientRegions.first {
      plans.append(plan(base, writingIn: designs.scenario.topology.name(of: region)))
    }
    return plans
  }

  /// Adapts a plan to the product and to the workload's isolation levels.
  private func prepared(_ start: FixPlan) -> FixPlan {
    var plan: FixPlan = start
    let retainsStrategy: Bool = start.replacement == nil
    if retainsStrategy, !plan.isOffered { plan.counters = [] }
    // Below serializable, two calls can still conflict inside their home region.
    let hasWeakIsolation: Bool =
      retainsStrategy
      ? workload.isolationLevels.contains { $0 != .serializable } : !workload.runsCallsWhole
    if hasWeakIsolation { plan.options = plan.proposals.isolation(atLeast: .serializable) }
    return plan
  }

  /// Returns a plan for each way to choose one key parameter of every conflicting transaction.
  private func plansByParameter(extending base: FixPlan) -> [FixPlan] {
    var plans: [FixPlan] = [base]
    // No isolation level affects the conflicts between regions, and the design without one has been searched already.
    let searched: [DesignChange] = base.with(options: []).changes
    for transaction in designs.conflictingTransactions(with: searched) {
      let parameters: [String] = designs.keyParameters(of: transaction, with: searched)
      guard !parameters.isEmpty else { continue }
      let combinations: [FixPlan] = plans.flatMap { partial in
        parameters.map { parameter in
          var plan: FixPlan = partial
          plan.homes.append((transaction, parameter))
          return plan
        }
      }
      plans = Array(combinations.prefix(Self.maxCombinations))
    }
    return plans.filter { !$0.homes.isEmpty }
  }

  private func plan(_ base: FixPlan, writingIn region: String) -> FixPlan {
    var plan: FixPlan = base
    plan.homes = workload.drawnTransactions.filter { !$0.isReadOnly }.map { ($0.name, region) }
    plan.writingRegion = region
    return plan
  }
}
