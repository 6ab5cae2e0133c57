// A replica's only access to its environment: the clocks, the random number generator, the store,
// and buffers for effects. The node releases no effect until the batch that caused it is durable.

import Histories

/// A replica's interface to its server, with the database, the clocks, the network and the timers.
public struct Node<Message: Payload> {
  /// This region.
  public let region: Region.ID
  /// All regions of the run.
  public let topology: Topology
  /// The database of this region; every batch is one transaction.
  public let store: any Store
  /// This replica's seeded random number generator.
  public var random: Random
  /// The number of times that this server's damaged disk was replaced with an empty one. The count survives the loss of
  /// the disk.
  public internal(set) var disksReplaced = 0

  private let otherRegions: [Region.ID]
  @usableFromInline var trueNow = Instant.zero
  @usableFromInline var clock: Clock
  @usableFromInline var clockReadings = 0
  /// The largest error of any reading of the wall clock.
  @usableFromInline var clockError = Duration.zero
  @usableFromInline var outgoing: [Outgoing] = []
  @usableFromInline var replies: [(request: Request.ID, outcome: Outcome)] = []
  @usableFromInline var timers: [(timer: TimerID, after: Duration)] = []
  /// Whether the replica has ignored an operator's command. Faults that send commands are then
  /// reported as having no effect.
  @usableFromInline package var ignoresOrders = false
  /// All membership changes that have been ordered so far, in the operator's order. The list
  /// accompanies each command to a ring.
  @usableFromInline package var memberOrders: [Command] = []
  /// Whether the replica has obeyed an operator's command that is unsafe. Only convergence is
  /// promised after such a command.
  @usableFromInline package var isForced: Bool = false
  @usableFromInline package var linkLog: LinkLog = LinkLog()
  /// For each shard, the last position that monitoring saw a primary acknowledge. It is set only if
  /// the strategy needs monitoring.
  @usableFromInline package var monitoredPositions: [Int: Version] = [:]
  /// For each region, the time that messages wait for bandwidth. Empty if no link has a limit.
  @usableFromInline var queueingDelays: [Duration] = []
  /// A bit mask of the peers to which a connection would hang. It is set only if the strategy needs
  /// it.
  @usableFromInline package var silentPeers: UInt64 = 0
  /// Meters the replica's locks and windows. Nil unless the run measures capacity.
  @usableFromInline package var occupancy: Occupancy?
  /// The number that distinguishes this component's windows from those of the replica's other
  /// components.
  package internal(set) var stream: Int = 0
  /// The strategy bugs that were detected, such as illegal actions and failed assertions.
  @usableFromInline var strategyBugs: [String] = []
  /// Whether the run records notes. `notes` holds the notes of the current input.
  @usableFromInline var takesNotes = false
  @usableFromInline var notes: [String] = []
  /// The changes of primary that the replica has reported.
  @usableFromInline var succession = Succession()
  @usableFromInline var tallies = [Int](repeating: 0, count: Tally.allCases.count)
  /// A bit mask of the tallies that the replica counts.
  @usableFromInline var counted = 0
  /// The coverage marks that were reached, each with the time at which it was first reached.
  @usableFromInline var marks: [String: Instant] = [:]

  @usableFromInline struct Outgoing {
    @usableFromInline var message: Message
    /// A bit mask of the receivers.
    @usableFromInline var to: UInt64
    @inlinable init(_ message: Message, _ to: UInt64) {
      self.message = message
      self.to = to
    }
  }

  @usableFromInline init(
    region: Region.ID, topology: Topology, store: any Store, random: Random, clock: Clock
  ) {
    self.region = region
    self.topology = topology
    otherRegions = topology.ids.filter { $0 != region }
    self.store = store
    self.random = random
    self.clock = clock
  }

  @usableFromInline mutating func tell(disksReplaced count: Int) { disksReplaced = count }

  /// The monotonic clock, for leases and timeouts. It can drift, but never jumps.
  public var now: Instant {
    mutating get {
      clockReadings += 1
      return clock.monotonic(at: trueNow)
    }
  }

  /// The wall clock, for timestamps. It can be skewed, and can jump.
  public var wallClock: Instant {
    mutating get {
      clockReadings += 1
      let reading = clock.wall(at: trueNow)
      clockError = max(clockError, reading - trueNow, trueNow - reading)
      return reading
    }
  }

  /// Every other region.
  public var peers: [Region.ID] { otherRegions }

  /// Sends a message to one region. A message to the node's own region has no latency or cost, but a direct call is
  /// preferable.
  @inlinable @inline(__always) public mutating func send(_ message: Message, to receiver: Region.ID)
  {
    guard receiver.index < topology.count else { return refuse(message.label, to: receiver) }
    outgoing.append(Outgoing(message, 1 << UInt64(receiver.raw)))
  }

  @usableFromInline @inline(never) mutating func refuse(_ label: String, to receiver: Region.ID) {
    strategyBugs.append(
      """
      sends \(label) to region number \(receiver.index), but there are only \(topology.count) \
      regions
      """)
  }

  /// Sends a message to every other region.
  @inlinable public mutating func broadcast(_ message: Message) {
    let all: UInt64 = topology.count == 64 ? ~0 : (1 << UInt64(topology.count)) - 1
    outgoing.append(Outgoing(message, all & ~(1 << UInt64(region.raw))))
  }

  /// Responds to a client. Respond at most once for each delivery of a request, even if a duplicated message completes
  /// it again.
  @inlinable public mutating func reply(to request: Request.ID, _ outcome: Outcome) {
    replies.append((request, outcome))
  }

  /// Sets a timer that fires once, after `delay` on this server's clock. A negative delay is a strategy bug.
  @inlinable public mutating func wake(_ timer: TimerID, after delay: Duration) {
    guard delay >= .zero, delay.nanoseconds < Int64.max / 4 else {
      strategyBugs.append("sets a timer with an out-of-range delay of \(delay)")
      return
    }
    timers.append((timer, delay))
  }

  /// Asserts an invariant. A failure is reported as a strategy bug with its region, input and seed, and makes the run's
  /// verdict unknown.
  @inlinable public mutating func assert(_ isSo: Bool, _ what: @autoclosure () -> String) {
    if !isSo { strategyBugs.append("fails an assertion: \(what())") }
  }

  /// Reports a strategy bug, given as the predicate of a sentence.
  package mutating func report(bug: String) { strategyBugs.append(bug) }

  /// Adds a note to traces (`--trace`) and message diagrams. The text is evaluated only in runs that record notes, so
  /// it must have no side effects.
  @inlinable public mutating func note(_ text: @autoclosure () -> String) {
    if takesNotes { notes.append(text()) }
  }

  /// Records that the run reached a coverage mark, such as a failed election or a truncated log. A sweep lists the
  /// marks that no run reached.
  ///
  /// - Parameter mark: One of the strategy's `marks`.
  public mutating func reach(_ mark: some RawRepresentable<String>) {
    if marks[mark.rawValue] == nil { marks[mark.rawValue] = trueNow }
  }

  /// Adds to an event counter for the report. Add 0 to have a counter reported even if its event never occurs.
  @inlinable public mutating func tally(_ event: Tally, _ count: Int = 1) {
    tallies[event.rawValue] += count
    counted |= 1 << event.rawValue
  }
}
