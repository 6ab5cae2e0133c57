// The presets against latencies that others have published. The sources:
//
// - CockroachDB: measurements in `cockroachlabs/workshop_labs` on GitHub, the labs on topology patterns.
// - YugabyteDB: worked examples in its manual, "Global database" and "Follower reads".
// - Spanner: its manual, "Replication", for `eur6` with a replica in `us-east1`.
// - Aurora: an old transcript with Aurora MySQL in the Amazon Aurora User Guide, on write forwarding.
// - Galera: its blog of July 2015, one insert between Sydney and São Paulo. It does not name the node.
// - Cosmos DB: its manual, on consistency levels.
// - DynamoDB: `robm26/tester` on GitHub at 860bd9b, medians of 40 requests during the preview.
// - Aurora DSQL: `hocmemini/quorum` on GitHub, its work log of 2026-06-08.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct PublishedLatencyTests {
  struct Figure: Sendable, CustomTestStringConvertible {
    enum Request { case select, insert, update, read, write, mixed }

    let testDescription: String
    let strategy: String
    /// The client is near the region with a star.
    let regions: String
    /// Round trips in milliseconds: from the first region to the second and the third, and between those.
    let trips: [Double]
    let request: Request
    /// In milliseconds.
    let published: ClosedRange<Double>

    init(
      _ name: String, _ strategy: String, _ regions: String, _ trips: [Double] = [],
      _ request: Request, _ published: ClosedRange<Double>
    ) {
      (testDescription, self.strategy, self.regions) = (name, strategy, regions)
      (self.trips, self.request, self.published) = (trips, request, published)
    }

    var yaml: String {
      let marked: [String] = regions.split(separator: " ").map(String.init)
      let names: [String] = marked.map { $0.replacing("*", with: "") }
      let cloud: String =
        strategy.hasPrefix("spanner") ? "gcp" : strategy.hasPrefix("cosmos") ? "azure" : "aws"
      let links: [String] = zip([(0, 1), (0, 2), (1, 2)], trips).map {
        "{between: [\(names[$0.0]), \(names[$0.1])], latency: \($1 / 2)ms}"
      }
      let table: String = """
        kind: sql, dialect: postgresql, think: 200ms, schema: "CREATE TABLE t (id integer PRIMARY KEY, v integer)", \
        data: "INSERT INTO t SELECT i, 0 FROM generate_series(1, 300) AS i"
        """
      func call(_ id: String, _ sql: String) -> String {
        "\(table), transactions: [{name: call, params: {id: \(id)}, sql: \"\(sql)\"}]"
      }
      let workload: String =
        switch request {
        case .select: call("{range: [1, 300]}", "SELECT v FROM t WHERE id = :id")
        case .insert: call("serial", "INSERT INTO t VALUES (:id + 300, 0)")
        case .update: call("{range: [1, 300]}", "UPDATE t SET v = v + 1 WHERE id = :id")
        case .read: "kind: register, keys: 1000, mix: {read: 1, write: 0}, think: 200ms"
        case .write: "kind: register, keys: 1000, mix: {read: 0, write: 1}, think: 200ms"
        case .mixed: "kind: register, keys: 100000, mix: {read: 80, write: 20}, rate: 200/s"
        }
      return """
        regions: [\(names.joined(separator: ", "))]
        network: {preset: \(cloud)\(links.isEmpty ? "" : ", links: [\(links.joined(separator: ", "))]")}
        strategy: {preset: \(strategy)}
        places: [{name: app, near: \(names[marked.firstIndex { $0.hasSuffix("*") } ?? 0]), clients: \(request == .mixed ? 200 : 2), access: 250us}]
        workload: {\(workload)}
        duration: 10s
        \(request == .update ? "homes: {by: {call: id}, local: 100%}" : "")
        """
    }
  }

  static let cockroach: String = "cockroachdb-region-survival"
  static let yugabyte: String = "yugabytedb, leaders: us-east-1"

  static let figures: [Figure] = [
    Figure(
      "CockroachDB, a strong read at the leader", cockroach, "us-east-1* us-west-2 eu-west-1",
      [70, 70, 125], .select, 1...1),
    Figure(
      "CockroachDB, a follower read", "\(cockroach), reads: stale, staleness: 4800ms",
      "us-west-2 us-east-1* eu-west-1", [70, 125, 70], .select, 1...1),
    Figure(
      "CockroachDB, an insert far from the leader", cockroach, "us-east-1 us-west-2 eu-west-1*",
      [70, 70, 125], .insert, 139...139),
    Figure(
      "CockroachDB, a write at a second home", cockroach, "us-east-1 eu-west-1* eu-central-1",
      [70, 120, 12], .update, 13...15),
    Figure(
      "YugabyteDB, a write at the leader", yugabyte, "us-east-1* us-east-2 us-west-2",
      [30, 60, 40], .insert, 30...30),
    Figure(
      "YugabyteDB, a far strong read", yugabyte, "us-east-1 us-east-2 us-west-2*", [30, 60, 40],
      .select, 60...60),
    Figure(
      "YugabyteDB, a follower read", "\(yugabyte), reads: stale, staleness: 30s",
      "us-east-1 us-east-2 us-west-2*", [30, 60, 40], .select, 2...2),
    Figure(
      "Spanner, a strong read at a far replica",
      "spanner-multi-region, members: [europe-west4, europe-west3, europe-west6]",
      "europe-west4 europe-west3 europe-west6 us-east1*", [], .read, 100...100),
    Figure(
      "Cosmos DB, a local write", "cosmos-db-session", "westus2* centralus", [], .write, 5...5),
    Figure(
      "DynamoDB MRSC, a write", "dynamodb-global-tables-mrsc", "us-east-1* us-east-2 us-west-2", [],
      .write, 59.5...59.5),
    Figure(
      "DynamoDB MRSC, a strong read", "dynamodb-global-tables-mrsc",
      "us-east-1* us-east-2 us-west-2", [], .read, 56.5...56.5),
    Figure(
      "Aurora, a forwarded insert", "aurora-global-database", "us-east-1 us-east-2*", [], .insert,
      70...80),
    Figure(
      "Aurora, a globally consistent read", "aurora-global-database, reads: global",
      "us-east-1 us-east-2*", [], .mixed, 370...750),
    Figure(
      "Aurora DSQL, a write", "aurora-dsql, witness: us-west-2", "us-east-1* us-east-2 us-west-2",
      [], .insert, 82...82),
    Figure(
      "Galera, an insert at one node", "galera", "ap-southeast-2* sa-east-1", [316], .insert,
      360...360),
    Figure(
      "Galera, an insert at the other", "galera", "ap-southeast-2 sa-east-1*", [316], .insert,
      360...360),
  ]

  /// docs/validation.md omits these figures. Each supplied its preset's own time, or repeats another figure.
  static let unlisted: [String] = [
    "Cosmos DB", "DynamoDB", "Aurora DSQL", "Aurora, a forwarded", "Galera, an insert at the other",
  ]

  /// A figure is right within a quarter, or within 2 ms.
  @Test(.slow, arguments: figures) func theMedianIsThePublishedOne(figure: Figure) async throws {
    let run = try await Scenario.load(Array(figure.yaml.utf8), file: "published.yaml")[0].run()
    let median = try #require(run.scorecard.designs[0][.p50].median) * 1_000
    let nearest = min(max(median, figure.published.lowerBound), figure.published.upperBound)
    #expect(abs(median - nearest) <= max(2, nearest / 4), "\(median) ms")
    if Self.unlisted.contains(where: figure.testDescription.hasPrefix) { return }
    let manual = try String(
      contentsOf: URL(filePath: #filePath).deletingLastPathComponent().appending(
        path: "../../docs/validation.md"), encoding: .utf8)
    let row = try #require(
      manual.split(separator: "\n").first { $0.hasPrefix("| \(figure.testDescription) |") })
    let stated = try #require(
      Double(row.split(separator: "|")[2].trimmingCharacters(in: .whitespaces)))
    #expect(abs(stated - median) <= max(0.5, median / 20), "\(median) ms")
  }
}
