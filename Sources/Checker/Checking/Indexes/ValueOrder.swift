// Sets of values are kept as sorted arrays. Their order is that of their ids: the same on every machine, ascending for
// plain integers, and without a meaning beyond that. So `ValueID` is not `Comparable`, and who sorts says so.

import Histories

extension Sequence<ValueID> {
  /// In the order of their ids.
  package func sortedByID() -> [ValueID] { sorted { $0.code < $1.code } }
}

extension [ValueID] {
  /// Where a value is, or would be, among values that are sorted by id.
  func place(of value: ValueID) -> Int { partition { $0.code >= value.code } }
}
