// What SQL adds to the registers of a CRDT and of a quorum: constraints, searches, and rows that come and go.

import Analysis
import TestSupport
import Testing

private let dialects = ["sqlite", "postgresql"]

@Suite struct LeaderlessSQLTests {
  private func script(_ strategy: String, _ dialect: String, _ steps: [(Int, String, String)])
    -> LeaderlessScript
  {
    let schema = [
      "CREATE TABLE users (id integer PRIMARY KEY, name text UNIQUE, mail text, credit integer CHECK (credit >= 0), twice integer GENERATED ALWAYS AS (2 * credit) STORED)",
      "CREATE UNIQUE INDEX mails ON users (lower(mail)) WHERE id > 1",
      "CREATE TABLE posts (author integer REFERENCES users (id), size integer)",
    ]
    let tables = LeaderlessScript.tables(
      schema.joined(separator: "; "),
      data: "INSERT INTO users (id, name, credit) VALUES (1, 'ann', 10)", dialect: dialect)
    return LeaderlessScript(
      strategy: strategy, workload: tables, steps: steps.map { ($0, $1, "sql: \"\($2)\"") })
  }

  private let counters = "crdt, delta-columns: [users.credit]"
  private let spend = "UPDATE users SET credit = credit - 6 WHERE id = 1"

  @Test(arguments: ["crdt", "quorum"], dialects) func duplicatesAreStoredAndReported(
    strategy: String, dialect: String
  ) throws {
    let insert = "INSERT INTO users (id, name, mail) VALUES"
    let steps = [
      (500, "b", "\(insert) (2, 'bob', 'B@x')"), (501, "c", "\(insert) (3, 'bob', NULL)"),
      (1_000, "b", "\(insert) (4, 'bob', NULL)"),
      (1_200, "c", "\(insert) (5, 'eve', 'b@X')"),
      (1_500, "c", "UPDATE users SET credit = 7 WHERE name = 'bob'"),
    ]
    let result = try script(strategy, dialect, steps).run(query: "SELECT id, credit FROM users")
    #expect(result.rows == ["1|10 2|7 3|7"])
    #expect(["unique-constraints", "converged"].map(result.run.validity) == ["violated", "holds"])
  }

  @Test(arguments: dialects) func aMergeBreaksACheckAndRecomputesGeneratedColumns(dialect: String)
    throws
  {
    let steps = [
      (500, "a", spend), (600, "b", spend),
      (8_000, "c", "INSERT INTO posts SELECT id, twice FROM users WHERE id = 1"),
    ]
    let result = try script(counters, dialect, steps).run(
      query: "SELECT credit, twice, size FROM users, posts")
    #expect(
      result.rows == ["-2|-4|-4"] && result.run.validity(of: "check-constraints") == "violated")
    #expect(result.run["discarded-writes"] == 0)
  }

  @Test(arguments: [("add-wins", "ann|4", "holds"), ("remove-wins", "", "violated")])
  func theSetDecidesBetweenADeleteAndAWrite(policy: String, rows: String, foreignKeys: String)
    throws
  {
    let steps = [
      (500, "a", "\(spend); INSERT INTO posts VALUES (1, 0)"), (600, "b", "DELETE FROM users"),
    ]
    let result = try script("\(counters), set: \(policy)", "postgresql", steps).run(
      query: "SELECT name, credit FROM users")
    #expect(
      result.rows == [rows] && result.run.validity(of: "foreign-keys") == foreignKeys
        && result.run["discarded-writes"] == 1)
  }

  @Test(arguments: ["operation", "state"]) func anInsertRestartsACounter(exchange: String) throws {
    let insert = "INSERT INTO users (id, credit) VALUES"
    let steps = [
      (100, "a", spend), (200, "a", "DELETE FROM users"), (5_000, "b", "\(insert) (1, 3)"),
      (5_001, "c", "\(insert) (1, 5)"),
    ]
    var script = script("\(counters), exchange: \(exchange)", "sqlite", steps)
    script.faults = ""
    #expect(try script.run(query: "SELECT credit FROM users").rows == ["8"])
  }

  @Test(arguments: [("none", 2), ("paxos", 1)]) func consensusRefusesAChangedRow(
    consensus: String, commits: Int
  ) throws {
    var script = script(
      "quorum, compare-and-set: \(consensus)", "postgresql", [(500, "b", spend), (501, "c", spend)])
    script.faults = ""
    let result = try script.run(query: "SELECT credit FROM users")
    #expect(
      result.rows == ["4"] && result.run.measures.requests.ok == commits
        && result.run["lost-updates"] == Double(commits - 1))
  }

  @Test func aSumOutsideItsTypeIsAViolation() throws {
    let add = "UPDATE t SET x = x + 20000"
    var script = script(
      "crdt, delta-columns: [t.x]", "postgresql", [(500, "a", add), (600, "b", add)])
    script.workload = LeaderlessScript.tables(
      "CREATE TABLE t (id integer PRIMARY KEY, x smallint CHECK (x >= 0))",
      data: "INSERT INTO t VALUES (1, 0)", dialect: "postgresql")
    #expect(try simulate(script.text).validity(of: "check-constraints") == "violated")
  }

  @Test(arguments: [(1, "unknown"), (2, "holds")]) func rowsWithoutAReplicaEarnNoPass(
    replicas: Int, verdict: String
  ) throws {
    var script = script("quorum, n: \(replicas)", "sqlite", [(100, "b", spend)])
    script.faults = "{at: 1s, outage: a}"
    let run = try simulate(
      script.text
        + "\nsettle: 1s\ninvariants: [{name: users, sql: SELECT * FROM users, expect: some}]")
    #expect(run.validity(of: "users") == verdict)
  }

  /// Region a has missed the inserts. There are enough of them for the replicas to return chunks.
  @Test(arguments: [
    ("r: 2", 100), ("r: 1", 0),
    ("n: 2, sloppy: true, hinted-handoff: true", 100),
  ])
  func aSearchReadsAQuorum(options: String, found: Int) throws {
    let steps = [
      (500, "b", "INSERT INTO posts SELECT NULL, n FROM generate_series(1, 100) n"),
      (
        3_200, "a",
        "UPDATE users SET credit = (SELECT count(*) FROM posts WHERE size > 0) WHERE id = 1"
      ),
    ]
    var script = script(
      "quorum, \(options)" + (options.contains("hinted") ? "" : ", hinted-handoff: false"),
      "postgresql", steps)
    script.faults = "{at: 100ms, for: 2900ms, crash: a}"
    let result = try script.run(query: "SELECT credit, (SELECT count(*) FROM posts) FROM users")
    #expect(result.rows == ["\(found)|100"] && result.run.validity(of: "converged") == "holds")
  }
}
