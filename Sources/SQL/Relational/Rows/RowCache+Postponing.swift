// Under PostgreSQL's dialect, SQLite gets a table's changed rows only when a query needs them there. The executor finds a row by its
// key without SQLite, and a `RowIndex` answers the searches by equality.

import Histories
import SQLExecution
import Simulation
import Storage

/// A table whose writes can wait.
final class PostponedTable {
  let model: TableModel
  /// The version that SQLite still has of each row that differs.
  fileprivate(set) var unwritten: [Key: RowImage] = [:]
  fileprivate(set) var indexes: [(index: RowIndex, query: Statement)] = []
  private var sorted: [OrderedRows] = []

  /// Returns nil if SQLite must compute some of its columns.
  init?(_ model: TableModel) {
    guard model.generated.isEmpty, !model.isAbsent else { return nil }
    self.model = model
  }

  func orderedRows(in order: RowOrder, _ schema: DatabaseSchema) -> OrderedRows {
    if let known = sorted.first(where: { $0.order === order }) { return known }
    sorted.append(OrderedRows(order, schema))
    return sorted[sorted.count - 1]
  }

  /// Follows the change of a committed row. A row that does not exist has no values.
  ///
  /// - Parameter key: The row's key, if SQLite does not get the change yet.
  func replace(_ old: [Datum], with new: [Datum], unwrittenAt key: Key?) {
    for (index, _) in indexes { index.replace(old, with: new, unwrittenAt: key) }
    for rows in sorted {
      let columns: [Int] = rows.order.columns
      guard old.isEmpty || new.isEmpty || columns.contains(where: { old[$0] != new[$0] }) else {
        continue
      }
      if !old.isEmpty { rows.add(try model.row(from: old, columns: columns), sign: -1) }
      if !new.isEmpty { rows.add(try model.row(from: new, columns: columns), sign: 1) }
    }
  }
}

extension RowCache {
  /// A connection to the committed rows.
  var loader: Connection {
    writeAll()
    return connection
  }

  /// The same, for a query of one table.
  func loader(reading table: Int) -> Connection {
    write(table)
    return connection
  }

  /// Call it before another connection reads or writes.
  func writeAll() { for table in postponed.indices { write(table) } }

  func write(_ table: Int) {
    guard let own = postponed[table], !own.unwritten.isEmpty else { return }
    let changes: [(old: RowImage, new: RowImage)] = own.unwritten.sorted { $0.key < $1.key }
      .map { ($0.value, committedRow($0.key)) }.filter { $0.values != $1.values }
    own.unwritten = [:]
    for (index, _) in own.indexes { index.forgetUnwrittenRows() }
    sandbox.unlimited {
      replace(changes) { _, isStored in
        guard !isStored, run.exceededLimit == nil else { return }
        run.exceededLimit = "a row cannot be stored: \(sandbox.message(connection.error()))"
      }
    }
  }

  /// Takes a row without SQLite. Returns false if SQLite must decide whether it can be stored.
  func postpone(_ value: Datum, at key: Key, in table: Int) -> Bool {
    guard let own = postponed[table], value.blobBytes < Sandbox.largestValue / 2 else {
      return false
    }
    let old: RowImage = committedRow(key)
    let new: RowImage = RowImage(packed: value) ?? run.rows.initial[Int(key)]
    guard !new.exists || isStorable(new, replacing: old, own.model) else { return false }
    if own.unwritten[key] == nil { own.unwritten[key] = old }
    setCommittedRow(new, value, at: key, isInSQLite: false)
    return true
  }

  /// Whether a row is known to meet its NOT NULL and UNIQUE constraints.
  private func isStorable(_ new: RowImage, replacing old: RowImage, _ model: TableModel) -> Bool {
    let lacksValue: Bool = model.columns.indices.contains {
      new.values[$0].isNull && model.columns[$0].isNotNull
    }
    return !lacksValue
      && model.uniques.dropFirst(model.primaryKey.isEmpty ? 0 : 1).allSatisfy { unique in
        let isUnchanged: Bool =
          old.exists && unique.lookup.columns.allSatisfy { old.values[$0] == new.values[$0] }
        guard !isUnchanged, let columns = unique.lookup.plainColumns else { return isUnchanged }
        return rows(of: new.table, with: columns.map { new.values[$0] }, in: columns)?.isEmpty
          == true
      }
  }

  // MARK: Searches

  /// Returns the committed rows that have some values, in the order of their keys. Returns nil if only a query can tell.
  func rows(of table: Int, with values: [Datum], in columns: [Int]) -> [[Datum]]? {
    guard let (index, query) = index(of: table, on: columns) else { return nil }
    guard !values.contains(where: \.isNull) else { return [] }
    func stored() -> [[Datum]]? {
      query.bind(values)
      let keys: [[Datum]]? = sandbox.unlimited { try? query.firstRows(.max, on: connection) }
      return keys?.map { committedValues(withKey: $0, in: table) }
    }
    return index.rows(with: RowIndex.value(joining: values), stored: stored) {
      committedRow($0).values
    }
  }

  /// Returns the committed row that has a primary key, without giving it a register.
  func committedValues(withKey values: [Datum], in table: Int) -> [Datum] {
    let identity: RowIdentity = RowIdentity(table, key: values)
    return run.rows.existingKey(of: identity).map { committedRow($0).values }
      ?? run.rows.database.initial[identity] ?? []
  }

  private func index(of table: Int, on columns: [Int]) -> (index: RowIndex, query: Statement)? {
    guard let own = postponed[table] else { return nil }
    if let known = own.indexes.first(where: { $0.index.columns == columns }) { return known }
    let ignoresCase: Bool = (columns + own.model.key).contains {
      own.model.type(ofColumn: $0).kind == .citext
    }
    guard !ignoresCase else { return nil }
    let stored: SQLTable = tables[table]
    let key: String = stored.list(stored.key)
    let sql: String =
      "SELECT \(key) FROM \(stored.name.quotedName) WHERE \(columns.isEmpty ? "1" : stored.matching(columns)) "
      + "ORDER BY \(key) LIMIT \(RowIndex.mostRowsOfValue + 1)"
    // The query that runs in its place reports the failure.
    guard let query = try? connection.prepare(sql) else { return nil }
    let index: RowIndex = RowIndex(on: columns, key: stored.key)
    for (key, old) in own.unwritten {
      index.replace(old.values, with: committedRow(key).values, unwrittenAt: key)
    }
    own.indexes.append((index, query))
    return (index, query)
  }
}
