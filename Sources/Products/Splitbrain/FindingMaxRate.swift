// Finds a design's highest request rate from Swift, as `splitbrain curve --max-rate` does.

import Foundation

extension MaxRate {
  /// Finds the highest rates at which a scenario meets its latency requirements.
  ///
  /// The scenario's own request rate, number of clients, duration and faults do not affect the result.
  /// - Parameters:
  ///   - scenario: A design. Without a latency requirement, such as `requirements: {p99: 500ms}`, its p99 may be 1 s.
  ///   - seeds: Each rate is the lowest over these seeds.
  ///   - threads: The number of parallel runs. It does not affect the result.
  /// - Throws: `ComparisonError` without seeds or for a bug in the strategy.
  public init(
    of scenario: Scenario, seeds: some Sequence<UInt64>,
    threads: Int = ProcessInfo.processInfo.activeProcessorCount
  ) throws {
    let (designs, seeds) = ([Candidate(scenario)], Array(seeds))
    guard !seeds.isEmpty else { throw ComparisonError("the search needs at least one seed") }
    do {
      self = try MaxRate.search(designs, seeds: seeds, threads: threads)[0]
    } catch {
      throw ComparisonError("\(error)")
    }
  }
}
