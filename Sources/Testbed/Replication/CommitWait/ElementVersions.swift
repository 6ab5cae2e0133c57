// Whether an element was in a set at some timestamp, without a scan of all versions of the set.

import Histories
import Simulation

extension CommitWait {
  /// The cache of a shard's `versions`: the inserts and removes of each element.
  final class ElementVersions: TableCache {
    private struct Event {
      let timestamp: Int64
      /// The position among the changes of one timestamp.
      let step: Int64
      let isInsert: Bool
    }

    private var sets: [Int64: [Datum: [Event]]] = [:]

    /// When an element had last been inserted at a timestamp. Nil if it was not in the set then.
    func insertion(of element: Datum, in key: Int64, at timestamp: Int64, _ store: any Store)
      -> Int64?
    {
      if sets.index(forKey: key) == nil {
        sets[key] = [:]
        for row in store.rows(Tables.versions, prefix: [key]) { add(row) }
      }
      let earlier = sets[key]?[element]?.filter { $0.timestamp <= timestamp }
      let last = earlier?.max { ($0.timestamp, $0.step) < ($1.timestamp, $1.step) }
      return last?.isInsert == true ? last?.timestamp : nil
    }

    func update(_ table: Table, _ key: Row, _ columns: Row?, in store: any Store) {
      if let columns { add(key + columns) } else { sets[key[0]] = nil }
    }

    private func add(_ row: Row) {
      let kind = Change.Kind(rawValue: row[3])
      guard kind == .insert || kind == .remove else { return }
      sets[row[0]]?[row[datum: 4], default: []].append(
        Event(timestamp: -row[1], step: -row[2], isInsert: kind == .insert))
    }
  }
}
