// Restarts the server of a lost region, and compares its data with a remaining region's. That finds the losses which no missing commit shows.
//
// The two differ even if nothing was lost, because the remaining region has gone on. Their WAL shows which differences to expect.

import Simulation

struct LostRegion {
  private typealias Table = TableComparison.Table

  /// The commits and the tables of one of the two servers.
  private struct Side {
    let order: CommitOrder
    let tables: [Table: TableComparison.Layout]

    /// The commits that changed a table's present file.
    func commits(on table: Table) -> [CommitOrder.Record] {
      tables[table].flatMap { order.byFile[$0.file] } ?? []
    }

    func changes(of record: CommitOrder.Record, to table: Table) -> Set<CommitOrder.Change.Kind> {
      Set(record.changes.filter { $0.file == tables[table]?.file }.map(\.kind))
    }
  }

  private let region: Region.ID
  private let holder: Region.ID
  private let cluster: PostgresCluster
  private let log: ProgramLog
  private let lost: Side
  private let remaining: Side

  init(
    _ region: Region.ID, beside holder: Region.ID, _ run: ExecRun, _ log: ProgramLog,
    _ orders: [CommitOrder]
  ) throws {
    self.region = region
    self.holder = holder
    self.log = log
    cluster = run.cluster
    try run.faults.restartIsolated(region)
    try cluster.rollBackPrepared(in: region)
    try cluster.admitReader(in: region)
    let layouts = try TableComparison([region, holder], cluster) { _ in false }.layouts
    lost = Side(order: orders[region.index], tables: layouts[region] ?? [:])
    remaining = Side(order: orders[holder.index], tables: layouts[holder] ?? [:])
  }

  /// Returns the tables whose difference neither a missing commit nor a conflict explains.
  func lostRows(since initial: TableComparison, conflicts: [ExecReport.Conflict]) throws
    -> [ExecReport.LostChange]
  {
    // A commit that a later one has overtaken was never sent.
    let lastSent =
      lost.order.own.last { remaining.order.timestamps.contains($0.timestamp) }?.position ?? 0
    let logged = Set(
      log.commits.filter { $0.region != region || $0.record?.position ?? 0 > lastSent }.compactMap {
        $0.record?.timestamp
      })
    let disputed = Set(conflicts.map { $0.table.unquoted })
    let comparison = try TableComparison([region, holder], cluster) { table in
      // The comparison of schemas covers a table that only one server has.
      guard lost.tables[table] != nil, remaining.tables[table] != nil,
        !disputed.contains(table.name.unquoted)
      else { return false }
      return hasUnsentChange(table) || !isExpectedToDiffer(table, logged: logged)
    }
    return comparison.diverged(since: initial, cluster).map {
      ExecReport.LostChange(
        region: cluster.servers[region.index].name, database: $0.database, object: $0.table,
        cause: .unreplicated, rows: nil, examples: $0.examples)
    }
  }

  /// Whether a transaction arrived without its inserts, updates or deletes of a table.
  private func hasUnsentChange(_ table: Table) -> Bool {
    // The changes to an earlier file of the table, as before a TRUNCATE, cannot be recognized.
    let creation = remaining.commits(on: table).first {
      remaining.changes(of: $0, to: table).contains(.file)
    }
    return lost.commits(on: table).contains { sent in
      guard sent.origin == nil, let arrivals = remaining.order.applied[sent.timestamp] else {
        return false
      }
      return arrivals.allSatisfy {
        $0.position > creation?.position ?? 0
          && !lost.changes(of: sent, to: table).subtracting([.file]).isSubset(
            of: remaining.changes(of: $0, to: table))
      }
    }
  }

  /// Whether the columns differ, or only one server has a commit that changed the table. On the lost server, only the commits of
  /// the program's log count, because no other would be reported as lost.
  private func isExpectedToDiffer(_ table: Table, logged: Set<String>) -> Bool {
    lost.tables[table]?.columns != remaining.tables[table]?.columns
      || remaining.commits(on: table).contains { !lost.order.timestamps.contains($0.timestamp) }
      || lost.commits(on: table).contains {
        logged.contains($0.timestamp) && !remaining.order.timestamps.contains($0.timestamp)
      }
  }

  /// Returns the objects that the lost region has changed, and the remaining region has not changed in the same way.
  func lostDefinitions(since initial: SchemaComparison) throws -> [ExecReport.LostChange] {
    func migrations(in region: Region.ID) -> [[String]] {
      log.commits.filter { $0.region == region && $0.record?.changesSchema == true }.map(\.requests)
    }
    // A region that has run the same migrations, and then further ones, has lost nothing.
    let own = migrations(in: region)
    let others = migrations(in: holder)
    if own.isEmpty || others.count > own.count && others.starts(with: own) { return [] }
    return try SchemaComparison([region, holder], cluster).diverged(
      since: initial, changedBy: region
    ).map {
      ExecReport.LostChange(
        region: cluster.servers[region.index].name, database: ApplicationDatabase.name,
        object: $0.object, cause: .schema, rows: nil, examples: $0.definitions)
    }
  }
}
