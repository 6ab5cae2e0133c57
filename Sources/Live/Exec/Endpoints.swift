// The ports of the proxy that a program connects to: one for each region, and one that follows the primary.

import Simulation
import Synchronization

/// The program counts as a local client of every region.
final class Endpoints: Sendable {
  private struct State {
    /// The region to which each listening port leads.
    var listening: [Int: Region.ID] = [:]
    /// For each region whose server takes no connections, the process that was stopped.
    var stopped: [Region.ID: Int32] = [:]
  }

  let triggers: CommitTriggers = CommitTriggers()
  let primaryPort: ReservedPort
  let regionPorts: [ReservedPort]
  private let system: any LiveSystem
  private let cluster: PostgresCluster
  private let state: Mutex<State> = Mutex(State())
  /// Every connection so far. Nil once the endpoints are closed.
  private let traces: Mutex<[ClientTrace]?> = Mutex([])

  init(_ system: any LiveSystem, _ cluster: PostgresCluster) throws {
    self.system = system
    self.cluster = cluster
    primaryPort = try ReservedPort()
    regionPorts = try system.servers.map { _ in try ReservedPort() }
  }

  private var proxy: Proxy { cluster.testbed.proxy }

  /// Makes the ports of a region refuse connections, until a new process of its server listens.
  func refuseClients(of region: Region.ID) throws {
    guard let process = system.servers[region.index].processID else { return }
    state.withLock { $0.stopped[region] = process }
    try update()
  }

  /// Opens and closes the ports as their servers do, and follows a promotion.
  func update() throws {
    try state.withLock { state in
      state.stopped = state.stopped.filter { region, process in
        [nil, process].contains(system.servers[region.index].processID)
          || !cluster.isListening(region)
      }
      for (index, port) in regionPorts.enumerated() {
        try lead(port, to: Region.ID(index), &state)
      }
      try lead(primaryPort, to: system.promotedPrimary ?? Region.ID(0), &state)
    }
  }

  private func lead(_ port: ReservedPort, to region: Region.ID, _ state: inout State) throws {
    let route = Route(
      out: [proxy.network.uplink(of: region.index)],
      back: [proxy.network.downlink(of: region.index)], isOfClient: true)
    // No refusal crosses a partition, so the port then listens and drops the packets.
    let target = try state.stopped[region] == nil || proxy.isCut(route.out) ? region : nil
    guard state.listening[port.number] != target else { return }
    state.listening[port.number] = target
    try proxy.stopListening(on: port.number)
    guard target != nil else { return }
    let serverPort = system.clientPort(of: region)
    let followsPrimary = port === primaryPort
    try proxy.listen(on: port.number, filtering: route) { [self] in
      let trace = ClientTrace(followsPrimary: followsPrimary, triggers)
      guard traces.withLock({ $0?.append(trace) != nil }) else { return nil }
      return Proxy.Destination(port: serverPort, route: route, client: trace)
    }
    // A load balancer closes the connections to an earlier primary.
    try proxy.closeConnections {
      followsPrimary && $0.client?.followsPrimary == true && $0.port != serverPort
    }
  }

  /// Closes all connections, admits no new ones, and returns their traces.
  func close() throws -> [ClientTrace] {
    let all = traces.withLock { $0.take() }
    try proxy.closeClientConnections()
    return all ?? []
  }
}
