// A state of the whole system: what each region is in, what is on its way, and what clients have heard.
//
// States share what a step leaves as it was, so that one costs little more than the region that has changed.

import Histories

/// A region's machine between two inputs.
@usableFromInline final class MachineState<Member: Replica & Hashable> {
  /// A timer that it has set, and when it goes off.
  @usableFromInline struct Alarm {
    @usableFromInline let timer: TimerID
    @usableFromInline let at: Instant

    @usableFromInline init(_ timer: TimerID, at: Instant) {
      self.timer = timer
      self.at = at
    }
  }

  @usableFromInline let region: Int
  @usableFromInline let replica: Member
  @usableFromInline let tables: [SortedRows]
  /// The next one first.
  @usableFromInline let alarms: [Alarm]
  /// Not part of what states are compared by: chance is drawn once, and mostly says how long somebody waits.
  @usableFromInline let random: Random

  /// Equal for machines that do the same from now on.
  @usableFromInline lazy var fingerprint: UInt64 = {
    var hasher = Hasher()
    hasher.combine(region)
    hasher.combine(replica)
    for table in tables { hasher.combine(table) }
    for alarm in alarms {
      hasher.combine(alarm.timer)
      hasher.combine(alarm.at)
    }
    return UInt64(bitPattern: Int64(hasher.finalize()))
  }()

  /// What can be seen of it from far away: its role, what it still has to do, and how many rows it has.
  @usableFromInline lazy var look: Int = {
    var hasher = Hasher()
    hasher.combine(replica.isPrimary)
    hasher.combine(replica.unfinished)
    for table in tables { hasher.combine(table.count) }
    return hasher.finalize()
  }()

  @inlinable init(
    _ region: Int, _ replica: Member, _ tables: [SortedRows], _ alarms: [Alarm], _ random: Random
  ) {
    self.region = region
    self.replica = replica
    self.tables = tables
    self.alarms = alarms
    self.random = random
  }
}

/// A message on its way. One that is lost is one that never arrives.
@usableFromInline struct Flight<Message: Payload> {
  @usableFromInline final class Content {
    @usableFromInline let message: Message
    @usableFromInline let from: Region.ID
    @usableFromInline let to: Region.ID

    @inlinable init(_ message: Message, from: Region.ID, to: Region.ID) {
      self.message = message
      self.from = from
      self.to = to
    }
  }

  @usableFromInline let content: Content
  @usableFromInline let fingerprint: UInt64

  @inlinable init(_ message: Message, from: Region.ID, to: Region.ID) {
    content = Content(message, from: from, to: to)
    var hasher = Hasher()
    hasher.combine(message)
    hasher.combine(from)
    hasher.combine(to)
    fingerprint = UInt64(bitPattern: Int64(hasher.finalize()))
  }
}

/// What may come next.
@usableFromInline struct Choice: Sendable {
  @usableFromInline enum Kind: UInt8, Sendable { case question, message, copy, timers, restart }
  @usableFromInline let kind: Kind
  /// A client, a place among the messages on their way, or a region.
  @usableFromInline let place: Int32

  @inlinable init(_ kind: Kind, _ place: Int) {
    self.kind = kind
    self.place = Int32(truncatingIfNeeded: place)
  }
}

@usableFromInline struct SystemState<Member: Replica & Hashable> {
  /// By region.
  @usableFromInline var machines: [MachineState<Member>]
  /// What their clocks show.
  @usableFromInline var clocks: [Instant]
  @usableFromInline var flights: [Flight<Member.Message>] = []
  /// The sum of their fingerprints.
  @usableFromInline var underWay: UInt64 = 0
  @usableFromInline var conversation: Conversation
  /// What may still happen.
  @usableFromInline var left: ExplorationPlan.Limits

  @usableFromInline init(
    _ machines: [MachineState<Member>], _ conversation: Conversation, _ left: ExplorationPlan.Limits
  ) {
    self.machines = machines
    clocks = Array(repeating: .zero, count: machines.count)
    self.conversation = conversation
    self.left = left
  }

  @inlinable mutating func send(_ flight: Flight<Member.Message>) {
    underWay &+= flight.fingerprint
    flights.append(flight)
  }

  /// Takes away the message at a place, with room for others that its arrival may bring.
  @inlinable mutating func receive(at place: Int) {
    underWay &-= flights[place].fingerprint
    var rest: [Flight<Member.Message>] = []
    rest.reserveCapacity(flights.count + machines.count)
    rest += flights[..<place]
    rest += flights[(place + 1)...]
    flights = rest
  }

  /// Takes away some of the last messages.
  ///
  /// - Parameters:
  ///   - old: So many were there before, and stay.
  ///   - isLost: Whether one of the others is gone.
  @inlinable mutating func lose(
    sentAfter old: Int, where isLost: (Flight<Member.Message>.Content) -> Bool
  ) {
    for place in (old..<flights.count).reversed() where isLost(flights[place].content) {
      receive(at: place)
    }
  }

  /// Equal for states in which all regions look the same, and clients have got as far.
  @inlinable var look: UInt64 {
    var hasher = Hasher()
    for machine in machines { hasher.combine(machine.look) }
    hasher.combine(conversation.asked)
    hasher.combine(conversation.answered)
    return UInt64(bitPattern: Int64(hasher.finalize()))
  }

  /// Equal for equal states, whatever order messages were sent in.
  @inlinable var fingerprint: UInt64 { fingerprint(machinesChangedBy: 0, underWay) }

  /// That of the state after the message at a place has arrived, if no client hears anything by it.
  @inlinable func fingerprint(after transition: Transition<Member>, of place: Int) -> UInt64 {
    let machine = transition.machine
    return fingerprint(
      machinesChangedBy: machine.fingerprint &- machines[machine.region].fingerprint,
      transition.sent.reduce(underWay &- flights[place].fingerprint) { $0 &+ $1.fingerprint })
  }

  @inlinable func fingerprint(machinesChangedBy change: UInt64, _ underWay: UInt64) -> UInt64 {
    var sum = conversation.fingerprint &+ change
    for machine in machines { sum &+= machine.fingerprint }
    // What is on its way must not be taken for a part of a machine.
    sum ^= underWay &* 0x9fb2_1c65_1e98_df25
    for now in clocks {
      sum = (sum ^ UInt64(bitPattern: now.nanoseconds)) &* 0xc2b2_ae3d_27d4_eb4f
    }
    sum &+= UInt64(left.timeouts) << 16 | UInt64(left.crashes) << 8 | UInt64(left.copies)
    sum = (sum ^ sum >> 32) &* 0xd6e8_feb8_6659_fd93
    return sum ^ sum >> 32
  }
}
