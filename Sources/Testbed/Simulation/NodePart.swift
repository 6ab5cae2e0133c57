// A replica that is made of several: each part is a replica of its own, with a store and messages of
// its own, on the same machine. It has a node that borrows the machine's time, and whose effects
// become effects of the whole: so one consensus can be written once and run many times in a region.

import Histories

extension Node {
  /// Returns a child node for a component of this replica that has its own message type, such as one shard's consensus
  /// group.
  package func part<Inner: Payload>(on store: any Store, _ random: Random) -> Node<Inner> {
    var part = Node<Inner>(
      region: region, topology: topology, store: store, random: random, clock: clock)
    part.disksReplaced = disksReplaced
    (part.occupancy, part.stream) = (occupancy, occupancy?.addStream() ?? 0)
    return part
  }

  /// Copies this node's time and link congestion to a child node. Call it before the component handles an input.
  @inlinable package func lendTime<Inner>(to part: inout Node<Inner>) {
    part.trueNow = trueNow
    part.clock = clock
    part.takesNotes = takesNotes
    part.queueingDelays = queueingDelays
  }

  /// Moves a child node's pending effects to this node. Call it after the component has handled an input.
  ///
  /// - Parameters:
  ///   - part: The child node, whose effects are cleared.
  ///   - wrap: Converts a message of the component to a message of this replica.
  ///   - name: Converts a timer of the component to a timer of this replica.
  @inlinable package mutating func adopt<Inner>(
    _ part: inout Node<Inner>, wrap: (Inner) -> Message, name: (TimerID) -> TimerID
  ) {
    // Most inputs cause few kinds of effects, and appending an empty array is not free.
    if !part.outgoing.isEmpty {
      for place in part.outgoing.indices {
        outgoing.append(Outgoing(wrap(part.outgoing[place].message), part.outgoing[place].to))
      }
      part.outgoing.removeAll(keepingCapacity: true)
    }
    if !part.timers.isEmpty {
      for timer in part.timers { timers.append((name(timer.timer), timer.after)) }
      part.timers.removeAll(keepingCapacity: true)
    }
    if !part.replies.isEmpty {
      replies += part.replies
      part.replies.removeAll(keepingCapacity: true)
    }
    if !part.strategyBugs.isEmpty {
      strategyBugs += part.strategyBugs
      part.strategyBugs.removeAll(keepingCapacity: true)
    }
    if takesNotes {
      notes += part.notes
      part.notes = []
    }
    if !part.succession.isEmpty {
      succession.append(part.succession)
      part.succession = Succession()
    }
    for place in part.tallies.indices where part.tallies[place] != 0 {
      tallies[place] += part.tallies[place]
      part.tallies[place] = 0
    }
    counted |= part.counted
    if !part.marks.isEmpty { marks.merge(part.marks) { first, _ in first } }
    clockReadings += part.clockReadings
    clockError = max(clockError, part.clockError)
    part.clockReadings = 0
  }
}
