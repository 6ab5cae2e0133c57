// The load that a bill prices. It comes from the workload and not from the run, so a slow design is not billed for less work.

import ScenarioFile
import Simulation

/// The operations that a workload offered, and those that a design served, during one metered period.
struct MeteredLoad: Sendable {
  /// Operations per second. Nil for a closed loop without think time, which has no rate of its own.
  var offeredRate: Double?
  let isClosedLoop: Bool
  /// The operations that were due in the period. A closed loop has fewer than it offers, because its clients wait for responses.
  let due: Int
  let served: Int
  private let seconds: Double
  /// Whether the clients of some location completed less than half as many operations as the average client.
  private let isUneven: Bool

  /// - Parameters:
  ///   - clientLocations: The location of each client.
  ///   - served: The number of operations that each client completed.
  init(_ scenario: Scenario, clientLocations: [Int], due: Int, served: [Int], seconds: Double) {
    let (load, clients, total) = (
      scenario.workload.load, clientLocations.count, served.reduce(0, +)
    )
    (self.due, self.served, self.seconds) = (min(due, load.operations ?? .max), total, seconds)
    isUneven = Dictionary(grouping: clientLocations.indices) { clientLocations[$0] }.values.contains
    { local in
      2 * local.reduce(0) { $0 + served[$1] } * clients < total * local.count
    }
    switch load.arrival {
    case _ where scenario.script != nil:
      (offeredRate, isClosedLoop) = (Double(due) / max(1e-9, seconds), false)
    case .open(let every):
      (offeredRate, isClosedLoop) = (clients > 0 ? 1 / every.seconds : 0, false)
    case .closed(let think):
      (offeredRate, isClosedLoop) = (think > .zero ? Double(clients) / think.seconds : nil, true)
    }
  }

  /// Multiplies the metered usage into the usage of the offered load.
  var factor: Double {
    guard let offeredRate, served > 0 else { return 1 }
    return offeredRate * seconds / Double(served)
  }

  /// The bill item that says why the offered load cannot be priced, or nil if it can.
  var gap: Bill.Item? {
    // The usage of a design that fails or queues most operations does not predict that of a design that serves them.
    if served * 2 < due || served == 0 && offeredRate != 0 {
      let share = 1 - Double(served) / Double(max(1, due))
      return .uncounted(
        .unservedLoad, unit: "% of the operations failed or were still waiting",
        advice: "add capacity",
        quantity: 100 * share)
    }
    // Such a closed loop has too little of the offered load, or too little of the traffic from distant clients.
    if isClosedLoop, offeredRate == nil || factor > 10 || isUneven {
      return .uncounted(
        .closedLoopLoad, unit: "operations/s, limited by latency", advice: "set rate: in workload:",
        quantity: Double(served) / max(1e-9, seconds))
    }
    return nil
  }
}
