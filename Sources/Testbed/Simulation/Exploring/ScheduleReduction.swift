// A random schedule has much in it that does not matter. What is left here are steps none of which can be left out (Zeller and
// Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002, section 3).

import Histories

/// A step that can be taken in other states, too, where something like it is possible.
@usableFromInline struct Move<Message: Payload> {
  @usableFromInline let choice: Choice
  /// The message that arrives.
  @usableFromInline let flight: Flight<Message>?

  @inlinable init<Member>(_ choice: Choice, in state: SystemState<Member>)
  where Member.Message == Message {
    self.choice = choice
    flight =
      choice.kind == .message || choice.kind == .copy ? state.flights[Int(choice.place)] : nil
  }

  /// The same step in another state; nil if there is nothing like it. In place of a message that is not there the last one
  /// comes that differs from it in numbers alone, as those of an earlier view do.
  @inlinable func choice<Member>(in state: SystemState<Member>) -> Choice?
  where Member.Message == Message {
    guard let flight else {
      let isWaiting = choice.kind == .question && state.conversation.isWaiting(Int(choice.place))
      return isWaiting ? nil : choice
    }
    let place =
      state.flights.firstIndex { $0.fingerprint == flight.fingerprint }
      ?? state.flights.lastIndex {
        $0.content.from == flight.content.from && $0.content.to == flight.content.to
          && Self.outline($0) == Self.outline(flight)
      }
    return place.map { Choice(choice.kind, $0) }
  }

  @inlinable static func outline(_ flight: Flight<Message>) -> String {
    flight.content.message.label.filter { !$0.isNumber }
  }
}

extension StateSpace {
  /// The same violation, or another, with fewer steps.
  ///
  /// - Parameter isAtRest: Whether it shows only once everything has arrived.
  @inlinable func reduced(
    _ moves: [Move<Member.Message>], from first: State, isAtRest: Bool
  ) -> Exploration.Violation {
    guard var best = failure(of: moves, from: first, isAtRest: isAtRest) else {
      preconditionFailure("a schedule does not repeat")
    }
    // Stretches of every length, the longest first: a view change that leads nowhere is several steps.
    var length = best.moves.count
    while length > 0 {
      let before = best.moves.count
      var start = 0
      while start + length <= best.moves.count {
        var fewer = best.moves
        fewer.removeSubrange(start..<start + length)
        if let failure = failure(of: fewer, from: first, isAtRest: isAtRest),
          failure.moves.count < best.moves.count
        {
          best = failure
        } else {
          start += max(1, length / 4)
        }
      }
      // Single steps until none can be left out: without a later one an earlier one may be of no use.
      if length > 1 || best.moves.count == before {
        length = min(length - max(1, length / 8), best.moves.count)
      }
    }
    return violation(
      best.what, first, best.moves.map(\.choice), best.conversation, isAtRest: best.isAtRest)
  }

  /// Takes those steps that are possible, until something is wrong.
  ///
  /// - Returns: What that is, with the steps that were taken; nil if nothing is.
  @inlinable func failure(
    of moves: [Move<Member.Message>], from first: State, isAtRest: Bool
  ) -> (what: String, moves: [Move<Member.Message>], conversation: Conversation, isAtRest: Bool)? {
    var (state, judged) = (first, FingerprintSet())
    var taken: [Move<Member.Message>] = []
    for move in moves {
      guard let choice = move.choice(in: state), let next = self.state(after: state, choice) else {
        continue
      }
      taken.append(Move(choice, in: state))
      state = next
      if let what = objection(to: state, &judged) {
        return (what, taken, state.conversation, false)
      }
    }
    guard isAtRest, let conversation = conversationAtRest(after: state) else { return nil }
    return plan.objection(conversation, true).map { ($0, taken, conversation, true) }
  }
}
