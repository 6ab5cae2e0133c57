// The work that one group of transactions gets. No bound of the search depends on a clock.

struct WorkBudget {
  /// A test of an application waits for its first conflict. After that one, the search only finishes the pairs of calls, with this much of their share.
  private static let partAfterFailedTest: Double = 1 / 16

  let total: Int
  let runner: CallRunner
  let findings: Findings

  /// Returns the runner's work after a share of the total.
  func limit(_ share: Double) -> Int {
    guard !findings.isOver else { return runner.work }
    let part: Double = findings.hasTestFailed ? Self.partAfterFailedTest : 1
    return runner.work + Int(Double(total) * share * part)
  }
}
