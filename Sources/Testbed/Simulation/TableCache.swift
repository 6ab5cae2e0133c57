// Lets a strategy read a large set or list without scanning its rows each time. A cache is never part of a replica's state: it is
// a function of the rows, and a new one gives the same answers.

/// Values that are computed from the rows of one table. A cache starts empty, loads what it is asked for, and is then told of
/// every change to the table.
package protocol TableCache: AnyObject {
  init()
  /// A row was stored, or deleted if `columns` is nil. `store` has the change already.
  func update(_ table: Table, _ key: Row, _ columns: Row?, in store: any Store)
}

extension Store {
  /// The cache that a simulation keeps for a table. Other stores give a new one each time.
  package func cache<Cache: TableCache>(_ type: Cache.Type, of table: Table) -> Cache {
    guard Self.self == ObservedStore.self else { return Cache() }
    return unsafeDowncast(self, to: ObservedStore.self).keptCache(of: table) ?? Cache()
  }
}
