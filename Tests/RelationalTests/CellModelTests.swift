// Drawn histories on cells, against a model of Cassandra's documented merge. The model has no rows that merge: it looks through all
// statements for the one that decides each cell.

import Analysis
import Simulation
import TestSupport
import Testing

private struct Statement {
  enum Kind { case insert, update, delete, add }

  let kind: Kind
  let id: Int
  /// By the column's name. Nil is NULL.
  let values: [(String, Int?)]
  var timestamp = 0

  init(_ random: inout Random, counts: Bool) {
    kind = counts ? .add : random.pick([.insert, .update, .update, .delete])
    id = 1 + random.below(3)
    let columns = counts ? ["n"] : random.pick([["x"], ["y"], ["x", "y"]])
    values = columns.map { ($0, !counts && random.below(5) == 0 ? nil : 1 + random.below(9)) }
  }

  var sql: String {
    let texts = values.map { $1.map(String.init) ?? "NULL" }
    let sets = zip(values, texts).map { "\($0.0) = \($1)" }.joined(separator: ", ")
    let names = values.map(\.0).joined(separator: ", ")
    return switch kind {
    case .insert: "INSERT INTO t (id, \(names)) VALUES (\(id), \(texts.joined(separator: ", ")))"
    case .update: "UPDATE t SET \(sets) WHERE id = \(id)"
    case .delete: "DELETE FROM t WHERE id = \(id)"
    case .add: "UPDATE counts SET n = n + \(texts[0]) WHERE id = \(id)"
    }
  }
}

/// The rows after some statements, if the cells that were written before `expiredUntil` have expired.
private func model(_ statements: [Statement], expiredUntil: Int) -> String {
  let rows = (1...3).compactMap { id -> String? in
    let own = statements.filter { $0.id == id && $0.kind != .add }
    let deleted = own.filter { $0.kind == .delete }.map(\.timestamp).max() ?? .min
    let live = own.filter { $0.kind != .delete && $0.timestamp > max(deleted, expiredUntil) }
    let cells = ["x", "y"].map { column -> Int? in
      let writes = live.flatMap { write in
        write.values.filter { $0.0 == column }.map { (time: write.timestamp, value: $0.1) }
      }
      let last = writes.filter { $0.time == writes.map(\.time).max() }.map(\.value)
      return last.contains(nil) ? nil : last.compactMap(\.self).max()
    }
    guard live.contains(where: { $0.kind == .insert }) || cells != [nil, nil] else { return nil }
    return "t|\(id)|\(cells[0] ?? 0)|\(cells[1] ?? 0)"
  }
  let counts = (1...3).compactMap { id -> String? in
    let amounts = statements.filter { $0.id == id && $0.kind == .add }.compactMap { $0.values[0].1 }
    return amounts.isEmpty ? nil : "counts|\(id)|\(amounts.reduce(0, +))|0"
  }
  return (counts + rows).joined(separator: " ")
}

@Suite struct CellModelTests {
  /// Seed 276 updates a row that its own transaction has inserted.
  @Test(
    .slow, arguments: Set(1...SampleSize.of(quick: 12, full: 3_000 as UInt64)).union([276]).sorted()
  )
  func drawnHistoriesEndAsTheModelSays(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "cells")
    let skews = ["a": 0, "b": 730, "c": 1_460]
    let expires = random.below(3) == 0
    var all: [Statement] = []
    var steps: [(Int, String, String)] = []
    for number in 0..<4 + random.below(12) {
      let (at, region) = (
        500 + 100 * number + (expires && number > 6 ? 20_000 : 0), random.pick(["a", "b", "c"])
      )
      var own = (0...random.below(3)).map { _ in Statement(&random, counts: random.below(4) == 0) }
      for index in own.indices { own[index].timestamp = at + (skews[region] ?? 0) }
      all += own
      steps.append((at, region, "sql: \"\(own.map(\.sql).joined(separator: "; "))\""))
    }
    steps.append((expires ? 22_000 : 3_000, "a", "sql: \"SELECT 1\""))
    let options = random.pick([
      "w: one, r: one", "w: one, r: one, hinted-handoff: false", "w: one, tombstones: 10m",
    ])
    var script = LeaderlessScript(
      strategy:
        "quorum, sql-rows: cells, delta-columns: [counts.n], anti-entropy: 200ms, \(options)"
        + (expires ? ", ttl: {t: 15s}" : ""),
      workload: LeaderlessScript.tables(
        "CREATE TABLE t (id integer PRIMARY KEY, x integer, y integer); CREATE TABLE counts (id integer PRIMARY KEY, n integer NOT NULL)",
        data: "INSERT INTO t VALUES (4, NULL, NULL); DELETE FROM t",
        dialect: random.pick(["sqlite", "postgresql"])),
      steps: steps)
    script.faults =
      (["b", "c"].map { "{at: 0s, for: 1h, clock-step: \($0), by: \(skews[$0] ?? 0)ms}" }
      + [
        "{at: 100ms, for: \(500 + random.below(2_000))ms, isolate: \(random.pick(["a", "b", "c"]))}"
      ]).joined(separator: ", ")
    let result = try script.run(
      query:
        "SELECT 't', id, coalesce(x, 0), coalesce(y, 0) FROM t UNION ALL SELECT 'counts', id, n, 0 FROM counts"
    )
    #expect(result.rows == [model(all, expiredUntil: expires ? 10_000 : .min)], "\(script.text)")
  }
}
