// A TCP proxy on 127.0.0.1 that stands for the network. Every connection between two servers, and from a client to a server, passes
// through it, with the scenario's delays and partitions.
//
// All state belongs to one event loop. The methods that are not private to this folder may be called from any other thread.

import NIOCore
import NIOPosix
import ScenarioFile
import Simulation

/// The links that a connection crosses.
struct Route: Sendable {
  /// From the side that connects, and back to it.
  let out: [Link.ID]
  let back: [Link.ID]
  var isOfClient = false

  /// From one region's server to another's.
  static func between(_ from: Region.ID, _ to: Region.ID, in topology: Topology) -> Route {
    Route(out: [topology.link(from: from, to: to)], back: [topology.link(from: to, to: from)])
  }
}

/// Delays and partitions connections.
final class Proxy: @unchecked Sendable {
  enum Mode {
    /// Nothing is delayed. Servers are set up and read in this mode.
    case direct
    /// Links have their delays, and a partition drops packets.
    case timed
    /// Only links between regions have delays, by a clock that the run sets. A partition holds bytes.
    case lockstep
    /// Links have their delays, and a partition drops the packets of clients. It holds the bytes between servers, which resume as soon
    /// as it heals.
    case holding
  }

  /// Where a listener's connections go.
  struct Destination: Sendable {
    let port: Int
    /// Nil if the route depends on the sender, whom `identify` then finds in the bytes that it sends.
    var route: Route?
    var identify: @Sendable (String) -> Route? = { _ in nil }
    /// The replication lag of a PostgreSQL server.
    var lag: Latency?
    /// Follows the requests of one PostgreSQL client.
    var client: ClientTrace?
  }

  private struct Rule {
    let tag: Int
    let fault: Int
    let links: Set<Link.ID>
    let rule: any PacketRule
  }

  let clock: RunClock
  let network: Network
  private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  let loop: any EventLoop
  private(set) var mode = Mode.direct
  private var random: Random
  private var rules: [Rule] = []
  private var effects: [Int: Int] = [:]
  private var lateness: [Duration] = []
  private var listeners: [Int: (channel: any Channel, filter: PacketFilter, route: Route?)] = [:]
  /// The number of calls of `withoutLag` that have not returned.
  private var lagSuspensions: Int = 0
  private var relays: [ObjectIdentifier: Relay] = [:]

  init(_ scenario: Scenario, seed: UInt64, clock: RunClock) {
    (self.clock, network, loop) = (clock, scenario.network.makeNetwork(seed: seed), group.next())
    random = Random(seed: seed, stream: "network")
  }

  func shutDown() { try? group.syncShutdownGracefully() }

  /// Runs on the event loop, and waits for the result.
  private func perform<Result: Sendable>(_ body: @escaping @Sendable () -> Result) throws -> Result
  {
    try loop.submit(body).wait()
  }

  /// Opens a port, and returns its number.
  func listen(_ destination: Destination) throws -> Int {
    try listen(filtering: destination.route) { destination }
  }

  /// Opens a port that chooses a destination for each connection. Nil closes the connection.
  ///
  /// - Parameter port: The number of a `ReservedPort`, or 0 for any.
  @discardableResult func listen(
    on port: Int = 0, filtering route: Route?, choose: @escaping @Sendable () -> Destination?
  ) throws
    -> Int
  {
    let listener = try ServerBootstrap(group: loop)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: port == 0 ? 0 : 1)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          guard let destination = choose() else { throw ChannelError.alreadyClosed }
          let relay = try Relay(channel, to: destination, self)
          self.relays[ObjectIdentifier(relay)] = relay
        }
      }.bind(host: "127.0.0.1", port: port).wait()
    let number = listener.localAddress?.port ?? 0
    try change { self.listeners[number] = (listener, PacketFilter(listener), route) }
    return number
  }

  /// Makes a port refuse new connections.
  func stopListening(on port: Int) throws {
    try perform { self.listeners.removeValue(forKey: port)?.channel }?.close().wait()
  }

  // MARK: Faults

  func set(_ mode: Mode) throws { try change { self.mode = mode } }

  func install(_ rule: any PacketRule, on links: [Link.ID], tag: Int, fault: Int) throws {
    try change { self.rules.append(Rule(tag: tag, fault: fault, links: Set(links), rule: rule)) }
  }

  func remove(tag: Int) throws { try change { self.rules.removeAll { $0.tag == tag } } }

  func removeAllRules() throws { try change { self.rules = [] } }

  /// Closes the clients' connections, so that no abandoned request arrives later.
  func closeClientConnections() throws {
    try closeConnections { $0.route?.isOfClient == true }
  }

  /// Closes some connections, and drops their bytes in flight.
  func closeConnections(where matches: @escaping @Sendable (Destination) -> Bool) throws {
    try perform {
      for relay in self.relays.values where matches(relay.destination) { relay.close() }
    }
  }

  /// Ends the connections to a server that crashes. The bytes that the lag or a partition holds back have not left that server.
  func severConnections(to port: Int) throws {
    try perform {
      for relay in self.relays.values where relay.destination.port == port { relay.sever() }
    }
  }

  /// The packets that each fault dropped, held or delayed.
  func faultEffects() throws -> [Int: Int] { try perform { self.effects } }

  /// Whether a partition is in the way.
  func isCut(_ links: [Link.ID]) throws -> Bool { try perform { self.cut(links) != nil } }

  private func change(_ body: @escaping @Sendable () -> Void) throws {
    try perform {
      body()
      for (_, filter, route) in self.listeners.values {
        self.update(filter, for: route?.out ?? [], isOfClient: route?.isOfClient == true)
      }
      for relay in self.relays.values { relay.update() }
    }
  }

  // MARK: Time

  /// Delivers the bytes that are due, and returns when the next ones are.
  func deliver() throws -> Instant? {
    try change {}
    return try perform { self.relays.values.compactMap(\.nextDelivery).min() }
  }

  /// Delivers the streams of changes at once during some work.
  func withoutLag(_ work: () throws -> Void) throws {
    try change { self.lagSuspensions += 1 }
    defer { try? change { self.lagSuspensions -= 1 } }
    try work()
  }

  /// How late each delivery was.
  func deliveryLateness() throws -> [Duration] { try perform { self.lateness } }

  // MARK: For relays, on the event loop

  var skipsLag: Bool { mode == .direct || lagSuspensions > 0 }

  /// The fault that has partitioned one of some links.
  func cut(_ links: [Link.ID]) -> Int? {
    rules.first { $0.rule.isCut && !$0.links.isDisjoint(with: links) }?.fault
  }

  /// Makes a socket drop what arrives over some links while they are partitioned.
  func update(_ filter: PacketFilter, for links: [Link.ID], isOfClient: Bool) {
    let drops = mode == .timed || mode == .holding && isOfClient
    filter.set(fault: drops ? cut(links) : nil) { self.count($1, for: $0) }
  }

  func delay(over links: [Link.ID], isOfClient: Bool) -> Duration {
    guard mode == .timed || mode == .holding || mode == .lockstep && !isOfClient else {
      return .zero
    }
    var delay = Duration.zero
    for link in links {
      delay = delay + network.links[link.index].latency.draw(&random)
      guard let rule = rules.first(where: { $0.links.contains(link) && $0.rule is Delay }),
        let extra = rule.rule as? Delay, random.chance(extra.share)
      else { continue }
      delay = delay + random.within(extra.by)
      count(1, for: rule.fault)
    }
    return delay
  }

  func draw(_ lag: Latency) -> Duration { mode == .direct ? .zero : lag.draw(&random) }
  func count(_ packets: Int, for fault: Int) { effects[fault, default: 0] += packets }
  func note(lateness: Duration) { if mode == .timed { self.lateness.append(lateness) } }
  func forget(_ relay: Relay) { relays[ObjectIdentifier(relay)] = nil }
}
