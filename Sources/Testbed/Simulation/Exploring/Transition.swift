// The effect of one input on one region. A system has millions of states but a region has only a
// few thousand, so the same message often reaches the same machine state. The result is computed
// once and shared by all system states. This is local transition caching (Blom, van de Pol and
// Weber, "LTSmin: Distributed and Symbolic Reachability", 2010, section 2).

import Histories

/// A machine's state after an input, and the input's effects.
@usableFromInline final class Transition<Member: Replica & Hashable> {
  @usableFromInline let machine: MachineState<Member>
  @usableFromInline let sent: [Flight<Member.Message>]
  @usableFromInline let replies: [(request: Request.ID, outcome: Outcome)]
  /// A strategy bug or a violated invariant that the input revealed.
  @usableFromInline let bug: String?

  @inlinable init(
    to machine: MachineState<Member>, sent: [Flight<Member.Message>],
    replies: [(request: Request.ID, outcome: Outcome)], bug: String?
  ) {
    self.machine = machine
    self.sent = sent
    self.replies = replies
    self.bug = bug
  }

  /// Returns whether the transition leaves the machine's state unchanged, and has no effects.
  @inlinable func isIdle(on before: MachineState<Member>) -> Bool {
    sent.isEmpty && replies.isEmpty && bug == nil && machine.fingerprint == before.fingerprint
  }
}

extension StateSpace {
  /// Returns the transition that the delivery of the message at `place` causes.
  @inlinable func delivery(_ place: Int, in state: State) -> Transition<Member> {
    let flight = state.flights[place]
    let region = flight.content.to.index
    let (machine, now) = (state.machines[region], state.clocks[region])
    // The key includes the random number generator's state, so that a schedule's result does not
    // depend on the states visited earlier.
    let key =
      machine.fingerprint &+ flight.fingerprint &* 0x9fb2_1c65_1e98_df25
      &+ (machine.random.s0 ^ UInt64(bitPattern: now.nanoseconds)) &* 0xc2b2_ae3d_27d4_eb4f
    let slot = Int(truncatingIfNeeded: key >> 32) & (deliveries.count - 1)
    if deliveries[slot].key == key, let known = deliveries[slot].transition { return known }
    let transition = transition(of: machine, at: now) {
      $0.receive(flight.content.message, from: flight.content.from, &$1)
    }
    deliveries[slot] = (key, transition)
    return transition
  }

  /// Runs one input on a machine's replica, as a batch of its own.
  @inlinable func transition(
    of before: MachineState<Member>, at now: Instant,
    _ input: (inout Member, inout Node<Member.Message>) -> Void
  ) -> Transition<Member> {
    let region = before.region
    let (store, host) = (stores[region], hosts[region].pointer)
    host.pointee.replica = before.replica
    host.pointee.node.random = before.random
    store.tables = before.tables
    host.pointee.carryOut(at: now, input)
    defer { host.pointee.forgetEffects() }
    let replica = host.pointee.replica.take() ?? before.replica
    let broken = Member.brokenInvariant(
      from: before.replica.invariantState, to: replica.invariantState)
    var alarms = before.alarms
    for timer in host.pointee.node.timers {
      let at = now + timer.after
      let place = alarms.firstIndex { $0.at > at } ?? alarms.count
      alarms.insert(MachineState<Member>.Alarm(timer.timer, at: at), at: place)
    }
    var sent: [Flight<Member.Message>] = []
    for outgoing in host.pointee.node.outgoing {
      var rest = outgoing.to
      while rest != 0 {
        let receiver = Region.ID(rest.trailingZeroBitCount)
        sent.append(Flight(outgoing.message, from: Region.ID(region), to: receiver))
        rest &= rest - 1
        if receiver.index != region { hasSentMessage = true }
      }
    }
    if changedRegions >> region & 1 == 0, store.tables != before.tables {
      changedRegions |= 1 << region
    }
    return Transition(
      to: MachineState(region, replica, store.tables, alarms, host.pointee.node.random),
      sent: sent, replies: host.pointee.node.replies.isEmpty ? [] : host.pointee.node.replies,
      bug: broken.map { "the strategy violates an invariant: \($0)" }
        ?? host.pointee.node.strategyBugs.first)
  }
}
