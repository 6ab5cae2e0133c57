// A history whose written values repeat is one of several in which they do not: one for each way to choose whose write
// each read saw. So what is defined for values that differ is defined for all.

import Histories

extension Array where Element == Entry {
  /// The same operations with a value of its own for each write, in all ways that fit what was read. What a
  /// compare-and-set expected is left out.
  var readings: [[Entry]] {
    func own(_ write: Int) -> ValueID { ValueID(1_000 + write) }
    var found: [[Entry]] = [self]
    for place in indices where self[place].function != .read {
      found[0][place].function = .write
      found[0][place].value = own(place)
    }
    for place in indices where self[place].function == .read && self[place].shape == .scalar {
      let writes = indices.filter {
        self[$0].function != .read && self[$0].key == self[place].key
          && self[$0].value == self[place].value
      }
      let done = writes.filter { self[$0].completion != .fail }
      let sources = done.isEmpty ? writes : done
      guard !sources.isEmpty else { continue }
      found = found.flatMap { entries in
        sources.map { write in
          var entries = entries
          entries[place].value = own(write)
          return entries
        }
      }
    }
    return found
  }

  /// Whether somebody read what nobody wrote.
  var arePhantom: Bool {
    contains { read in
      read.function == .read && read.completion == .ok && read.shape == .scalar
        && !contains {
          $0.function != .read && $0.key == read.key && $0.value == read.value
        }
    }
  }
}
