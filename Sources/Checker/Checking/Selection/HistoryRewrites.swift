// Rewrites of a history that a workload or an option asks for, before any checker sees it.

import Histories

extension History {
  /// The history with each read of a map of counters split into one read for each counter.
  var withMapReadsSplit: History {
    guard shapes.contains(.map) else { return self }
    var split = part([])
    for row in 0..<count {
      var entry = self[row]
      guard entry.function == .read, entry.shape == .map else {
        if entry.shape == .steps {
          (entry.value, entry.extra) = split.store(steps: Array(steps(of: row)))
        }
        split.append(entry, for: row, of: self)
        continue
      }
      let pairs = Array(list(of: row))
      for place in stride(from: 0, to: pairs.count, by: 2) {
        (entry.key, entry.value, entry.extra) = (pairs[place].account, pairs[place + 1], 0)
        entry.shape = entry.value == History.nothing ? .none : .scalar
        split.append(entry, for: row, of: self)
      }
    }
    return split
  }

  /// The history in which reads of nil constrain nothing. Such a read fails, or is removed from its transaction.
  var withEmptyReadsDiscarded: History {
    var other = withoutRows
    for row in 0..<count {
      var entry = self[row]
      if entry.shape == .steps {
        (entry.value, entry.extra) = other.store(
          steps: steps(of: row).filter { $0.function != .read || $0.shape != .none })
      } else if entry.function == .read, entry.shape == .none, entry.completion == .ok {
        entry.completion = .fail
      }
      other.append(entry)
    }
    return other
  }
}
