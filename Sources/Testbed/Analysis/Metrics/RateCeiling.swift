// The utilization law: a resource that needs D seconds for each request serves at most 1 / D requests a second (Denning and
// Buzen, "The Operational Analysis of Queueing Network Models", 1978). D can be measured at any rate.

import Recordings
import ScenarioFile
import Simulation

/// The request rate at which the first server or apply worker is busy all the time.
package struct RateCeiling: Sendable {
  /// Infinite if requests take no CPU time.
  package let perSecond: Double
  package let bottleneck: Bottleneck

  /// The cost of messages is left out, because batching removes most of it near saturation.
  ///
  /// - Parameter meters: Readings from before the first request to after the last.
  init(_ meters: [MeterReading], requests: Int, _ scenario: Scenario) {
    let names = scenario.topology.regions
    let before = meters[0]
    let after = meters[meters.count - 1]
    let servers = names.indices.map { region -> (time: Duration, Bottleneck) in
      let used = CPUTime { $0 == .message ? .zero : after.cpu[region][$0] - before.cpu[region][$0] }
      return (used.total / scenario.machine.processor.cores, .cpu(region: names[region]))
    }
    let workers = after.applying.indices.map { link -> (time: Duration, Bottleneck) in
      (
        after.applying[link] - before.applying[link],
        .applyWorker(from: names[link / names.count], to: names[link % names.count])
      )
    }
    let busiest = (servers + workers).max { $0.time < $1.time } ?? servers[0]
    perSecond = Double(requests) / busiest.time.seconds
    bottleneck = busiest.1
  }
}
