// The ports of the proxy that a program connects to: one for each region, and one that follows the primary.

import Simulation
import Synchronization

/// The program counts as a local client of every region.
final class Endpoints: Sendable {
  private let system: any LiveSystem
  private let proxy: Proxy
  /// Every connection so far. Nil once the endpoints are closed.
  private let traces: Mutex<[ClientTrace]?> = Mutex([])

  init(_ system: any LiveSystem, _ proxy: Proxy) {
    self.system = system
    self.proxy = proxy
  }

  private var primary: Region.ID { system.promotedPrimary ?? Region.ID(0) }

  /// Opens a port to a region, or to the primary if that is nil.
  func open(to fixed: Region.ID?) throws -> Int {
    try proxy.listen { [self] in
      let region = fixed ?? primary
      let trace = ClientTrace(followsPrimary: fixed == nil)
      guard traces.withLock({ $0?.append(trace) != nil }) else { return nil }
      let route = Route(
        out: [proxy.network.uplink(of: region.index)],
        back: [proxy.network.downlink(of: region.index)], isOfClient: true)
      return Proxy.Destination(port: system.clientPort(of: region), route: route, client: trace)
    }
  }

  /// Closes the connections that followed an earlier primary, as a load balancer does after a failover.
  func followPrimary() throws {
    try proxy.closeConnections { [self] in
      $0.client?.followsPrimary == true && $0.port != system.clientPort(of: primary)
    }
  }

  /// Closes all connections, refuses new ones, and returns their traces.
  func close() throws -> [ClientTrace] {
    let all = traces.withLock { $0.take() }
    try proxy.closeClientConnections()
    return all ?? []
  }
}
