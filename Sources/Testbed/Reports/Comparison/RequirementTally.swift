// One requirement of one design, counted over many runs.

import Checking
import Histories

struct RequirementTally {
  /// As the scenario states it, such as "rto <= 30s".
  let text: String
  private(set) var counts: [Validity: Int] = [:]
  /// The worst verdict of all runs.
  private(set) var verdict = Validity.holds
  /// The first run with that verdict, unless all runs met the requirement.
  private(set) var example: (seed: UInt64, detail: String?)?

  init(_ text: String) { self.text = text }

  mutating func add(_ result: RequirementResult, seed: UInt64) {
    counts[result.verdict, default: 0] += 1
    guard result.verdict > verdict else { return }
    verdict = result.verdict
    example = (seed, result.detail)
  }

  var runs: Int { counts.values.reduce(0, +) }

  /// "met in 1 of 3 runs, not met on seed 2 (41 s)".
  var summary: String {
    let status = verdict == .violated ? "not met" : "unknown"
    return "met in \(grouped(counts[.holds] ?? 0)) of \(grouped(runs)) runs"
      + (example.map { seed, detail in
        ", \(status) on seed \(seed)" + (detail.map { " (\($0))" } ?? "")
      } ?? "")
  }
}
