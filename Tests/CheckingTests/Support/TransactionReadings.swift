// Transactions whose written values repeat are one of several histories in which they do not: one for each way to choose
// whose write each read saw. So the axioms, which speak of who read from whom, are tried on each.

import Checking

@testable import Histories

extension History {
  /// The same transactions over registers with a value of its own for each write, in all ways that fit what was read;
  /// nil if there are too many. What nobody wrote stays as it is.
  func readings(atMost most: Int) -> [History]? {
    let owners = (0..<count).flatMap { row in
      places(of: row).map { (place: $0, row: row) }
    }
    let writes = owners.filter { steps[$0.place].function == .write }
    var plain = self
    for write in writes { plain.steps[write.place].value = 1_000 + ValueID(write.place) }
    var found = [plain]
    for read in owners where steps[read.place].function == .read && completions[read.row] == .ok {
      let seen = steps[read.place]
      let isNothing = seen.shape == .none || seen.value == History.nothing
      var sources: [Int?] = writes.filter { write in
        let wrote = steps[write.place]
        return completions[write.row] != .fail && wrote.key == seen.key
          && (isNothing ? wrote.value == History.nothing : wrote.value == seen.value)
      }.map(\.place)
      if isNothing { sources.append(nil) }
      guard !sources.isEmpty else { continue }
      guard found.count * sources.count <= most else { return nil }
      found = found.flatMap { history in
        sources.map { source in
          var history = history
          history.steps[read.place].shape = source == nil ? .none : .scalar
          history.steps[read.place].value = source.map { 1_000 + ValueID($0) } ?? 0
          return history
        }
      }
    }
    return found
  }
}
