// Reduces a candidate fix to the parts that it needs. The minimizer removes one part at a time, for as long as the
// rules still hold with the same evidence.

import ScenarioFile
import Support

/// Tests and minimizes the plans for one design.
struct PlanMinimizer {
  let designs: ChangedDesigns

  /// Returns the smallest form of a plan with its fix, or nil if the whole plan is no fix.
  func minimize(_ plan: FixPlan) -> (plan: FixPlan, remedy: Remedy)? {
    if let reduced = reducedInOneStep(plan) { return minimize(reduced) }
    guard let whole = remedy(plan) else { return nil }
    let smaller: FixPlan? = firstResult(among: plan.smallerPlans) { candidate in
      let hasSameEvidence: Bool =
        remedy(candidate)?.isConfirmedBySearch == whole.isConfirmedBySearch
      return hasSameEvidence ? candidate : nil
    }
    guard let smaller else { return (plan, whole) }
    return minimize(smaller)
  }

  /// Applies a test to plans in order, and returns the first result that is not nil. Other threads prepare later plans.
  func firstResult<Found>(among plans: [FixPlan], _ test: (FixPlan) -> Found?) -> Found? {
    for index in plans.indices {
      designs.prepareInParallel(plans[index...].map(\.changes))
      if let found = test(plans[index]) { return found }
    }
    return nil
  }

  /// Returns the fix that a plan makes as it stands, or the reason why the plan is no fix.
  func test(_ plan: FixPlan) -> Result<Remedy, FixSearch.Rejection> {
    designs.verifiedFix(plan.changes).map { found in
      var remedy: Remedy = found
      if let replacement = plan.replacement { remedy.removals = replacement.removals }
      remedy.writingRegion = plan.writingRegion
      remedy.repair = plan.repair
      if !plan.isOffered { remedy.replacedProduct = designs.scenario.presetUse?.name }
      return remedy
    }
  }

  private func remedy(_ plan: FixPlan) -> Remedy? {
    guard !plan.changes.isEmpty, plan.areAllCountersAccepted else { return nil }
    return try? test(plan).get()
  }

  private func mayBeFix(_ plan: FixPlan) -> Bool {
    !plan.changes.isEmpty && plan.areAllCountersAccepted && designs.mayBeFix(plan.changes)
  }

  /// Returns the plan without the parts that cheap tests can spare, if that is a fix with no less evidence.
  ///
  /// That saves a whole search for each part. If the search finds a conflict, the next attempt retains the part that prevents it.
  private func reducedInOneStep(_ whole: FixPlan) -> FixPlan? {
    var tried: [[DesignChange]] = [whole.changes]
    while mayBeFix(whole), case let plan = withoutSpareParts(whole), !tried.contains(plan.changes) {
      tried.append(plan.changes)
      guard let fix = remedy(plan) else { continue }
      let losesEvidence: Bool =
        !fix.isConfirmedBySearch && remedy(whole)?.isConfirmedBySearch == true
      return losesEvidence ? nil : plan
    }
    return nil
  }

  /// Removes each part without which the plan may still be a fix. Starts from the counters that invariants name, if they suffice.
  private func withoutSpareParts(_ whole: FixPlan) -> FixPlan {
    var plan: FixPlan = whole
    plan.counters = whole.counters.filter(isNamedByInvariant)
    if !mayBeFix(plan) { plan = whole }
    var part: Int = 0
    while part < plan.smallerPlans.count {
      if mayBeFix(plan.smallerPlans[part]) { plan = plan.smallerPlans[part] } else { part += 1 }
    }
    return plan
  }

  /// Whether the SQL of an invariant mentions a counter's column. The counter has the form `table.column`.
  private func isNamedByInvariant(_ counter: String) -> Bool {
    guard let column = counter.parts(separatedBy: ".").last else { return false }
    return designs.scenario.invariants.contains {
      $0.sql.lowercased().contains(column.lowercased())
    }
  }
}
