// Races that an application has on one server, and what removes them.

import Splitbrain
import Testing

@Suite struct OneServerTests {
  private typealias Shop = LogAuditTests

  private func sales(_ begin: [String] = [], lock: String = "") -> String {
    log(
      transactions: [(1, 48), (2, 65)].map { id, left in
        begin + [
          "SELECT stock FROM items WHERE id = \(id)\(lock)",
          "UPDATE items SET stock = \(left) WHERE id = \(id)",
        ]
      })
  }

  private func result(_ log: String, _ change: (inout AuditAssumptions) -> Void = { _ in }) throws
    -> Audit
  {
    try audit(Shop.schema, data: Shop.data, log: log) {
      $0.assumptions.singleWriter = ["items", "holds", "shops"]
      change(&$0.assumptions)
    }
  }

  @Test(.slow) func aSingleWriterDoesNotPreventALostUpdate() throws {
    let racing = try result(sales())
    #expect(racing.verdict == .notReady && racing.pairs.map(\.occursOnOneServer) == [true])
    #expect(try verdict(of: racing.pairs[0].worst.scenario) == .violated)
    let safe = [
      try result(sales(lock: " FOR UPDATE")),
      try result(sales(["SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"])),
      try result(sales()) { $0.lockReads = ["update items"] },
      try result(log(transactions: Shop.sales)),
    ]
    #expect(safe.allSatisfy { $0.verdict == .readyUnderAssumptions })
  }

  /// What the application reads back has no part in the race.
  @Test(
    arguments: [" RETURNING version", " RETURNING *", "; SELECT version FROM notes WHERE id = 1"],
    ["", " FOR UPDATE"])
  func aValueThatIsReadBackHidesNoLostUpdate(readBack: String, lock: String) throws {
    let edits = ["a", "b"].map {
      [
        "SELECT body FROM notes WHERE id = 1\(lock)",
        "UPDATE notes SET body = '\($0)', version = version + 1 WHERE id = 1\(readBack)",
      ]
    }
    let result = try audit(
      "CREATE TABLE notes (id int PRIMARY KEY, body text, version int);",
      data: "INSERT INTO notes VALUES (1, '', 0);", log: log(transactions: edits)
    ) { $0.assumptions.singleWriter = ["notes"] }
    #expect(result.verdict == (lock.isEmpty ? .notReady : .readyUnderAssumptions))
  }

  @Test(.slow) func aCheckBeforeAnInsertNeedsSerializable() throws {
    let holds = log(transactions: Shop.holds)
    #expect(
      try result(holds) { ($0.lockReads, $0.repeatableRead) = (["all"], ["all"]) }.verdict
        == .notReady)
    #expect(try result(holds) { $0.serializable = ["all"] }.verdict == .readyUnderAssumptions)
    // No level reaches another region.
    #expect(
      try result(holds) { ($0.singleWriter, $0.serializable) = ([], ["all"]) }.verdict == .notReady)
  }

  @Test(.slow) func aPlanListsTheRacesWithoutTheirRemedies() throws {
    let folder = Folder()
    var options = AuditOptions()
    options.presets = ["pglogical"]
    (options.log, options.data) = (
      try folder.write("log", sales() + log(transactions: Shop.holds)),
      try folder.write("data.sql", Shop.data)
    )
    let (plan, verification) = try AuditPlan.propose(
      for: SchemaSource(text: Shop.schema), options, catalog: .standard)
    #expect(verification.verdict == .readyUnderAssumptions)
    #expect(
      (plan.assumptions.lockReads + plan.assumptions.serializable).isEmpty)
    #expect(
      verification.pairs.flatMap(\.trials).compactMap(\.protection) == [.lockReads, .serializable])
    #expect(
      try AuditPlan(path: folder.write("plan.yaml", plan.text)).assumptions == plan.assumptions)
  }

  @Test func aCheckOutsideItsTransactionPreventsReady() throws {
    let outside = try audit(
      Shop.schema, data: Shop.data, log: log(Shop.holds.joined().map { (1, $0) }))
    #expect(
      outside.pairs.map(\.outcome) == [.notSerializable] && !outside.pairs[0].occursOnOneServer)
  }

  @Test func aReferenceWithoutAForeignKeyIsFollowed() throws {
    let schema =
      "CREATE TABLE teams (id uuid PRIMARY KEY); CREATE TABLE members (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), team_id uuid);"
    let teams = (1...2).map { "'7f3a9c1e-52b4-4d6e-9a10-00000000000\($0)'" }
    let text = log(transactions: [
      [
        "SELECT 1 AS one FROM teams WHERE id = \(teams[0])",
        "INSERT INTO members (team_id) VALUES (\(teams[0]))",
      ],
      [
        "SELECT 1 AS one FROM members WHERE team_id = \(teams[1])",
        "DELETE FROM teams WHERE id = \(teams[1])",
      ],
    ])
    let found = try audit(
      schema, data: "INSERT INTO teams VALUES (\(teams[0])), (\(teams[1]));", log: text)
    #expect(found.openPairs[["delete teams", "insert members"]] == .silentlyViolated)
  }
}
