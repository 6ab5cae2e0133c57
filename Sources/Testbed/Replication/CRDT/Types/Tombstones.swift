// The rows of a table that garbage collection may delete, so that it does not scan the others.

import Simulation

extension CRDT {
  /// The keys of the rows that meet a condition. They are loaded when first asked for.
  struct Tombstones {
    private let isCandidate: (_ row: Row) -> Bool
    private var keys: Set<Row>?

    init(where isCandidate: @escaping (_ row: Row) -> Bool) { self.isCandidate = isCandidate }

    /// In key order.
    mutating func keys(of table: Table, in store: any Store) -> [Row] {
      let found = keys ?? Set(store.rows(table).filter(isCandidate).map(table.key(of:)))
      keys = found
      return found.sorted()
    }

    mutating func update(_ key: Row, _ columns: Row?) {
      if let columns, isCandidate(key + columns) {
        keys?.insert(key)
      } else if keys?.isEmpty == false {
        keys?.remove(key)
      }
    }
  }
}
