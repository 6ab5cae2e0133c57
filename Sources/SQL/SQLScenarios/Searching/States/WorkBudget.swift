// The work that each part of one group's search gets. No bound of the search depends on a clock.

struct WorkBudget {
  /// A part of the search. Its raw value is its work, as a multiple of the work of `sample`.
  enum Part: Int {
    /// Serial calls that never come to an end by themselves.
    case sample = 1
    /// A scope that is unlikely to finish.
    case attempt = 3
    /// One kind of schedules outside the scopes.
    case hunt = 10
    case randomWalks = 18
    /// All values for the conditions that have had only one result.
    case sweep = 30
    case likelyScope = 80
    /// The largest scope that a small application must finish.
    case defaultScope = 250
    /// The scope without which there is no verdict.
    case leastScope = 640
    /// The scope that a scenario demands. It can take a few minutes.
    case demandedScope = 8_000
  }

  /// A sample grows by this work with each transaction. That is about 10 ms in an optimized build.
  private static let workPerTransaction: Int = 2_000

  private let sample: Int
  private let runner: CallRunner
  private let findings: Findings

  /// - Parameter mostWork: The work that a short search has for the group.
  init(for group: [SearchedTransaction], mostWork: Int, _ runner: CallRunner, _ findings: Findings)
  {
    // A single transaction counts as two, because it races with itself. A search without rules only looks for errors, and gets less.
    let size: Int = max(2, group.count) + 2
    let usual: Int = Self.workPerTransaction * size / (findings.rules.isEmpty ? 10 : 1)
    sample = min(usual, mostWork / Part.hunt.rawValue / 4)
    (self.runner, self.findings) = (runner, findings)
  }

  func work(of part: Part) -> Int { sample * part.rawValue }

  /// Returns the runner's work at the end of a part that starts now.
  func end(of part: Part) -> Int {
    guard !findings.isOver else { return runner.work }
    return min(runner.work + work(of: part), max(runner.work, findings.workLimit))
  }
}
