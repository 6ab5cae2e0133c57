// What a call to a store must fit: every store asks this before it does anything, so that a strategy whose row
// is a column short, or has a text for an integer, hears the same from each of them.

import Histories

/// The tables of a schema, as far as calls must fit them.
package struct TableShapes: Sendable {
  /// What is wrong with a write between two inputs.
  package static let writesOutside = "writes to its store outside an input handler"

  private let tables: [Table]
  /// What is enough to know of a table for rows of integers.
  private let shapes: ContiguousArray<(name: String, key: Int, columns: Int, takesIntegers: Bool)>

  package init(_ schema: Schema) {
    tables = schema.tables
    shapes = ContiguousArray(
      tables.map { table in
        // The greatest, which a column of reals cannot hold.
        let takesIntegers = (table.key + table.columns).allSatisfy { $0.admits(.integer(.max)) }
        return (table.name, table.key.count, table.columns.count, takesIntegers)
      })
  }

  /// What is wrong with the key of a row; nil if it fits.
  @inline(__always) package func objection(_ table: Table, key: Row) -> String? {
    guard has(table) else { return missing(table) }
    guard key.count == shapes[table.ordinal].key else { return misfit(table, key: key.count) }
    return isPlain(key, in: table) ? nil : mistyped(key, in: table)
  }

  /// What is wrong with a whole row.
  @inline(__always) package func objection(_ table: Table, key: Row, columns: Row) -> String? {
    if let objection = objection(table, key: key) { return objection }
    guard columns.count == shapes[table.ordinal].columns else {
      return misfit(table, columns: columns.count)
    }
    return isPlain(columns, in: table) ? nil : mistyped(columns, after: key.count, in: table)
  }

  /// What is wrong with the first columns of a key, and the least value of the next.
  @inline(__always)
  package func objection(_ table: Table, prefix: Row, from: Datum = .null) -> String? {
    guard has(table) else { return missing(table) }
    let width = shapes[table.ordinal].key
    guard prefix.count <= width else { return misfit(table, key: prefix.count) }
    let isBounded = prefix.count < width && !from.isNull
    if isPlain(prefix, in: table), !isBounded || from.integer != nil { return nil }
    return mistyped(isBounded ? prefix + Row(from) : prefix, in: table)
  }

  @inline(__always) private func has(_ table: Table) -> Bool {
    shapes.indices.contains(table.ordinal) && shapes[table.ordinal].name == table.name
  }

  @inline(__always) private func isPlain(_ row: Row, in table: Table) -> Bool {
    row.isIntegral && shapes[table.ordinal].takesIntegers
  }

  private func missing(_ table: Table) -> String {
    "uses table \(table.name) with ordinal \(table.ordinal), which is not in its schema"
  }

  private func misfit(_ table: Table, key: Int) -> String {
    """
    uses a key of \(key) columns for table \(table.name), whose key has \
    \(shapes[table.ordinal].key)
    """
  }

  private func misfit(_ table: Table, columns: Int) -> String {
    """
    writes a row with \(columns) non-key columns to table \(table.name), which has \
    \(shapes[table.ordinal].columns)
    """
  }

  /// What is wrong with the types of the columns that follow `skipped` others.
  private func mistyped(_ row: Row, after skipped: Int = 0, in table: Table) -> String? {
    let (key, others) = (tables[table.ordinal].key, tables[table.ordinal].columns)
    for place in skipped..<skipped + row.count {
      let (datum, isKey) = (row[datum: place - skipped], place < key.count)
      let column = isKey ? key[place] : others[place - key.count]
      if column.admits(datum), !(isKey && datum.isNull) { continue }
      let why = isKey && datum.isNull ? "part of its key" : "of type \(column.kind)"
      return "has \(datum) for column \(column.name) of table \(table.name), which is \(why)"
    }
    return nil
  }
}

extension Schema {
  /// What is wrong with the tables themselves; nil if nothing is.
  package var objection: String? {
    var names: Set<String> = []
    for (place, table) in tables.enumerated() {
      if table.ordinal != place {
        return """
          table \(table.name) has ordinal \(table.ordinal) but is at position \(place) in the \
          schema
          """
      }
      if table.key.isEmpty { return "table \(table.name) has no key" }
      let columns = (table.key + table.columns).map(\.name)
      if Set(columns).count < columns.count {
        return "table \(table.name) has two columns with the same name"
      }
    }
    for name in tables.map(\.name) + views.map(\.name) where !names.insert(name).inserted {
      return "two tables or views are named \(name)"
    }
    return nil
  }
}
