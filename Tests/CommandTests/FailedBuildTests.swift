// A conflict that only the search met, a rule that healed, and requirements that no design meets each
// fail the command, in every format and in the library.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct FailedBuildTests {
  /// With a million seats, no run meets the conflict.
  private static let lucky = """
    regions: [a, b]
    strategy: {kind: crdt}
    duration: 1s
    workload:
      kind: sql
      think: 200ms
      schema: CREATE TABLE tickets (id text PRIMARY KEY, seat integer)
      transactions:
        - name: book
          params: {id: uuid, seat: {range: [1, 1000000]}}
          sql: |
            SELECT count(*) AS taken FROM tickets WHERE seat = :seat;
            ABORT IF :taken > 0;
            INSERT INTO tickets VALUES (:id, :seat);
    invariants: [{name: rule, sql: SELECT seat FROM tickets GROUP BY seat HAVING count(*) > 1}]
    """

  /// The same race, against a constraint and without an invariant.
  private static let constrained =
    lucky.components(separatedBy: "invariants:")[0]
    .replacing("seat integer", with: "seat integer UNIQUE")

  /// The balance is -60 from 1 s to 3 s.
  private static let healed = """
    regions: [a, b]
    strategy: {kind: crdt, delta-columns: [accounts.balance]}
    duration: 4s
    workload:
      kind: sql
      schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer)
      data: INSERT INTO accounts VALUES (1, 100)
    script:
      - {at: 1s, client: a/0, sql: UPDATE accounts SET balance = balance - 80 WHERE balance >= 80}
      - {at: 1s, client: b/0, sql: UPDATE accounts SET balance = balance - 80 WHERE balance >= 80}
      - {at: 3s, client: a/0, sql: UPDATE accounts SET balance = balance + 100}
    invariants: [{name: rule, sql: SELECT min(balance) FROM accounts, expect: ">= 0"}]
    """

  /// A write under Raft needs a round trip of 200 ms.
  private static let slow = """
    regions: [a, b, c]
    network: {latency: 100ms}
    strategy: {kind: raft}
    duration: 3s
    workload: {kind: register, mix: {write: 1}, think: 50ms, sessions: false}
    requirements: {p50: 100ms}
    """

  @Test(.slow, arguments: [lucky, constrained, healed, slow], [1, 2])
  func everyFormatFails(text: String, seeds: Int) async throws {
    let folder = try Workspace(["s.yaml": text])
    let files = "--junit r.xml --sarif r.sarif --csv r.csv --evidence e.html --markdown r.md"
    let result = try folder.run("splitbrain run s.yaml --seeds \(seeds) --format json \(files)")
    func file(_ name: String) throws -> String {
      try String(contentsOfFile: folder.path(name), encoding: .utf8)
    }
    #expect(result.status == 1, "\(result.errors)")
    for line in result.output.split(separator: "\n") {
      let object = try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any]
      #expect(object?["outcome"] as? String == "not-as-expected")
    }
    #expect(try file("r.xml").contains("failures=\"\(seeds)\" errors=\"0\" skipped=\"0\""))
    #expect(try file("r.sarif").contains(/"level": ?"error"/))
    #expect(try file("r.csv").matches(of: /,not-as-expected,/).count == seeds)
    for name in ["e.html", "r.md"] {
      #expect(try !file(name).contains(/No harm was found|No promise or expectation failed/))
    }
    #expect(try folder.run("splitbrain sweep s.yaml --seeds \(seeds) --out r.db").status == 1)
    let scenario = try Scenario.load(path: folder.path("s.yaml"))[0]
    #expect(try await scenario.run(seed: UInt64(seeds)).verdict == .violated)
    let swept = try await scenario.sweep(seeds: 1...UInt64(seeds))
    #expect(swept.failures.count == seeds)
    #expect(throws: Scorecard.Failure.self) { try swept.scorecard.require() }
  }

  @Test(
    .slow,
    arguments: [
      (lucky, "--set 'expect={rule: judged}'"), (lucky, "--set 'expect={rule: violated}'"),
      (healed, "--set invariants.0.when=at-end"),
      // The initial rows do not meet this rule, so it is a goal.
      (healed, "--set 'invariants.0.expect=\"== 40\"'"),
      (slow, "--set requirements.p50=1s"),
      // Only `decide` runs the failure that this requirement is about.
      (slow, "--set 'requirements={rto: 1s}'"),
    ])
  func theUserCanAcceptIt(text: String, flags: String) throws {
    let result = try Workspace(["s.yaml": text]).run("splitbrain run s.yaml --format json \(flags)")
    #expect(result.status == 0, "\(result.errors)")
  }

  @Test(.slow) func oneDesignThatMeetsTheRequirementsIsEnough() throws {
    let designs = "\nvariants: [{name: raft}, {name: other, strategy: {kind: OTHER}}]"
    for (other, status) in [("crdt", Int32(0)), ("quorum", 1)] {
      let folder = try Workspace(["s.yaml": Self.slow + designs.replacing("OTHER", with: other)])
      let result = try folder.run("splitbrain run s.yaml")
      #expect(result.status == status, "\(result.errors)")
      #expect(
        result.output.contains(/FAILED: \d of \d designs (missed|did not pass)/) == (status == 1))
      #expect(try folder.run("splitbrain run s.yaml --enforce-requirements").status == 1)
    }
  }

  @Test func aConstraintThatHealedFails() throws {
    let text = Self.healed.replacing(
      "balance integer", with: "balance integer CHECK (balance >= 0)")
    let result = try Workspace(["s.yaml": text]).run(
      "splitbrain run s.yaml --set invariants=null --format csv")
    #expect(result.status == 1 && result.output.contains(",not-as-expected,check-constraints,"))
  }

  @Test(.slow) func aConflictGetsAFixThatPasses() async throws {
    let run = try await Scenario.load(Self.lucky.utf8, file: "s.yaml")[0].run()
    #expect(run.scorecard.description.contains("held in this run, but a search found"))
    let fix = try #require(await run.fix())
    #expect(fix.changes == ["strategy.coordinated=[book]"])
    try await fix.scenario.run().scorecard.require()
  }
}
