// A repeated query that reads sorted rows finds what it would find by sorting, and costs the simulated server the same.

import Histories
import SQLScenarios
import ScenarioFile
import ScenarioHarness
import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct SortedSearchTests {
  /// `#` follows each column of a sort key. With `+ 0` in its place, the query reads and sorts all rows.
  private static let queries = [
    "SELECT id FROM jobs WHERE done IS NULL ORDER BY n# DESC, id# LIMIT 3",
    "SELECT id FROM jobs WHERE state = 'ready' AND n <> 9 ORDER BY n# DESC NULLS LAST LIMIT 2 OFFSET 3",
    "SELECT id FROM jobs WHERE state = ANY ('{ready,late}') AND id > :job ORDER BY n# LIMIT 4",
    "SELECT id FROM jobs WHERE done IS NULL ORDER BY id# DESC LIMIT 2",
    "SELECT jobs.id FROM jobs JOIN owners o ON o.id = owner WHERE o.name <> 'a' ORDER BY n# LIMIT 5",
    "SELECT max(id#) AS id FROM jobs WHERE state = 'ready'",
    "SELECT min(n#) AS id FROM jobs WHERE id % 100 = :job % 100",
  ]

  private static func scenario(_ transactions: [String], _ rest: String) -> String {
    """
    regions: [a, b]
    network: {latency: 5ms}
    \(rest)
      kind: sql
      dialect: postgresql
      schema: |
        CREATE TABLE owners (id integer PRIMARY KEY, name text);
        CREATE TABLE jobs (id integer PRIMARY KEY, owner integer, state text, n integer, done integer);
        CREATE INDEX states ON jobs (state);
        CREATE TABLE found (id uuid PRIMARY KEY, query integer, sorted text, whole text);
      data: |
        INSERT INTO owners VALUES (0, 'a'), (1, 'b');
        INSERT INTO jobs SELECT i, i % 3, CASE WHEN i % 4 = 0 THEN 'late' ELSE 'ready' END, i * 7 % 100, nullif(i % 5 / 4, 0)
        FROM generate_series(1, 500) i;
      transactions:
    \(transactions.enumerated().map { "    - {name: t\($0), params: {job: {range: [1, 560]}, n: {range: [-9, 110]}, key: uuid}, sql: \"\($1)\"}" }.joined(separator: "\n"))
    """
  }

  /// Half of the checks have a row of their own, and the pause lets a snapshot grow old.
  @Test(
    .slow,
    arguments: [
      ("async-primary", "read-committed"), ("async-primary", "repeatable-read"),
      ("multi-writer", "repeatable-read"), ("crdt", "serial"), ("raft", "read-committed"),
    ], 1...SampleSize.of(quick: UInt64(1), full: 30))
  func changingRowsGiveTheResultOfAWholeSort(design: (kind: String, level: String), seed: UInt64)
    throws
  {
    let checks = Self.queries.enumerated().map { number, query in
      let lists = ["", " + 0"].map {
        "(SELECT string_agg(id::text, ',') FROM (\(query.replacing("#", with: $0))) s)"
      }
      return
        "SELECT n AS old FROM jobs WHERE id = 1; UPDATE jobs SET n = :n WHERE id = :job AND :n % 2 = 1; SELECT pg_sleep(0.03); INSERT INTO found SELECT :key, \(number), \(lists.joined(separator: ", "))"
    }
    let changes = [
      "UPDATE jobs SET n = nullif(:n, 50), state = 'ready' WHERE id = :job",
      "UPDATE jobs SET done = 1, state = 'done' WHERE id = (SELECT id FROM jobs WHERE done IS NULL ORDER BY n DESC LIMIT 1 FOR UPDATE)",
      "DELETE FROM jobs WHERE id = (SELECT id FROM jobs ORDER BY n LIMIT 1 FOR UPDATE SKIP LOCKED)",
      "INSERT INTO jobs VALUES (:job, 1, 'ready', :n, NULL) ON CONFLICT DO NOTHING",
    ]
    let text = Self.scenario(
      checks + changes,
      """
      strategy: {kind: \(design.kind)}
      duration: 3s
      workload:
        rate: 150/s
        isolation: \(design.level)
      """)
    let rows = try run(
      text,
      [
        "SELECT query, sorted, whole FROM found WHERE sorted IS NOT whole",
        "SELECT query FROM found GROUP BY query HAVING count(*) > 15 AND count(DISTINCT whole) > 1",
      ], seed: seed
    ).rows
    #expect(rows[0] == [])
    // The changes can miss the first rows of one query.
    #expect(rows[1].count >= Self.queries.count - 1)
  }

  @Test(arguments: queries.map { $0.replacing("#", with: "").replacing(":job", with: "7") })
  func theSimulatedServerPaysForItsOwnPlanEachTime(sql: String) throws {
    let latencies = try [1, 9].map { count in
      let script = (1...count).map { "{at: \($0)00ms, client: a/0, transaction: t0}" }
      let rest = """
        strategy: {kind: async-primary}
        machine: {scanned-row: 10us, row: 10us}
        duration: 2s
        script: [\(script.joined(separator: ", "))]
        workload:
        """
      return try #require(simulate(Self.scenario([sql], rest)).sql?.transactions[0].p50)
    }
    #expect(abs(latencies[1] / latencies[0] - 1) < 0.01)
  }

  @Test(arguments: [0, 1, 3, 4, 5].map { queries[$0].replacing("#", with: "") })
  func aCallOfTheSearchForConflictsReadsFewRows(sql: String) throws {
    let text = Self.scenario([sql], "strategy: {kind: crdt}\nworkload:")
    let workload = try #require(loadFirst(text).sql)
    let region = try TrialRegion(
      #require(workload.database), of: workload, SQLOptions(), keepsResults: false)
    let call = Call(number: 1, transaction: 0, arguments: [1, 1, .null], isReadOnly: true)
    let outcome = region.execute(call, sequences: ([:], 0, 1))
    #expect(outcome.execution.failure == nil && (1..<60).contains(outcome.visitedRows))
  }
}
