// The user's rules through the commands: `decide`, `explore`, `shrink`, the templates, and a swarm of `coordinated`.

import Foundation
import TestSupport
import Testing

@Suite struct RuleTests {
  /// No two users of a run ask for the same handle.
  private static let handles = """
    regions: [a, b, c]
    network: {latency: 20ms}
    workload:
      kind: sql
      dialect: postgresql
      rate: 10/s
      schema: CREATE TABLE members (id uuid PRIMARY KEY, handle text)
      transactions:
        - name: sign up
          params: {id: uuid, handle: {range: [1, 5000000], format: "h{}"}}
          sql: INSERT INTO members SELECT :id, :handle WHERE NOT EXISTS (SELECT 1 FROM members WHERE handle = :handle)
    duration: 2s
    invariants: [{name: one owner, sql: SELECT handle FROM members GROUP BY handle HAVING count(*) > 1}]
    requirements: {steady-write-p99: 1s, consistency: [one owner]}
    variants:
      - {name: local, strategy: {kind: crdt}}
      - {name: ordered, strategy: {kind: crdt, coordinated: [sign up]}}
    """

  private static let fixture = URL(fileURLWithPath: #filePath + "/../../Fixtures/coordinated.yaml")
    .standardized.path

  @Test(.slow) func decideRulesOutWhatOnlyTheSearchFinds() throws {
    let result = try Workspace(["s.yaml": Self.handles]).run(
      "splitbrain decide s.yaml --seeds 1 --flip-seeds 0 --details")
    let text = result.output.replacing(/\s+/, with: " ")
    #expect(result.status == 0 && text.contains("Recommended: ordered."), "\(result)")
    #expect(text.contains("local: breaks the rule 'one owner' if sign up runs twice"))
    #expect(text.contains(/one owner observed in [\d,]+ search trials?/))
    #expect(text.contains("a region runs each transaction in one step"))
  }

  @Test(.slow) func exploreGivesACommandThatShowsEachConflict() throws {
    let workspace = try Workspace(["s.yaml": Self.handles])
    let result = try workspace.run("splitbrain explore s.yaml --variant local --format json")
    let report = try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any]
    let conflicts = try #require(report?["conflicts"] as? [[String: Any]])
    #expect(
      result.status == 1 && conflicts.map { $0["transactions"] as? [String] } == [["sign up"]])
    let replay = try workspace.run(try #require(conflicts[0]["replay"] as? String))
    #expect(replay.status == 1 && replay.output.contains("local broke \"one owner\""), "\(replay)")
    let fixed = try workspace.run("splitbrain explore s.yaml --variant ordered")
    #expect(fixed.status == 0 && fixed.output.contains(/not\s+a\s+proof|prove\s+nothing/))
  }

  /// The counterexample of this run also has a deposit.
  @Test(.slow) func aFixCoordinatesOnlyTheTransactionsInConflict() throws {
    let result = try Workspace([:]).run("splitbrain run balance --variant 'crdt counters'")
    #expect(result.output.contains("'strategy.coordinated=[transfer]'"), "\(result)")
  }

  /// An isolated region cannot commit a coordinated transaction, but a lost one still takes local writes with it.
  @Test(
    .slow,
    arguments: [
      ("for: 3s, isolate: a", "rto: \">= 3s\""), ("outage: a", "rpo-exposure: \">= 1ms\""),
    ])
  func recoveryIsThatOfTheWorseKindOfTransaction(fault: String, expectation: String) throws {
    let local = "transactions:\n    - {name: leave, sql: DELETE FROM members}"
    let scenario: String = Self.handles.replacing("transactions:", with: local)
    let result = try Workspace(["s.yaml": scenario]).run(
      "splitbrain run s.yaml --variant ordered --set duration=10s --set 'faults=[{at: 2s, \(fault)}]' --set 'expect={\(expectation)}'"
    )
    #expect(result.status == 0, "\(result)")
  }

  @Test(.slow) func exploreSaysThatAReaderIsInNoConflict() throws {
    let reader = "transactions:\n    - {name: look, sql: SELECT count(*) FROM members}"
    let result = try Workspace(["s.yaml": Self.handles.replacing("transactions:", with: reader)])
      .run("splitbrain explore s.yaml --variant local --details")
    #expect(result.output.contains(/the\s+search\s+omits\s+look\./), "\(result)")
  }

  @Test(.slow) func aCurveReportsAGuaranteeThatTheScenarioNames() throws {
    let scenario = """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register, keys: 1}
      duration: 1s
      expect: {linearizable: violated}
      """
    let result = try Workspace(["s.yaml": scenario]).run(
      "splitbrain curve s.yaml --vary network.scale=1,2 --seeds 1")
    #expect(result.status == 0 && result.output.contains(/broke\s+"linearizable"/), "\(result)")
  }

  @Test(.slow) func aShrunkScriptKeepsTheNamesThatItsRulesNeed() throws {
    let workspace = try Workspace([:])
    _ = try workspace.run(
      "splitbrain shrink \(Self.fixture) --set 'strategy.coordinated=[peek]' --check 'one order' --runs 600 --out small.yaml"
    )
    let small = try workspace.run("cat small.yaml").output
    #expect(small.ranges(of: "transaction: withdraw").count == 2, "\(small)")
    #expect(try workspace.run("splitbrain run small.yaml").output.contains("broke \"one order\""))
  }

  @Test(.slow) func coordinatedKeepsItsPromisesInASwarm() throws {
    let seeds = SampleSize.of(quick: 30, full: 1_000)
    func broken(_ settings: String) throws -> String {
      let result = try Workspace([:]).run(
        """
        splitbrain sweep \(Self.fixture) \(settings) --swarm --checks-only --store memory --seeds \(seeds) --out r.db > /dev/null
        splitbrain results r.db --format csv --sql "SELECT DISTINCT name FROM checks
          WHERE (verdict = 'violated' OR course = 'healed') AND role IN ('invariant', 'schema')
            AND seed NOT IN (SELECT seed FROM checks WHERE name = 'assumptions')
          UNION SELECT complaints FROM runs WHERE complaints <> ''"
        """)
      return result.output
    }
    #expect(try broken("") == "name\n")
    #expect(try broken("--set 'strategy.coordinated=[peek]'").contains("one order"))
  }

  @Test(arguments: [
    ("strategy.coordinated=[withdraws]", "withdraw"),
    ("strategy.clock=wall", "clock: hybrid or causal"),
    ("script=[{at: 0s, client: a/0, transaction: peek, params: {id: 1}}]", "parameter of peek"),
  ])
  func badNamesAndOptionsAreRefused(setting: String, message: String) throws {
    let result = try Workspace([:]).run(
      "splitbrain run \(Self.fixture) --set workload.think=null --set '\(setting)'")
    #expect(result.status == 65 && result.errors.contains(message), "\(result)")
  }

  @Test(.slow, arguments: ["balance", "cart", "usernames"])
  func aTemplateIsRightOnOneServerAtReadCommitted(template: String) throws {
    let result = try Workspace([:]).run(
      """
      splitbrain run \(template) --variant raft --seeds 4 --store memory --set 'strategy={kind: async-primary}' \
        --set 'faults=[]' --set workload.isolation=read-committed --set workload.think=20ms
      """)
    #expect(result.status == 0 && !result.output.contains(" broke "), "\(result)")
  }

  /// The trigger must not fire again for the rows that the file has.
  @Test(.slow, arguments: ["", ", data: shop.db"]) func aDatabaseFileBringsItsRows(data: String)
    throws
  {
    let workspace = try Workspace([
      "s.yaml": """
      regions: [a]
      strategy: {kind: raft}
      workload: {kind: sql, schema: shop.db\(data)}
      duration: 1s
      script: [{client: a/0, sql: "INSERT INTO items VALUES (2, x'00')"}]
      invariants: [{sql: SELECT (SELECT count(*) FROM items) + (SELECT count(*) FROM log), expect: 4}]
      """
    ])
    _ = try workspace.run(
      """
      python3 -c 'import sqlite3, sys; sqlite3.connect("shop.db").executescript(sys.argv[1])' "
      CREATE TABLE items (id INTEGER PRIMARY KEY, name); CREATE TABLE log (id INTEGER PRIMARY KEY);
      CREATE TRIGGER t AFTER INSERT ON items BEGIN INSERT INTO log VALUES (NULL); END;
      INSERT INTO items VALUES (1, 'it''s; here');"
      """)
    #expect(try workspace.run("splitbrain run s.yaml").status == 0)
  }
}
