// The keys of a script's entry that skip time, and that pause a call in the middle.

import TestSupport
import Testing

@Suite struct CallTimingTests {
  static func rows(dialect: String, options: String = "", sql: String, script: String) throws
    -> [String]
  {
    try run(
      """
      regions: [a]
      strategy: {kind: async-primary}
      duration: 5s
      workload:
        kind: sql
        dialect: \(dialect)
        schema: CREATE TABLE t (id integer PRIMARY KEY, x integer)
        data: INSERT INTO t VALUES (0, 0)
        transactions: [{name: call, params: {id: serial}, sql: "\(sql)"}]
        \(options)
      script: [\(script)]
      """, ["SELECT x FROM t"]
    ).rows[0]
  }

  @Test(arguments: [
    ("postgresql", "extract(epoch FROM now())::integer"), ("sqlite", "unixepoch('now')"),
  ])
  func aSkipMovesTheClockForGood(dialect: String, now: String) throws {
    let script = ["at: 1s", "at: 2s, skip: 1h", "at: 3s"].map {
      "{\($0), client: a/0, transaction: call}"
    }
    let times = try Self.rows(
      dialect: dialect, sql: "INSERT INTO t VALUES (:id + 10, \(now))",
      script: script.joined(separator: ", ")
    ).compactMap { Int($0) }.sorted().dropFirst()
    #expect(zip(times, times.dropFirst()).map { $1 - $0 } == [3_601, 1])
  }

  @Test(arguments: [("", "2"), (", pause-after: 1, resume-at: 2s", "1")])
  func aPausedCallMissesAnother(pause: String, total: String) throws {
    let rows = try Self.rows(
      dialect: "postgresql", options: "isolation: read-committed",
      sql: "SELECT x FROM t; UPDATE t SET x = :x + 1",
      script:
        "{at: 1s, client: a/0, transaction: call\(pause)}, {at: 1500ms, client: a/1, transaction: call}"
    )
    #expect(rows == [total])
  }
}
