// Draws applications, and writes each as SQL and as Swift functions. Both must give the same rows, conflicts and fixes.

import Simulation
import Splitbrain
import TestSupport
import Testing

@Suite struct FunctionTwinTests {
  /// It reads one account, and may then change one.
  struct Entry: Sendable {
    enum Write: CaseIterable { case add, subtract, overwrite, none }
    enum Guard: CaseIterable { case none, branch, refusal }

    let write: Write
    let check: Guard
    let commitsFirst: Bool
    let changesOther: Bool

    init(_ random: inout Random, writes: Bool) {
      write = writes ? .subtract : random.pick(Write.allCases)
      check = random.pick(Guard.allCases)
      (commitsFirst, changesOther) = (
        random.pick([false, false, true]), random.pick([false, true])
      )
    }

    private static let select: String = "SELECT balance FROM accounts WHERE id = :id"

    private var update: String {
      let value: String =
        write == .add ? "balance + :n" : write == .subtract ? "balance - :n" : ":balance - :n"
      return "UPDATE accounts SET balance = \(value) WHERE id = :\(changesOther ? "other" : "id")"
    }

    func sql(_ name: String) -> ScenarioPart.Transaction {
      let rest: String =
        check == .refusal
        ? "ABORT IF :balance < :n; IF 1 = 1 THEN \(update); END IF"
        : "IF \(check == .branch ? ":balance >= :n" : "1 = 1") THEN \(update); END IF"
      let tail: String = (commitsFirst ? "COMMIT; " : "") + rest
      return .init(
        name: name, sql: write == .none ? Self.select : "\(Self.select); \(tail)",
        params: Self.params)
    }

    func function(_ name: String) -> ScenarioPart.Transaction {
      .init(name: name, params: Self.params) { db, params in
        let balance: Int = try db.rows(Self.select, params)[0].int("balance")
        guard write != .none else { return }
        if commitsFirst { try db.commit() }
        if check != .none, try balance < params.int("n") {
          if check == .refusal { throw FunctionTests.SoldOut() }
          return
        }
        try db.execute(update, params.merging(["balance": .integer(Int64(balance))]) { $1 })
      }
    }

    private static var params: Setting {
      ["id": .range(1...2), "other": .range(1...2), "n": .range(1...3)]
    }
  }

  static func twins(seed: UInt64, strategy: String) throws -> [Scenario] {
    var random = Random(seed: seed)
    let entries: [Entry] = (0..<random.pick([1, 2])).map { Entry(&random, writes: $0 == 0) }
    let dialect: ScenarioPart.Dialect = random.pick(FunctionTests.dialects)
    return try [Entry.sql, Entry.function].map { write in
      try Scenario(
        name: "twin", regions: ["a", "b", "c"], strategy: StrategySetting(["kind": "\(strategy)"]),
        duration: .seconds(5), faults: [.isolate("b", at: .seconds(2), for: .seconds(1))],
        invariants: [.init(name: "no debt", sql: "SELECT id FROM accounts WHERE balance < 0")],
        workload: .sql(
          schema: "CREATE TABLE accounts (id integer PRIMARY KEY, balance integer)",
          clientsPerRegion: 1,
          data: "INSERT INTO accounts VALUES (1, 9), (2, 12)", dialect: dialect,
          think: .milliseconds(200),
          transactions: entries.enumerated().map { write($1)("t\($0)") }))
    }
  }

  @Test(.slow, arguments: FunctionTests.strategies, 1...4 as ClosedRange<UInt64>)
  func theRowsAreEqual(strategy: String, seed: UInt64) async throws {
    var rows: [[[Datum]]] = []
    for twin in try Self.twins(seed: seed, strategy: strategy) {
      rows.append(try await twin.run().query("SELECT * FROM accounts ORDER BY id", in: "a"))
    }
    #expect(rows[0] == rows[1] && rows[0] != [[1, 9], [2, 12]])
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      optimizedOneIn: 13,
      of: FunctionTests.strategies.flatMap { name in (1...6).map { (name, UInt64($0)) } }))
  func theConflictsAndTheFixAreEqual(strategy: String, seed: UInt64) async throws {
    var (conflicts, fixes): ([[String]], [[String]?]) = ([], [])
    for twin in try Self.twins(seed: seed, strategy: strategy) {
      let found = try await twin.searchConflicts().conflicts
      conflicts.append(found.map { "\($0.check) \($0.transactions)" }.sorted())
      fixes.append(try await twin.run().fix()?.changes)
    }
    #expect(conflicts[0] == conflicts[1])
    // Only SQL can get a relative or a conditional write, so a function may need another fix.
    let isRepair = fixes[0]?.contains { $0.contains(".sql=") } == true
    #expect(isRepair ? fixes[1] != nil : fixes[0] == fixes[1])
  }
}
