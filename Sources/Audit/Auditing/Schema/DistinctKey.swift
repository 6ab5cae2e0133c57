// The constraints under which two rows cannot have the same values.

import SQLExecution

/// A primary key, a unique index or an EXCLUDE constraint.
struct DistinctKey: Sendable {
  /// The stored columns of its terms, and those that it compares for equality as they are.
  let columns: [Int]
  let equalColumns: [Int]
  /// The columns of a partial index's condition.
  var conditionColumns: [Int] = []

  /// - Parameter collated: The columns whose collation can make different texts equal.
  static func all(of table: AuditTable, collated: [String] = []) -> [DistinctKey] {
    func columns(of condition: Clause?) -> [Int] {
      condition.map { table.columns(in: $0.outline) } ?? []
    }
    func exact(_ columns: [Int]) -> [Int] {
      columns.filter { !collated.contains(table.columns[$0].name) }
    }
    let uniques = table.uniques.map {
      DistinctKey(
        columns: table.columns(of: $0), equalColumns: exact($0.columns),
        conditionColumns: columns(of: $0.predicate.map(table.clause)))
    }
    let exclusions = table.exclusions.map {
      DistinctKey(
        columns: table.stored($0.columns), equalColumns: $0.equalColumns,
        conditionColumns: columns(of: $0.predicate))
    }
    return
      (table.hasPrimaryKey ? [DistinctKey(columns: table.key, equalColumns: exact(table.key))] : [])
      + uniques + exclusions
  }
}

extension AuditSchema {
  /// The key by which a search finds at most one row for each value.
  func uniqueKey(of search: TableSearch) -> [Int]? {
    keys[search.table].first {
      $0.columns == $0.equalColumns && $0.conditionColumns.isEmpty
        && $0.columns.allSatisfy(search.keyColumns.contains)
    }?.columns
  }

  /// That key, as a reference of each row to itself.
  func ownRow(of search: TableSearch) -> Reference? {
    uniqueKey(of: search).map {
      Reference(table: search.table, columns: $0, parent: search.table, parentColumns: $0)
    }
  }
}
