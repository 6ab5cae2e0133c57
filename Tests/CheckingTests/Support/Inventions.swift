// Whether somebody read what nobody wrote, found by looking for each value that was read at all that was done.

import Checking
import Histories

extension History {
  /// Whether a read returned what no operation put there, not even one that failed. Locks give out numbers of their own.
  func hasInvention(_ facts: Facts) -> Bool {
    guard !functions.contains(.acquire), !functions.contains(.transaction) else { return false }
    return (0..<count).contains { read in
      let isAnswer = [.read, .dequeue, .compareAndSet].contains(functions[read])
      guard isAnswer, completions[read] == .ok else { return false }
      return contents(of: read, asRead: true).contains {
        $0 != facts.initial && !isExplained($0, by: read, facts)
      }
    }
  }

  /// What a row wrote, or read; a compare-and-set does both.
  private func contents(of row: Int, asRead: Bool = false) -> [ValueID] {
    if asRead, functions[row] == .compareAndSet { return [expected(of: row)] }
    return switch shapes[row] {
    case .scalar: [values[row]]
    case .list: Array(list(of: row))
    default: []
    }
  }

  private func isExplained(_ value: ValueID, by read: Int, _ facts: Facts) -> Bool {
    let changes = (0..<count).filter {
      keys[$0] == keys[read] && $0 != read && functions[$0] != .read && functions[$0] != .dequeue
    }
    guard changes.contains(where: { functions[$0] == .increment }) else {
      return changes.contains { contents(of: $0).contains(value) }
        || changes.isEmpty && value == ValueID(facts.counterStart)
    }
    return (0..<(1 << changes.count)).contains { choice in
      let chosen = changes.indices.filter { choice >> $0 & 1 == 1 }
      return chosen.reduce(ValueID(facts.counterStart)) { $0 + values[changes[$1]] } == value
    }
  }
}
