// The time of `TestCluster` for ten times the steps. Replaying the script at each step would take a hundred times as long.

import Splitbrain

enum ClusterCost {
  static func run() throws {
    var rounds = Rounds()
    for _ in 0..<Rounds.count {
      rounds.add(try [300, 3_000].map { steps in try timed { try drive(steps: steps) } })
    }
    print("cluster: 3,000 transactions in \(fixed(rounds.seconds[1], 2)) s")
    print("  ratio to 300 transactions: \(rounds.ratio(1, to: 0))")
  }

  /// Every tenth transaction also has a partition and a query.
  private static func drive(steps: Int) throws {
    let cluster = try TestCluster(
      regions: ["us", "eu", "ap"], strategy: .crdt(deltaColumns: ["t.n"]),
      workload: .sql(
        schema: "CREATE TABLE t (id integer PRIMARY KEY, n integer)",
        data: "INSERT INTO t VALUES (1, 0)"))
    for step in 0..<steps {
      if step % 10 == 0 { try cluster.inject(.isolate("ap")) }
      try cluster.execute("UPDATE t SET n = n + 1", in: step % 2 == 0 ? "us" : "eu")
      guard step % 10 == 0 else { continue }
      _ = try cluster.query("SELECT n FROM t", in: "ap")
      try cluster.heal()
    }
    try cluster.advance(by: .seconds(30))
    let total: Int64? = try cluster.query("SELECT n FROM t", in: "ap")[0][0].integer
    if total != Int64(steps) { expect(total, Int64(steps), "the counter") }
  }
}
