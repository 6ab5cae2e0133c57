// What clients need of their surroundings: the time, a way to send requests, and alarms. The simulator's `World` provides it, and so
// does the driver of a real database. Client code is generic over it, so the compiler specializes it for `World`.

import Histories
import Simulation

/// Carries the requests and alarms of a run's clients.
package protocol ClientHost: ~Copyable {
  var now: Instant { get }
  var topology: Topology { get }
  /// Whether a fault has some region's server down.
  var isAnyRegionDown: Bool { get }

  /// Sends a request, and returns the identity that its response will carry.
  ///
  /// - Parameters:
  ///   - place: The client's location; nil if the client is beside the region.
  ///   - again: The number of an earlier request that this one repeats.
  mutating func request(
    _ operation: Operation, from client: UInt32, living place: Int?, at region: Region.ID,
    again: Int64?
  ) -> Request.ID
  mutating func setAlarm(_ client: UInt32, _ token: Int64, at instant: Instant)
  /// Reports a response that does not fit its request.
  mutating func blame(answering request: Request.ID, _ what: String)
}

extension World: ClientHost {
  package var isAnyRegionDown: Bool { stops.contains { $0.until == nil } }
}
