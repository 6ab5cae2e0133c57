// The elements of the sets and lists in `Objects`' tables, kept up to date so that a read does not scan their rows.

import Histories
import Simulation

/// The elements of each key of one table.
protocol ElementCache: TableCache {
  func elements(of key: Int64, in store: any Store) -> [Datum]
}

/// A store that shows another state of some store, and can use that one's caches.
protocol ElementView: Store {
  func cachedElements(of key: Int64, in table: Table, _ type: (some ElementCache).Type) -> [Datum]
}

/// The cache of `Objects.members`.
final class MemberCache: ElementCache {
  @exclusivity(unchecked) private var sets: [IntegerKey: SharedElements] = [:]

  func elements(of key: Int64, in store: any Store) -> [Datum] {
    sets[IntegerKey(key), default: SharedElements(store.column(1, of: Objects.members, key: key))]
      .snapshot()
  }

  func update(_ table: Table, _ key: Row, _ columns: Row?, in store: any Store) {
    guard let place = sets.index(forKey: IntegerKey(key[0])) else { return }
    sets.values[place].set(key[datum: 1], isPresent: columns != nil)
  }
}

/// The cache of `Objects.lists`. It follows changes at the end of a list, and loads the list again after any other.
final class ListCache: ElementCache {
  private var lists: [Int64: (elements: SharedElements, lastPlace: Int64)] = [:]

  func elements(of key: Int64, in store: any Store) -> [Datum] {
    if lists.index(forKey: key) == nil {
      let last = store.last(Objects.lists, prefix: [key])?[1] ?? 0
      lists[key] = (SharedElements(store.column(2, of: Objects.lists, key: key)), last)
    }
    return lists[key]?.elements.snapshot() ?? []
  }

  func update(_ table: Table, _ key: Row, _ columns: Row?, in store: any Store) {
    guard var list = lists.removeValue(forKey: key[0]) else { return }
    let count = list.elements.values.count
    if let columns, key[1] > list.lastPlace {
      list.elements.insert(columns[datum: 0], at: count)
      list.lastPlace = key[1]
    } else if columns == nil, count > 0, key[1] == list.lastPlace, key[1] == count {
      list.elements.remove(at: count - 1)
      list.lastPlace -= 1
    } else {
      return
    }
    lists[key[0]] = list
  }
}

extension Store {
  /// One column of the rows of a key.
  fileprivate func column(_ column: Int, of table: Table, key: Int64) -> [Datum] {
    let (rows, width) = (columns(of: table, prefix: [key]), table.width)
    return (0..<rows.count / width).map { rows[datum: $0 * width + column] }
  }

  /// The elements of a set or list.
  func elements(of key: Int64, in table: Table, _ type: (some ElementCache).Type) -> [Datum] {
    if let view = self as? any ElementView { return view.cachedElements(of: key, in: table, type) }
    return objectCache(type, of: table).elements(of: key, in: self)
  }

  /// The cache of one of `Objects`' tables, which a shard keeps under another name.
  func objectCache<Cache: ElementCache>(_ type: Cache.Type, of table: Table) -> Cache {
    (self as? CommitWait.ShardStore)?.cache(type, ofShardTable: table) ?? cache(type, of: table)
  }
}
