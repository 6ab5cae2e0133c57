// Breadth-first search of all states, so the first violation found has the fewest steps. The search
// does not visit a state twice (Clarke, Grumberg and Peled, "Model Checking", 1999, section 2.2).

import Histories

/// A state's parent, and the step that leads from the parent to the state.
@usableFromInline struct Origin {
  @usableFromInline let parent: UInt32
  @usableFromInline let choice: Choice

  @inlinable init(_ parent: Int, _ choice: Choice) {
    self.parent = UInt32(truncatingIfNeeded: parent)
    self.choice = choice
  }
}

extension StateSpace {
  /// Visits all reachable states. Stops at the first violation, at the state limit, or on an
  /// interrupt.
  @inlinable func searchBreadthFirst(from first: State) -> Exploration {
    var seen = FingerprintSet()
    _ = seen.insert(first.fingerprint)
    var origins = [Origin(0, Choice(.question, 0))]
    var judged = FingerprintSet()
    var level = [(state: first, number: 0)]
    var choices: [Choice] = []
    var (depth, served) = (0, 0)
    func end(_ ending: Exploration.Ending) -> Exploration {
      Exploration(ending, states: seen.count, depth: depth, served: served)
    }
    while !level.isEmpty {
      var next: [(state: State, number: Int)] = []
      // Removing each state as it is expanded frees memory for its successors.
      while let (state, number) = level.popLast() {
        choices.removeAll(keepingCapacity: true)
        appendChoices(of: state, to: &choices)
        for choice in choices where mayBeNew(after: state, choice, seen) {
          guard let successor = self.state(after: state, choice) else { continue }
          guard seen.insert(successor.fingerprint) || bug != nil else { continue }
          origins.append(Origin(number, choice))
          served = max(served, successor.conversation.served)
          if let what = objection(to: successor, &judged) {
            depth += 1
            let path = path(to: origins.count - 1, origins)
            return end(.violation(violation(what, first, path, successor.conversation)))
          }
          next.append((successor, origins.count - 1))
        }
        if seen.count >= plan.mostStates || number & 0xff == 0 && plan.isInterrupted() {
          return end(.interrupted)
        }
      }
      if !next.isEmpty { depth += 1 }
      level = next
    }
    return end(.complete)
  }

  /// Returns false if a step is known to reach a visited state, without building that state.
  /// Deliveries to different regions commute, so most reach a state that another order has reached.
  @inlinable func mayBeNew(after state: State, _ choice: Choice, _ seen: FingerprintSet) -> Bool {
    guard choice.kind == .message else { return true }
    let transition = delivery(Int(choice.place), in: state)
    guard transition.replies.isEmpty, transition.bug == nil else { return true }
    return !transition.isIdle(on: state.machines[transition.machine.region])
      && !seen.contains(state.fingerprint(after: transition, of: Int(choice.place)))
  }

  @inlinable func path(to number: Int, _ origins: [Origin]) -> [Choice] {
    var path: [Choice] = []
    var place = number
    while place > 0 {
      path.append(origins[place].choice)
      place = Int(origins[place].parent)
    }
    return path.reversed()
  }
}
