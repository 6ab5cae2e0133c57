// A partitioned table is one table. Its partitions decide which rows it accepts, and which updates move a row.

import SQLSchema
import SQLSyntax
import SQLTypes

package struct PartitioningModel: Sendable {
  /// The condition of each partition that stores rows. Nil stands for true.
  let conditions: [RowExpression?]
  /// The columns of hash partition keys. The hash is not computed, so every change of these columns moves the row.
  let hashedColumns: [Int]
}

extension DatabaseSchema {
  func addPartitions(of source: DeclaredTable, at table: Int) throws {
    guard source.isPartitioned else { return }
    let conditions: [RowExpression?] = try declared.leafPartitions(of: source).map { leaf in
      try leaf.condition.map { try condition($0, of: table, at: leaf.table.offset) }
    }
    let hashed: [Syntax.Expression] = declared.tables.flatMap { other -> [Syntax.Expression] in
      guard let key = other.partitionKey, key.method == .hash,
        declared.root(of: other).name == source.name
      else { return [] }
      return key.terms
    }
    tables[table].partitioning = PartitioningModel(
      conditions: conditions, hashedColumns: source.columns(in: hashed))
  }

  /// Binds the generated condition of a partition. An error gets the partition's offset.
  private func condition(_ syntax: Syntax.Expression, of table: Int, at offset: Int) throws
    -> RowExpression
  {
    do {
      return try expression(
        syntax, of: table, as: SQLType(.boolean), text: declared.dialect.text(syntax))
    } catch var failure as SQLFailure {
      failure.offset = offset
      throw failure
    }
  }
}

extension SQLSession {
  /// Returns the partition that accepts a row, or nil if the table has no partitions.
  func partition(of row: [SQLValue], in table: TableModel) throws -> Int? {
    guard let conditions = table.partitioning?.conditions else { return nil }
    for (index, condition) in conditions.enumerated()
    where try condition.map({ try evaluate($0, on: row).isTrue }) ?? true { return index }
    throw SQLFailure("no partition of relation \"\(table.name)\" found for row", condition: .check)
  }

  /// Checks that a partition accepts a new row, and returns whether an update moves the row to another partition.
  func route(
    _ new: [SQLValue], from old: [SQLValue]?, in table: TableModel,
    _ partitioning: PartitioningModel
  ) throws -> Bool {
    let target: Int? = try partition(of: new, in: table)
    guard let old,
      try partition(of: old, in: table) != target
        || partitioning.hashedColumns.contains(where: { old[$0] != new[$0] })
    else { return false }
    // PostgreSQL fires the triggers of a delete and an insert after BEFORE UPDATE.
    guard table.triggers.allSatisfy({ $0.syntax.isBefore && $0.syntax.events == [.update] }) else {
      throw SQLFailure.unsupported(
        "moving a row to another partition of a table with triggers other than BEFORE UPDATE")
    }
    return true
  }
}
