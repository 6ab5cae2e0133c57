// The rows of one table in plain memory, sorted by their key: what `MemoryStore` is made of, and what answers the reads
// of a database that is elsewhere. A table is kept as bare integers until a row has something else, which most never do.

import Histories

/// A sorted table. Each row is its key's columns, then the others.
@usableFromInline package struct SortedRows: Sendable, Hashable {
  private var integers: RowBlocks<Int64>
  /// All rows instead, from the first on that is not all integers.
  private var data: RowBlocks<Datum>?

  package init(_ table: Table) {
    integers = RowBlocks(keyWidth: table.key.count, width: table.width)
  }

  /// How many rows there are.
  @usableFromInline var count: Int { data?.count ?? integers.count }

  /// The columns that follow this key.
  @inline(__always) package mutating func get(_ key: Row) -> Row? {
    if data != nil { return data?.get(key) }
    return key.isIntegral ? integers.get(key) : nil
  }

  /// Inserts a row, or replaces the columns of the one with its key.
  package mutating func put(_ key: Row, _ columns: Row) {
    if staysIntegral(key, columns) { integers.put(key, columns) } else { data?.put(key, columns) }
  }

  /// The same; returns the columns that it replaced.
  @inline(__always) package mutating func exchange(_ key: Row, _ columns: Row) -> Row? {
    staysIntegral(key, columns) ? integers.exchange(key, columns) : data?.exchange(key, columns)
  }

  /// Removes the row with this key and returns its other columns.
  @discardableResult package mutating func remove(_ key: Row) -> Row? {
    if data != nil { return data?.remove(key) }
    return key.isIntegral ? integers.remove(key) : nil
  }

  package mutating func removeAll() {
    integers.removeAll()
    data = nil
  }

  /// Rows in key order whose first columns equal `prefix` and whose next key column is at least `from`; the last of them
  /// first if `backwards`.
  package func rows(prefix: Row, from: Datum, limit: Int, backwards: Bool) -> [Row] {
    var lowest = prefix
    if prefix.count < integers.keyWidth, !from.isNull { lowest.append(from) }
    if data == nil, lowest.isIntegral {
      return integers.rows(prefix: prefix, from: lowest, limit: limit, backwards: backwards)
    }
    return (data ?? RowBlocks(integers))
      .rows(prefix: prefix, from: lowest, limit: limit, backwards: backwards)
  }

  /// The columns of all rows whose first ones equal `prefix`.
  package func columns(prefix: Row) -> Row {
    if let data { return Row(data: data.columns(prefix: prefix)) }
    return prefix.isIntegral ? Row(taking: integers.columns(prefix: prefix)) : []
  }

  /// Whether the table is one of integers with this row; if it is so no more, its rows move.
  @inline(__always) private mutating func staysIntegral(_ key: Row, _ columns: Row) -> Bool {
    guard data == nil else { return false }
    if key.isIntegral, columns.isIntegral { return true }
    data = RowBlocks(integers)
    integers.removeAll()
    return false
  }
}
