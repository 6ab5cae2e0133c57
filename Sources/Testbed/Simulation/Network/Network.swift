// The network consists of directed links. Each pair of regions has a link in both directions, and
// so does each region with its local clients. Each remote client location has links to and from
// every region.
//
// A link is a queue with a bandwidth, followed by a delay line. A packet leaves after the packets
// ahead of it have left, and then travels. Links carry datagrams, which they drop, duplicate and
// reorder as configured. They do not interpret packets. TCP.swift builds connections on top of
// them.

import Histories

/// A directed link's properties and state.
public struct Link: Sendable {
  /// A link's number in its network.
  public struct ID: Hashable, Sendable {
    /// The index among the network's links.
    public let index: Int
    /// Creates an identifier from an index. For the link between two regions, use `Topology.link(from:to:)`.
    public init(_ index: Int) { self.index = index }
  }

  package var latency: Latency
  /// The bandwidth in bits per second, or 0 for no limit.
  package var bandwidth: Int64 = 0
  package var loss = Ratio.never
  package var duplication = Ratio.never
  /// The share of packets that are held back by up to `reorderBy`.
  package var reordering = Ratio.never
  package var reorderBy = Duration.zero
  /// Whether the link preserves order, so that no packet arrives before the previous packet.
  package var inOrder = false

  /// The time at which the last bit of the last packet leaves.
  var busyUntil = Instant.zero
  /// The packets that wait for bandwidth, or that left so recently that their replies may be in
  /// flight. Only a link with a bandwidth has a queue. The first `gone` entries have expired. They
  /// are removed once they fill half of the array, so a long queue costs no more per packet.
  private var queue: [(number: UInt32, queued: Instant, leaves: Instant)] = []
  private var gone = 0
  /// The numbers of the packets that never left, because their sender lost power.
  var lost: [ClosedRange<UInt32>] = []
  var lastArrival = Instant.zero
  /// The number of rules on this link. `cuts` counts those that are partitions.
  var rules = 0
  var cuts = 0
  /// Counters since the run began.
  package internal(set) var sent = 0
  package internal(set) var dropped = 0
  package internal(set) var bytes = 0

  package init(latency: Latency) { self.latency = latency }

  /// Sends a packet whose fate the rules have decided, and returns its arrival times.
  @inline(__always) mutating func carry(
    _ size: Int, _ fate: Fate, at now: Instant, _ random: inout Random
  ) -> Arrivals {
    sent += 1
    bytes += size
    var held = Duration.zero
    var copyAfter: Duration?
    switch fate {
    case .pass: break
    case .drop: return drop()
    case .delay(let duration): held = max(.zero, duration)
    case .duplicate(let after): copyAfter = max(.zero, after)
    }
    if random.chance(loss) { return drop() }
    if copyAfter == nil, random.chance(duplication) { copyAfter = latency.draw(&random) }
    if random.chance(reordering) { held = held + random.within(.zero...reorderBy) }
    let number = UInt32(truncatingIfNeeded: sent)
    var leaves = now
    if bandwidth > 0 {
      leaves = max(now, busyUntil) + Duration(nanoseconds: Int64(size) * 8_000_000_000 / bandwidth)
      busyUntil = leaves
      wait(number, until: leaves, at: now)
    }
    var arrives = leaves + latency.draw(&random) + held
    if inOrder {
      arrives = max(arrives, lastArrival)
      lastArrival = arrives
    }
    return Arrivals(first: arrives, second: copyAfter.map { arrives + $0 }, number: number)
  }

  private mutating func drop() -> Arrivals {
    dropped += 1
    return Arrivals()
  }

  private mutating func wait(_ number: UInt32, until leaves: Instant, at now: Instant) {
    forgetOldPackets(at: now)
    queue.append((number, now, leaves))
  }

  private mutating func forgetOldPackets(at now: Instant) {
    let replyTime = latency.base * 2 + TCP.minimumMargin
    while gone < queue.count, queue[gone].leaves + replyTime <= now { gone += 1 }
    if gone * 2 >= queue.count {
      queue.removeFirst(gone)
      gone = 0
    }
  }

  /// How long the oldest packet in `queue` has waited for bandwidth.
  mutating func queueingDelay(at now: Instant) -> Duration {
    forgetOldPackets(at: now)
    return gone < queue.count ? min(now, queue[gone].leaves) - queue[gone].queued : .zero
  }

  /// Drops the packets that have not left yet, because the sender has lost power.
  mutating func loseQueue(at now: Instant) {
    let waiting = queue.filter { $0.leaves > now }
    queue = []
    gone = 0
    busyUntil = min(now, busyUntil)
    if let first = waiting.first, let last = waiting.last {
      lost.append(first.number...last.number)
    }
  }
}

/// A client location, with its latency to each region.
package struct Place: Sendable, Hashable {
  package let name: String
  /// The one-way latency to each region. `down` has the latency from each region.
  package let up: [Latency]
  package let down: [Latency]

  package init(name: String, up: [Latency], down: [Latency]) {
    self.name = name
    self.up = up
    self.down = down
  }
}

/// The arrival times of a packet, which arrives never, once or twice.
struct Arrivals: Sequence, IteratorProtocol {
  var first: Instant?
  var second: Instant?
  /// The packet's number on its link.
  var number: UInt32 = 0

  mutating func next() -> Instant? { first.take() ?? second.take() }
}

/// All links, and the rules that faults have installed on them.
package struct Network: Sendable {
  /// The number of regions.
  package let regions: Int
  /// The names of the client locations, other than those local to a region.
  package let places: [String]
  package var links: [Link]
  /// Set if messages between regions travel over TCP.
  package var tcp: TCP?
  /// Whether every connection ends at a proxy on the sender's machine, which hides the round-trip time from TCP.
  package var isProxied = false
  private var installed: [Installed] = []
  private var random: Random
  private var nextRule = 0
  /// The label of the message that is being sent. It is set only if `World.readsLabels` is true.
  var label = ""
  /// The latest arrival time of all packets that have been sent so far.
  package private(set) var lastArrival = Instant.zero

  private struct Installed {
    let id: Int
    let fault: Int
    let links: [Bool]
    var rule: any PacketRule
    var random: Random
  }

  /// Packets that each fault's rules dropped, delayed or duplicated, by fault number.
  package private(set) var effects: [IntegerKey: Int] = [:]

  /// Creates a full mesh from one-way delays. The delays apply between regions, between each region
  /// and its local clients, and between each client location and every region.
  package init(
    regions: Int, between: (Int, Int) -> Latency, clients: (Int) -> Latency,
    places: [Place] = [], seed: UInt64
  ) {
    self.regions = regions
    links = []
    for from in 0..<regions {
      for to in 0..<regions { links.append(Link(latency: between(from, to))) }
    }
    for region in 0..<regions { links.append(Link(latency: clients(region))) }
    for region in 0..<regions { links.append(Link(latency: clients(region))) }
    self.places = places.map(\.name)
    for place in places { links += place.up.map { Link(latency: $0) } }
    for place in places { links += place.down.map { Link(latency: $0) } }
    random = Random(seed: seed, stream: "network")
  }

  /// The link from one region to another.
  package func link(from: Int, to: Int) -> Link.ID { Link.ID(from * regions + to) }
  /// The link from a region's clients to it.
  package func uplink(of region: Int) -> Link.ID { Link.ID(regions * regions + region) }
  /// The link from a region to its clients.
  package func downlink(of region: Int) -> Link.ID {
    Link.ID(regions * regions + regions + region)
  }

  /// The link from a client location to a region.
  package func uplink(from place: Int, to region: Int) -> Link.ID {
    Link.ID(regions * regions + 2 * regions + place * regions + region)
  }
  /// The link from a region to a client location.
  package func downlink(from region: Int, to place: Int) -> Link.ID {
    Link.ID(regions * regions + 2 * regions + (places.count + place) * regions + region)
  }
  /// All links between a region and clients in any location.
  package func clientLinks(of region: Int) -> [Link.ID] {
    [uplink(of: region), downlink(of: region)]
      + places.indices.flatMap {
        [uplink(from: $0, to: region), downlink(from: region, to: $0)]
      }
  }

  /// Returns a link's name, such as "us -> eu", "clients -> us", "us -> clients", "london -> us" or
  /// "us -> london".
  package func name(of link: Link.ID, in topology: Topology) -> String {
    let pairs = regions * regions
    if link.index < pairs {
      let (from, to) = (link.index / regions, link.index % regions)
      return "\(topology.regions[from]) -> \(topology.regions[to])"
    }
    let region = topology.regions[(link.index - pairs) % regions]
    if link.index >= pairs + 2 * regions {
      let row = (link.index - pairs) / regions - 2
      let place = places[row % places.count]
      return row < places.count ? "\(place) -> \(region)" : "\(region) -> \(place)"
    }
    return link.index < pairs + regions ? "clients -> \(region)" : "\(region) -> clients"
  }

  /// Returns whether a partition blocks all packets on the link.
  package func isCut(_ link: Link.ID) -> Bool { links[link.index].cuts > 0 }

  /// Installs a rule for a fault, and returns an identifier for `remove`.
  mutating func install(
    _ rule: any PacketRule, on targets: [Link.ID], fault: Int, random: Random
  ) -> Int {
    var mask = [Bool](repeating: false, count: links.count)
    for target in targets where !mask[target.index] {
      mask[target.index] = true
      links[target.index].rules += 1
      if rule.isCut { links[target.index].cuts += 1 }
    }
    nextRule += 1
    installed.append(
      Installed(id: nextRule, fault: fault, links: mask, rule: rule, random: random))
    return nextRule
  }

  /// Removes an installed rule.
  mutating func remove(_ id: Int) {
    guard let place = installed.firstIndex(where: { $0.id == id }) else { return }
    let rule = installed.remove(at: place)
    for link in links.indices where rule.links[link] {
      links[link].rules -= 1
      if rule.rule.isCut { links[link].cuts -= 1 }
    }
  }

  /// Removes all rules, which heals every network fault.
  mutating func removeAllRules() {
    for rule in installed.map(\.id) { remove(rule) }
  }

  /// Sends a packet, and returns its arrival times.
  @inline(__always) mutating func send(_ bytes: Int, over id: Link.ID, at now: Instant) -> Arrivals
  {
    let fate = links[id.index].rules == 0 ? .pass : judge(bytes, over: id, at: now)
    let arrivals = links[id.index].carry(bytes, fate, at: now, &random)
    if let last = arrivals.second ?? arrivals.first { lastArrival = max(lastArrival, last) }
    return arrivals
  }

  /// Returns the time that faults would add to a packet's way over some links, or nil if they would
  /// drop it. It sends nothing, and changes no rule.
  func delayByFaults(over path: [Link.ID], at now: Instant, _ random: inout Random) -> Duration? {
    var sum: Duration = .zero
    for link in path where links[link.index].rules > 0 {
      guard !isCut(link) else { return nil }
      var fate: Fate = .pass
      for entry in installed where fate == .pass && entry.links[link.index] {
        var rule: any PacketRule = entry.rule
        fate = rule.judge(Packet(link: link, sentAt: now, bytes: 0), &random)
      }
      if fate == .drop { return nil }
      if case .delay(let delay) = fate { sum = sum + max(.zero, delay) }
    }
    return sum
  }

  /// Forks the random number generators, so that later latencies, losses and rule decisions differ
  /// from those of the original run.
  mutating func branch(_ number: UInt64) {
    random.branch(number)
    for place in installed.indices { installed[place].random.branch(number) }
  }

  /// Drops the packets that a region had queued when it lost power. Packets in flight still arrive.
  mutating func loseQueues(of region: Int, at now: Instant) {
    for to in 0..<regions { links[link(from: region, to: to).index].loseQueue(at: now) }
  }

  /// Returns whether a packet was queued on a link but never left.
  @inline(__always) mutating func neverLeft(_ number: UInt32, over id: Link.ID) -> Bool {
    guard !links[id.index].lost.isEmpty else { return false }
    guard links[id.index].lost.contains(where: { $0.contains(number) }) else { return false }
    links[id.index].dropped += 1
    return true
  }

  /// Returns whether an arriving packet is dropped, because a partition began while it was in
  /// flight.
  mutating func loses(arrivingOver id: Link.ID, at now: Instant) -> Bool {
    guard links[id.index].cuts > 0 else { return false }
    links[id.index].dropped += 1
    for rule in installed where rule.rule.isCut && rule.links[id.index] {
      effects[IntegerKey(rule.fault), default: 0] += 1
      break
    }
    return true
  }

  @inline(never) private mutating func judge(_ bytes: Int, over link: Link.ID, at now: Instant)
    -> Fate
  {
    let packet = Packet(link: link, sentAt: now, bytes: bytes, label: label)
    for place in installed.indices where installed[place].links[packet.link.index] {
      var random = installed[place].random
      let fate = installed[place].rule.judge(packet, &random)
      installed[place].random = random
      guard fate != .pass else { continue }
      effects[IntegerKey(installed[place].fault), default: 0] += 1
      return fate
    }
    return .pass
  }
}
