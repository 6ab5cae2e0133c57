// A schedule as a word that one can copy, so that what took a search to find is there again at once: "q0m2t1" (as Shuttle, the
// concurrency tester, has it).

import Histories

/// Steps, each a letter and a number: a client asks (q), a message arrives (m) or does and stays on its way (c), a region's timers go
/// off (t), a region crashes and starts again (r).
@usableFromInline package struct WrittenSchedule: Sendable {
  private static let letters: [(letter: Character, kind: Choice.Kind)] = [
    ("q", .question), ("m", .message), ("c", .copy), ("t", .timers), ("r", .restart),
  ]

  @usableFromInline let choices: [Choice]

  @usableFromInline init(_ choices: [Choice]) { self.choices = choices }

  /// Nil if it is none.
  package init?(_ text: Substring) {
    var choices: [Choice] = []
    var rest = text
    while let first = rest.popFirst() {
      let digits = rest.prefix { $0.isASCII && $0.isNumber }
      guard let kind = Self.letters.first(where: { $0.letter == first })?.kind,
        let place = Int32(digits)
      else { return nil }
      choices.append(Choice(kind, Int(place)))
      rest = rest.dropFirst(digits.count)
    }
    self.choices = choices
  }

  package var text: String {
    choices.map { choice in
      let letter = Self.letters.first { $0.kind == choice.kind }?.letter ?? "?"
      return "\(letter)\(choice.place)"
    }.joined()
  }

  /// What has to be allowed for it.
  @usableFromInline var limits: ExplorationPlan.Limits {
    func count(_ kind: Choice.Kind) -> Int { choices.count { $0.kind == kind } }
    var limits = ExplorationPlan.Limits()
    (limits.timeouts, limits.crashes) = (count(.timers), count(.restart))
    limits.copies = count(.copy)
    return limits
  }
}

extension StateSpace {
  /// Takes its steps, as far as they are possible, and reads everything at the end.
  @inlinable func follow(_ schedule: WrittenSchedule, from first: State) -> Exploration {
    var (state, judged) = (first, FingerprintSet())
    state.left = schedule.limits
    let start = state
    func end(_ ending: Exploration.Ending, after steps: Int, read: Int = 0) -> Exploration {
      Exploration(
        ending, states: steps, depth: steps, served: state.conversation.served, read: read)
    }
    for (number, choice) in schedule.choices.enumerated() {
      guard isPossible(choice, in: state), let next = self.state(after: state, choice) else {
        return end(.interrupted, after: number)
      }
      state = next
      if let what = objection(to: state, &judged) {
        let taken = Array(schedule.choices[...number])
        return end(.violation(violation(what, start, taken, state.conversation)), after: number + 1)
      }
    }
    let count = schedule.choices.count
    guard let conversation = conversationAtRest(after: state) else {
      return end(.sampled, after: count)
    }
    guard let what = plan.objection(conversation, true) else {
      return end(.sampled, after: count, read: 1)
    }
    return end(
      .violation(violation(what, start, schedule.choices, conversation, isAtRest: true)),
      after: count, read: 1)
  }

  @inlinable func isPossible(_ choice: Choice, in state: State) -> Bool {
    let place = Int(choice.place)
    return switch choice.kind {
    case .question:
      place < plan.clients.count && !state.conversation.isWaiting(place)
        && Int(state.conversation.asked[place]) < plan.clients[place].program.count
    case .message, .copy: place < state.flights.count
    case .timers, .restart: place < state.machines.count
    }
  }

  /// What is wrong after some steps.
  @inlinable func violation(
    _ what: String, _ first: State, _ path: [Choice], _ conversation: Conversation,
    isAtRest: Bool = false
  ) -> Exploration.Violation {
    Exploration.Violation(
      what, steps(from: first, path), WrittenSchedule(path), conversation, isAtRest: isAtRest)
  }
}
