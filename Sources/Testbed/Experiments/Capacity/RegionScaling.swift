// Measures what adding regions does to the throughput of reads and of writes. One light run gives each limit.

import Analysis
import Histories
import ScenarioFile
import Simulation

/// The CPU's limit on a design with only its first regions.
package struct RegionScaling: Sendable {
  package let regions: Int
  /// Whether all requests are reads. Otherwise all are writes.
  package let isOfReads: Bool
  package let perSecond: Double

  private static let requests: Double = 3_000

  /// Leaves out a number of regions in which the design cannot run. A workload without a `mix` has no results.
  ///
  /// - Parameter rate: A load that is light for the design.
  static func all(of scenario: Scenario, rate: Double, seed: UInt64) throws -> [RegionScaling] {
    guard scenario.tableWorkload == nil else { return [] }
    let names = scenario.topology.regions.map { Setting.word($0) }
    let rate = min(max(rate, 5), requests)
    return try (1...min(names.count, 9)).flatMap { count -> [RegionScaling] in
      let tree: Setting = scenario.settings(for: .loadTest, from: scenario.source)
        .with("regions", Setting(list: Array(names.prefix(count))))
      return try ["read", "write"].compactMap { kind -> RegionScaling? in
        let changes: [String] = [
          "workload.mix={\(kind): 1}", "workload.operations=\(Int(requests))",
        ]
        let load: SteadyLoad?
        do {
          load = try LoadTest(scenario.changed(to: tree, by: changes), losing: nil, primaries: [])
            .run(
              rate: rate, seconds: requests / rate, failover: .seconds(30), drain: 10, seed: seed
            ).load
        } catch is ScenarioError {
          // The design's options need more regions, or its workload has no such mix.
          return nil
        }
        guard let load, load.served >= 0.99, load.pressure.ceiling.perSecond.isFinite else {
          return nil
        }
        return RegionScaling(
          regions: count, isOfReads: kind == "read", perSecond: load.pressure.ceiling.perSecond)
      }
    }
  }
}
