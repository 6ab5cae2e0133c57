// Compares the rows of every table of the program's, in every database. The servers hash the rows into buckets, and only the buckets
// that differ are fetched.

import Reports
import Simulation

struct TableComparison {
  struct Table: Hashable {
    let database: String
    /// Quoted, and with its schema.
    let name: String
  }

  struct Difference {
    /// The number of rows in each region that has the table.
    var counts: [Region.ID: Int] = [:]
    /// For each row on which the regions disagree, its number of copies in each.
    var rows: [String: [Region.ID: Int]] = [:]
  }

  private let regions: [Region.ID]
  private(set) var differences: [Table: Difference] = [:]
  /// Unlogged tables, which a standby cannot read, and materialized views, which each writer refreshes itself.
  private(set) var skipped: Set<String> = []

  init(_ regions: [Region.ID], _ cluster: PostgresCluster) throws {
    self.regions = regions
    guard regions.count > 1 else { return }
    var holders: [String: [Region.ID]] = [:]
    for region in regions {
      for database in try cluster.databases(in: region) {
        holders[database, default: []].append(region)
      }
    }
    for (database, regions) in holders {
      var tables: [String: [Region.ID: PostgresConnection]] = [:]
      for region in regions {
        let connection = try cluster.reader(in: region, database: database)
        let rows = try connection.run(
          """
          SELECT oid::regclass, relkind = 'm' OR relpersistence = 'u' FROM pg_class
          WHERE relkind IN ('r', 'm') AND relpersistence <> 't' AND relowner = '\(UserRole.name)'::regrole
          UNION SELECT 'pg_largeobject', false FROM pg_largeobject_metadata
          """)
        for row in rows {
          if row[1] == "t" {
            skipped.insert(row[0] ?? "")
          } else {
            tables[row[0] ?? "", default: [:]][region] =
              row[0] == "pg_largeobject"
              ? try cluster.connect(to: region, asUser: false, with: ["dbname": database])
              : connection
          }
        }
      }
      for (name, connections) in tables {
        differences[Table(database: database, name: name)] = try compare(name, on: connections)
      }
    }
  }

  /// The cast of an anonymous row runs no function of the user's.
  private func compare(_ table: String, on connections: [Region.ID: PostgresConnection]) throws
    -> Difference?
  {
    let source =
      "(SELECT ROW(t.*)::text AS r FROM ONLY \(table) t OFFSET 0) rows, md5(r) hash, left(hash, 3) bucket"
    let digests: [Region.ID: Set<[String?]>] = try connections.mapValues {
      Set(
        try $0.run(
          "SELECT bucket, count(*), sum(('x' || right(hash, 16))::bit(64)::bigint) FROM \(source) GROUP BY 1"
        ))
    }
    let buckets = Set(
      digests.values.joined().filter { digest in digests.values.contains { !$0.contains(digest) } }
        .compactMap { $0[0] })
    guard !buckets.isEmpty || connections.count < regions.count else { return nil }
    var difference = Difference(
      counts: digests.mapValues { $0.reduce(0) { $0 + (Int($1[1] ?? "") ?? 0) } })
    for (region, connection) in connections {
      for row in try connection.run(
        "SELECT r FROM \(source) WHERE bucket = ANY ('{\(buckets.joined(separator: ","))}')")
      {
        difference.rows[row[0] ?? "", default: [:]][region, default: 0] += 1
      }
    }
    difference.rows = difference.rows.filter {
      $1.count < connections.count || Set($1.values).count > 1
    }
    return difference
  }

  /// Returns the tables with a difference that an earlier comparison did not have.
  func diverged(since earlier: TableComparison, _ cluster: PostgresCluster) -> [ExecReport
    .DivergedTable]
  {
    let name: (Region.ID) -> String = cluster.testbed.topology.name(of:)
    let all: [ExecReport.DivergedTable] = differences.compactMap { table, difference in
      let before = earlier.differences[table]?.rows ?? [:]
      let rows = difference.rows.filter { row, copies in
        regions.contains { copies[$0] != before[row]?[$0] }
      }
      guard !rows.isEmpty || difference.counts.count < regions.count else { return nil }
      let examples: [(row: String, regions: [String])] = rows.sorted { $0.key < $1.key }.prefix(6)
        .map { row, copies in
          (cluster.redacted(row), regions.filter { copies[$0] == copies.values.max() }.map(name))
        }
      return (
        table.database, table.name, regions.map { (name($0), difference.counts[$0]) }, examples
      )
    }
    return all.sorted { ($0.database, $0.table) < ($1.database, $1.table) }
  }
}

extension PostgresCluster {
  /// The program's databases that take connections. An interrupted DROP DATABASE leaves a limit of -2.
  func databases(in region: Region.ID) throws -> [String] {
    try control(region).run(
      "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 AND datdba = '\(UserRole.name)'::regrole"
    ).compactMap { $0[0] }
  }
}
