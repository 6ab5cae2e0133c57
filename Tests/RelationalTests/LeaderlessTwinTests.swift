// Under a CRDT and a quorum, drawn SQL scripts leave the same data as the same operations on built-in registers, counters and sets.

import Analysis
import Simulation
import TestSupport
import Testing

@Suite struct LeaderlessTwinTests {
  enum Twin: String {
    case register, counter, set

    /// Keys 0 and 1 are two columns of one row, and key 2 is in another row.
    func actions(key: Int, value: Int, isRemove: Bool) -> (sql: String, builtIn: String) {
      let column = key == 1 ? "y" : "x"
      return switch self {
      case .register:
        (
          "UPDATE t SET \(column) = \(value) WHERE id = \(key / 2)",
          "op: write, key: k\(key), value: \(value)"
        )
      case .counter:
        (
          "UPDATE t SET \(column) = \(column) + \(value) WHERE id = \(key / 2)",
          "op: add, key: k\(key), value: \(value)"
        )
      // Only a row that exists can be deleted.
      case .set:
        (
          "INSERT INTO t VALUES (\(key + 5), 0, 0) ON CONFLICT (id) DO UPDATE SET x = \(value)"
            + (isRemove ? "; DELETE FROM t WHERE id = \(key + 5)" : ""),
          "op: \(isRemove ? "remove" : "insert"), value: \(key + 5)"
        )
      }
    }

    var queries: (sql: String, builtIn: String) {
      self == .set
        ? ("SELECT id FROM t WHERE id > 1", "SELECT element FROM elements")
        : (
          "SELECT 'k' || (2 * id), x FROM t WHERE x <> 0 UNION SELECT 'k1', y FROM t WHERE y <> 0",
          "SELECT key, value FROM items"
        )
    }
  }

  private func compare(
    _ twin: Twin, _ strategy: String, faults: String, gap: Int, _ random: inout Random
  ) throws {
    let steps = (1...10).map { step in
      (
        step * gap, random.pick(LeaderlessScript.regions),
        twin.actions(key: random.below(3), value: 1 << step, isRemove: random.below(3) == 0)
      )
    }
    let tables = LeaderlessScript.tables(
      "CREATE TABLE t (id integer PRIMARY KEY, x integer, y integer)",
      data: "INSERT INTO t VALUES (0, 0, 0), (1, 0, 0)",
      dialect: random.pick(["sqlite", "postgresql"]))
    let script = LeaderlessScript(
      strategy: strategy, workload: tables, steps: steps.map { ($0, $1, "sql: \"\($2.sql)\"") },
      faults: faults)
    let sql = try script.run(query: twin.queries.sql)
    let builtIn = try LeaderlessScript(
      strategy: strategy, workload: "kind: \(twin)", steps: steps.map { ($0, $1, $2.builtIn) },
      faults: faults
    ).run(query: twin.queries.builtIn)
    #expect(sql.rows == builtIn.rows && sql.run.isBugFree, "\(script.text)")
    guard twin != .set else { return }
    let missing = [sql.run, builtIn.run].map { $0.lost + $0["discarded-writes"] }
    #expect(missing[0] == missing[1], "\(script.text)")
  }

  @Test(.slow, arguments: [Twin.register, .counter, .set]) func crdt(twin: Twin) throws {
    for seed in 1...SampleSize.of(quick: 4, full: 200) {
      var random = Random(seed: UInt64(seed), stream: twin.rawValue)
      let options = [
        "crdt", "exchange: \(random.pick(["operation", "delta", "state"]))",
        "clock: \(random.pick(["hybrid", "wall", "causal"]))",
        "set: \(random.pick(["add-wins", "remove-wins"]))",
        "delta-columns: [\(twin == .counter ? "t.x, t.y" : "")]",
      ]
      let faults = [
        "{at: 400ms, for: 3s, isolate: a}",
        random.pick([
          "{at: 100ms, for: 3s, clock-step: b, by: 630ms}", "{at: 1100ms, for: 600ms, crash: c}",
          "{at: 1900ms, outage: a}",
        ]),
      ]
      try compare(
        twin, options.joined(separator: ", "), faults: faults.joined(separator: ", "), gap: 250,
        &random)
    }
  }

  /// A SQL write reads first, so it ends later than a register's. The steps do not overlap, and a crash falls between two of them.
  @Test(arguments: [Twin.register, .counter]) func quorum(twin: Twin) throws {
    for seed in 1...SampleSize.of(quick: 4, full: 200) {
      var random = Random(seed: UInt64(seed), stream: twin.rawValue)
      let options = [
        "quorum", "linearizable: \(random.below(2) == 0)",
        "hinted-handoff: \(random.below(2) == 0)",
        "compare-and-set: \(random.pick(["none", "paxos"]))",
      ]
      let fault =
        "{at: \(1 + random.below(4))900ms, for: 3s, crash: \(random.pick(LeaderlessScript.regions))}"
      try compare(twin, options.joined(separator: ", "), faults: fault, gap: 1_000, &random)
    }
  }

  @Test func aCoordinatorWithAStaleCopyDiscardsNothing() throws {
    let add = "sql: \"UPDATE t SET x = x + 1 WHERE id = 0\""
    let result = try LeaderlessScript(
      strategy: "quorum, hinted-handoff: false",
      workload: LeaderlessScript.tables(
        "CREATE TABLE t (id integer PRIMARY KEY, x integer)", data: "INSERT INTO t VALUES (0, 0)",
        dialect: "sqlite"),
      steps: [(2_000, "b", add), (4_000, "a", add), (5_000, "a", add), (6_000, "c", add)],
      faults: "{at: 2900ms, for: 3s, crash: c}"
    ).run(query: "SELECT x FROM t")
    #expect(result.run.lost + result.run["discarded-writes"] == 0)
  }
}
