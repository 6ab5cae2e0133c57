// Ends a run just after its violation, which makes every later run of the shrinker short.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation

enum RunCut {
  /// A cut falls on a multiple of this time, and at least this long after the violation.
  private static let grain: Int64 = 100_000_000

  /// Returns the durations to try, from the shortest. The first one ends just after the counterexample.
  /// The others leave time for what a counterexample lacks, such as the failover that loses a write.
  static func lengths(showing signature: Signature, in run: Run, of scenario: Scenario)
    -> [Duration]
  {
    let end: Int64 = max(0, (lastInstant(of: signature, in: run) ?? 0) - run.start.nanoseconds)
    return sequence(first: grain) { $0 < scenario.duration.nanoseconds ? 4 * $0 : nil }
      .map { Duration(nanoseconds: (end / grain + 1) * grain + $0) }
      .filter { $0 < scenario.duration }
  }

  /// The last instant of the load that a counterexample names. Final reads come after any cut.
  private static func lastInstant(of signature: Signature, in run: Run) -> Int64? {
    let failure: Int64? = run.checks.first { $0.name == signature.check }?.verdict.moments.min()
    let operations: History = run.anomaly(of: signature)?.operations ?? History()
    let instants: [Int64] = operations.calls + operations.returns + [failure].compactMap(\.self)
    return instants.filter { $0 < run.loadEnded.nanoseconds }.max()
  }
}

extension Scenario {
  /// Returns the source with a shorter duration, and without the faults and steps that would begin after it.
  func cut(to length: Duration) -> Setting {
    var tree: Setting = source.with("duration", .word("\(length)"))
    for section in ["faults", "script"] {
      guard let entries = tree[section]?.elements else { continue }
      let earlier: [Setting] = entries.filter { entry in
        var options = Options(entry, topology: topology, problems: Problems())
        let starts: [Duration] = ["at", "from"].map { options.duration($0, default: .zero, "") }
        return starts.allSatisfy { $0 < length }
      }
      tree = tree.with(section, Setting(.list(earlier)))
    }
    return tree
  }
}
