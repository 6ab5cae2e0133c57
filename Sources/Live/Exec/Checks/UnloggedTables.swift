// Finds the rows that unlogged tables lose. No standby has them and a crash erases them, so they are counted before a server stops.

import Foundation
import Simulation
import Synchronization

final class UnloggedTables: Sendable {
  private struct Contents: Hashable {
    let table: TableComparison.Table
    let rows: Int
    let digest: String?
  }

  struct Findings {
    var losses: [ExecReport.LostChange] = []
    /// The reasons why a server's tables could not be read.
    var failures: [String] = []
    /// The unqualified name of every unlogged table so far, in lower case.
    var names: Set<String> = []
  }

  private let cluster: PostgresCluster
  /// The tables after the setup if all regions write. Every region then has such rows.
  private let initial: Mutex<Set<Contents>> = Mutex([])
  /// Each region's tables when they were last read.
  private let latest: Mutex<[Region.ID: Result<[Contents], any Error>]> = Mutex([:])
  private let found: Mutex<Findings> = Mutex(Findings())

  init(_ cluster: PostgresCluster) throws {
    self.cluster = cluster
    guard cluster.testbed.plan.product.isMultiWriter else { return }
    let contents = try cluster.testbed.topology.ids.flatMap(contents)
    initial.withLock { $0 = Set(contents) }
  }

  var findings: Findings { found.withLock { $0 } }

  /// Reads a region's tables. A paused server keeps its last reading.
  func read(in region: Region.ID) {
    guard cluster.servers[region.index].isResponsive else { return }
    let result = Result { try contents(in: region) }
    latest.withLock { $0[region] = result }
  }

  /// Records that the rows of a region's last reading are gone.
  func noteLoss(in region: Region.ID) {
    let name = cluster.servers[region.index].name
    do {
      for contents in try latest.withLock({ $0.removeValue(forKey: region) })?.get() ?? []
      where contents.rows > 0 && !initial.withLock({ $0.contains(contents) }) {
        let loss = ExecReport.LostChange(
          region: name, database: contents.table.database, object: contents.table.name,
          cause: .unlogged, rows: contents.rows, examples: [])
        found.withLock { $0.losses.append(loss) }
      }
    } catch {
      found.withLock {
        $0.failures.append(
          "The unlogged tables of \(name) are gone, and could not be read: \(error)")
      }
    }
  }

  private func contents(in region: Region.ID) throws -> [Contents] {
    guard !cluster.isStandby(region), hasUnloggedFiles(region) else { return [] }
    try cluster.admitReader(in: region)
    return try cluster.databases(in: region).flatMap { database in
      let reader = try cluster.reader(in: region, database: database)
      return try reader.run(
        """
        SET lock_timeout = '3s';
        SELECT oid::regclass, lower(relname) FROM pg_class
        WHERE relkind = 'r' AND relpersistence = 'u' AND \(ApplicationDatabase.isProgramRelation()) ORDER BY 2
        """
      ).map { names in
        let table = TableComparison.Table(database: database, name: names[0] ?? "")
        _ = found.withLock { $0.names.insert(names[1] ?? "") }
        let row = try reader.run(
          "SELECT count(*), sum(hashtextextended(ROW(t.*)::text, 0)) FROM ONLY \(table.name) t")[0]
        return Contents(table: table, rows: Int(row[0] ?? "") ?? 0, digest: row[1])
      }
    }
  }

  /// Each unlogged table has an init fork. Without any, no query delays the fault.
  private func hasUnloggedFiles(_ region: Region.ID) -> Bool {
    let folder = NSRegularExpression.escapedPattern(for: cluster.servers[region.index].dataFolder)
      .replacing("\\/", with: "/")
    return ["base", "pg_tblspc/*/*"].contains { tablespace in
      var matches = glob_t()
      defer { globfree(&matches) }
      return glob("\(folder)/\(tablespace)/*/*_init", 0, nil, &matches) != GLOB_NOMATCH
    }
  }
}
