// Sends the clients' operations through the proxy, and reuses their connections.

import Histories
import Simulation
import Synchronization

/// The idle sessions of each path from a region's clients to a server.
final class SessionPool: Sendable {
  struct Path: Hashable {
    let clients: Region.ID
    let server: Region.ID
  }

  private struct Owner: Hashable {
    let client: Int
    let path: Path
  }

  private let system: any LiveSystem
  private let ports: [Path: Int]
  private let idle = Mutex<[Path: [any Session]]>([:])
  /// A client that sends statements one by one retains its session, which has its transaction and its advisory locks.
  private let owned = Mutex<[Owner: any Session]>([:])

  init(_ system: any LiveSystem, _ testbed: Testbed) throws {
    var ports: [Path: Int] = [:]
    let (topology, network) = (testbed.topology, testbed.proxy.network)
    for clients in topology.ids {
      for server in topology.ids {
        let far = clients == server ? nil : Route.between(clients, server, in: topology)
        let route = Route(
          out: [network.uplink(of: clients.index)] + (far?.out ?? []),
          back: [network.downlink(of: clients.index)] + (far?.back ?? []), isOfClient: true)
        ports[Path(clients: clients, server: server)] = try testbed.proxy.listen(
          Proxy.Destination(port: system.clientPort(of: server), route: route))
      }
    }
    (self.system, self.ports) = (system, ports)
  }

  /// Opens sessions in advance, so that the first operations do not pay for them.
  func open(_ count: Int, on path: Path) throws {
    let deadline = Deadline()
    for _ in 0..<count {
      let session = try system.connect(port: ports[path] ?? 0) { deadline.hasPassed }
      idle.withLock { $0[path, default: []].append(session) }
    }
  }

  func closeAll() {
    idle.withLock { $0 = [:] }
    owned.withLock { $0 = [:] }
  }

  /// Blocks until the operation has an outcome, or its client abandons it.
  func perform(_ operation: Operation, on path: Path, isAbandoned: () -> Bool) -> Outcome {
    let owner: Owner? = Call(operation)?.step.map { Owner(client: $0.client, path: path) }
    let own: (any Session)? = owner.flatMap { owner in
      owned.withLock { $0.removeValue(forKey: owner) }
    }
    guard
      let session = own.flatMap({ $0.isOpen ? $0 : nil }) ?? takeIdle(path)
        ?? (try? system.connect(port: ports[path] ?? 0, isAbandoned: isAbandoned))
    else { return .fail(.unavailable) }
    let outcome = session.perform(operation, isAbandoned: isAbandoned)
    // After an unknown outcome a response may still arrive, so the session is not used again.
    guard outcome != .info, session.isOpen else { return outcome }
    if let owner {
      owned.withLock { $0[owner] = session }
    } else {
      idle.withLock { $0[path, default: []].append(session) }
    }
    return outcome
  }

  private func takeIdle(_ path: Path) -> (any Session)? {
    while let session = idle.withLock({ $0[path]?.popLast() }) {
      if session.isOpen { return session }
    }
    return nil
  }
}
