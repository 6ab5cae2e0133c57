// The clauses that decide whether and how logical replication sends a table's changes: UNLOGGED and REPLICA IDENTITY.

import SQLSchema
import SQLSyntax

/// A resolved `REPLICA IDENTITY`.
package enum ReplicaIdentityModel: Sendable, Hashable {
  case primaryKey, full, nothing
  /// The columns of a unique index other than the primary key.
  case index([Int])
}

extension DatabaseSchema {
  /// Changes replicate from the partitions that store them, so the clauses of a partitioned table itself have no effect.
  func addReplicationClauses(of source: DeclaredTable, at table: Int) throws {
    let model: TableModel = tables[table]
    for (number, leaf) in declared.leafPartitions(of: source).map(\.table).enumerated() {
      let own: (ReplicaIdentityModel, Bool) = (try identity(of: leaf, model), leaf.unlogged != nil)
      guard number == 0 || own == (model.replicaIdentity, model.isUnlogged) else {
        throw SQLFailure.unsupported(
          "a partition that differs from the others in REPLICA IDENTITY or UNLOGGED",
          at: leaf.replicaIdentity?.offset ?? leaf.unlogged ?? leaf.offset)
      }
      (model.replicaIdentity, model.isUnlogged) = own
    }
  }

  private func identity(of source: DeclaredTable, _ model: TableModel) throws
    -> ReplicaIdentityModel
  {
    guard let (identity, offset) = source.replicaIdentity else { return .primaryKey }
    switch identity {
    case .primaryKey: return .primaryKey
    case .full: return .full
    case .nothing: return .nothing
    case .index(let name):
      // Dropping the index leaves the table without an identity.
      guard let index = source.constraints.first(where: { $0.name == name }) else {
        return .nothing
      }
      let columns: [Int] = try index.columnNames.map {
        try model.column(named: Syntax.Name(parts: [$0], offset: offset))
      }
      guard index.isUnique, !index.isDeferrable, index.condition == nil,
        columns.count == index.terms.count,
        columns.allSatisfy({ model.columns[$0].isNotNull })
      else {
        throw SQLFailure(
          "a replica identity needs a unique index on NOT NULL columns that is neither partial nor deferrable",
          at: offset)
      }
      return columns == model.primaryKey ? .primaryKey : .index(columns)
    }
  }
}
