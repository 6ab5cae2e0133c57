// Changes to a store that the store does not get: another state of the same database to read from, made
// of the difference alone. A past state is the present one with the newest changes taken back.

import Histories
import Simulation

/// A store seen through changes of its own.
final class Overlay: SQLStore, ElementView {
  private let base: any Store
  /// By table and key: the columns that a row has here, nil if it is not there.
  private var rows: [Place: Row?] = [:]

  private struct Place: Hashable {
    let table: Int
    let key: Row
  }

  init(_ base: any Store) { self.base = base }

  var sql: (any SQLEngine)? { (base as? any SQLStore)?.sql }

  var overriddenRegisters: [Key] {
    let own = rows.keys.filter { $0.table == Objects.registers.ordinal }.map { Key($0.key[0]) }
    return own.sorted() + ((base as? any SQLStore)?.overriddenRegisters ?? [])
  }

  func get(_ table: Table, _ key: Row) -> Row? {
    if let own = rows[Place(table: table.ordinal, key: key)] { return own }
    return base.get(table, key)
  }

  func put(_ table: Table, _ key: Row, _ columns: Row) {
    rows[Place(table: table.ordinal, key: key)] = .some(columns)
  }

  func delete(_ table: Table, _ key: Row) {
    rows[Place(table: table.ordinal, key: key)] = .some(nil)
  }

  /// The elements of a set or list, from the cache of the store below. The cache has this overlay's rows only during the call.
  func cachedElements(of key: Int64, in table: Table, _ type: (some ElementCache).Type) -> [Datum] {
    let own = rows.keys.filter { $0.table == table.ordinal && $0.key[0] == key }.map(\.key).sorted()
    let cache = base.objectCache(type, of: table)
    // A list's cache follows deletes from its end, and inserts from its start.
    for row in own.reversed() { cache.update(table, row, get(table, row), in: self) }
    defer { for row in own { cache.update(table, row, base.get(table, row), in: base) } }
    return cache.elements(of: key, in: self)
  }

  func rows(
    _ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool
  ) -> [Row] {
    // Keys are unique, so the order in which the dictionary gives them is sorted away.
    let own = rows.filter { place, _ in
      place.table == table.ordinal && place.key.starts(with: prefix)
        && (place.key.count == prefix.count || place.key[datum: prefix.count] >= from)
    }
    if own.isEmpty {
      return base.rows(table, prefix: prefix, from: from, limit: limit, backwards: backwards)
    }
    let hidden = Set(own.keys.map(\.key))
    let enough = min(limit, .max - hidden.count) + hidden.count
    var found = base.rows(table, prefix: prefix, from: from, limit: enough, backwards: backwards)
      .filter { !hidden.contains(table.key(of: $0)) }
    for (place, columns) in own {
      if let columns { found.append(place.key + columns) }
    }
    found.sort()
    return Array((backwards ? found.reversed() : found).prefix(limit))
  }
}
