// The work that one group of transactions gets. No bound of the search depends on a clock.

struct WorkBudget {
  let total: Int
  let runner: CallRunner
  let findings: Findings

  /// Returns the runner's work after a share of the total.
  func limit(_ share: Double) -> Int {
    guard !findings.isOver else { return runner.work }
    return min(runner.work + Int(Double(total) * share), max(runner.work, findings.workLimit))
  }
}
