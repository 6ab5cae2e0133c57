// Swift closures as transactions and rules, through the public library alone.

import Foundation
import Splitbrain
import Synchronization
import TestSupport
import Testing

@Suite struct FunctionTests {
  typealias Function = @Sendable (SimulatedDatabase, [String: Datum]) throws -> Void
  struct SoldOut: Error {}

  static let strategies: [String] = RequestTests.strategies
  static let dialects: [ScenarioPart.Dialect] = [.sqlite, .postgresql]

  static func shop(most: Int = 4) throws -> Scenario {
    try Scenario(
      name: "shop", regions: ["a", "b", "c"], strategy: .crdt(deltaColumns: ["bins.units"]),
      duration: .seconds(10), faults: [.isolate("a", at: .zero, for: .seconds(5))],
      invariants: [
        .init(name: "not oversold", sql: "SELECT units FROM bins") { rows in
          rows.allSatisfy { ($0["units"]?.integer ?? 0) >= 0 }
        }
      ],
      workload: .sql(
        schema: "CREATE TABLE bins (id integer PRIMARY KEY, units integer NOT NULL)",
        data: "INSERT INTO bins VALUES (1, 30), (2, 20)",
        transactions: [
          .init(name: "ship", params: ["units": .range(1...most)]) { db, params in
            var wanted: Int = try params.int("units")
            for bin in try db.rows("SELECT id, units FROM bins WHERE units > 0 ORDER BY id")
            where wanted > 0 {
              let (id, taken): (Int, Int) = (try bin.int("id"), min(wanted, try bin.int("units")))
              try db.execute(
                "UPDATE bins SET units = units - :taken WHERE id = :id", ["taken": taken, "id": id])
              wanted -= taken
            }
            if wanted > 0 { throw SoldOut() }
          }
        ]))
  }

  /// Users with unique names, and one function.
  static func users(
    _ strategy: String = "raft", _ dialect: ScenarioPart.Dialect = .postgresql,
    isolation: ScenarioPart.Isolation = .omitted, _ function: @escaping Function
  ) throws -> Scenario {
    try Scenario(
      name: "users", regions: ["a", "b", "c"], strategy: StrategySetting(["kind": "\(strategy)"]),
      duration: .seconds(4),
      invariants: [.init(name: "no debt", sql: "SELECT id FROM users WHERE credits < 0")],
      workload: .sql(
        schema: "CREATE TABLE users (id integer PRIMARY KEY, name text UNIQUE, credits integer)",
        clientsPerRegion: 2, data: "INSERT INTO users VALUES (1, 'ann', 3), (2, 'bob', 3)",
        dialect: dialect, isolation: isolation, think: .milliseconds(50),
        transactions: [.init(name: "use", params: ["id": .range(1...2)], function: function)]))
  }

  static let checkThenUse: Function = { db, params in
    let credits = try db.rows("SELECT credits FROM users WHERE id = :id", params)[0].int("credits")
    if credits > 0 {
      try db.execute("UPDATE users SET credits = credits - 1 WHERE id = :id", params)
    }
  }

  @Test(.slow) func aConflictHasItsCallsAndReplaysAsPlainSQL() async throws {
    let search = try await Self.shop().searchConflicts()
    let conflict = try #require(search.conflicts.first, "\(search)")
    #expect(conflict.transactions == ["ship"] && Set(conflict.calls.map(\.region)).count > 1)
    // The updates take more than the 50 units that there are, or more than one bin has.
    let taken = conflict.calls.flatMap(\.statements).compactMap {
      $0.firstMatch(of: /units - (\d+) WHERE id = 1/).flatMap { Int($0.1) }
    }
    #expect(taken.reduce(0, +) > 30, "\(conflict.calls)")
    #expect(conflict.calls.allSatisfy { (1...4).contains($0.params["units"]?.integer ?? 0) })
    #expect(try await conflict.scenario.run().scorecard.verdict(on: "not oversold") == .violated)

    let yaml = conflict.scenario.yaml
    #expect(!yaml.contains("code:") && yaml.contains("leaves out"), "\(yaml)")
    let saved = try await Scenario.load(Array(yaml.utf8), file: "saved.yaml")[0].run()
    #expect(try await saved.query("SELECT min(units) < 0 FROM bins", in: "b") == [[1]])
    let text = search.description.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(text.contains("cannot see a branch of Swift") && text.contains("UPDATE bins SET"))
    let json = String(decoding: try JSONEncoder().encode(search), as: UTF8.self)
    #expect(json.contains("\"statements\"") && json.contains("\"calls\""))
  }

  @Test(.slow) func theFixIsConfirmedAndRetainsTheClosures() async throws {
    let fix = try #require(await Self.shop().run().fix())
    #expect(fix.changes == ["strategy.coordinated=[ship]"])
    #expect(try await fix.scenario.searchConflicts().verdict == .holds)
  }

  /// The search takes over 50,000 steps of the function, which has about 20 lists of replies. Its simulated runs have no cache.
  @Test(.slow) func theSearchRunsAFunctionOnceForEachListOfReplies() async throws {
    let runs = Atomic(0)
    let scenario = try Self.users { db, params in
      runs.add(1, ordering: .relaxed)
      try Self.checkThenUse(db, params)
    }
    let before = runs.load(ordering: .relaxed)
    #expect(try await scenario.searchConflicts().verdict == .holds)
    #expect(runs.load(ordering: .relaxed) - before < 500)
  }

  @Test func aParameterTakesItsValuesFromVariables() async throws {
    let (names, one) = (["x", "y"], 1)
    let scenario = try Scenario(
      regions: ["a"], strategy: .crdt(), duration: .seconds(2),
      workload: .sql(
        schema: "CREATE TABLE t (name text PRIMARY KEY, n integer)",
        transactions: [
          .init(name: "put", params: ["name": .values(names), "n": .value(one)]) { db, params in
            try db.execute("INSERT OR REPLACE INTO t VALUES (:name, :n)", params)
          }
        ]))
    let rows = try await scenario.run().query("SELECT * FROM t ORDER BY name", in: "a")
    #expect(rows == [["x", 1], ["y", 1]])
  }

  @Test(.slow) func aHomeOrdersTheSerializableCallsOfAFunction() async throws {
    let merged = try Self.users("crdt", .postgresql, Self.checkThenUse)
      .setting("strategy.delta-columns", to: ["users.credits"])
    #expect(try await merged.searchConflicts().verdict == .violated)
    let homed = try merged.setting("homes", to: ["by": ["use": "id"]])
    #expect(try await homed.searchConflicts().verdict == .violated)
    let strict = try homed.setting("workload.isolation", to: "serializable")
    #expect(try await strict.searchConflicts().verdict == .holds)
    #expect(try await strict.run().query("SELECT sum(credits) FROM users", in: "c") == [[0]])
  }

  @Test(.slow) func sweepsShrinkingAndCurvesRetainTheClosures() async throws {
    let (shop, names, scales) = (try Self.shop(), ["not oversold", "converged"], [1, 2])
    try await shop.with(strategy: .raft()).sweep(seeds: 1...2).scorecard.require(names)
    #expect(try await shop.curve("network.scale", values: scales, seeds: 1...1).points.count == 2)
    let failure = try #require(await shop.sweep(seeds: 1...3, swarm: true).failures.first)
    #expect(try await failure.shrink(runs: 200).run().scorecard.verdict(on: names[0]) == .violated)
  }

  @Test(.slow) func twoDesignsThatDifferOnlyInTheirClosuresAreNotMixedUp() throws {
    let careless = try Self.users { db, params in
      try db.execute("UPDATE users SET credits = credits - 1 WHERE id = :id", params)
    }
    let careful = try Self.users("raft", .postgresql, Self.checkThenUse)
    #expect(careless.yaml == careful.yaml)
    let designs = try Comparison(["careless": careless, "careful": careful], seeds: 1...1).scorecard
      .designs
    #expect(designs.map { $0.verdict(on: "no debt") } == [.violated, .holds])
  }

  @Test func theCommandLineCannotRunAFileThatNamesAFunction() throws {
    let yaml = try Self.shop().yaml
    #expect(yaml.contains("code: ship"))
    let error = #expect(throws: ScenarioError.self) {
      try Scenario.load(Array(yaml.utf8), file: "shop.yaml")
    }
    #expect(error?.description.contains("ship is a Swift closure") == true)
  }

  @Test(.slow, arguments: strategies, dialects)
  func aClusterRunsFunctions(strategy: String, dialect: ScenarioPart.Dialect) async throws {
    let cluster = try TestCluster(Self.users(strategy, dialect, Self.checkThenUse))
    try cluster.advance(by: .seconds(3))
    let (user, quoted) = (1, "o'neil; --")
    for _ in 1...4 { try cluster.call("use", params: ["id": user], in: "a") }
    let changed = try cluster.transaction(in: "a") { db in
      try db.execute(
        "INSERT INTO users VALUES (:id, :name, :credits)",
        ["id": 3, "name": quoted, "credits": Int?.none])
      try db.commit()
      try db.sleep(.seconds(1))
      return try db.execute("UPDATE users SET credits = credits + 10 WHERE id < :id", ["id": 3])
    }
    #expect(changed == 2)
    #expect(throws: SoldOut.self) {
      try cluster.transaction(in: "a") { db in
        try db.execute("DELETE FROM users")
        throw SoldOut()
      }
    }
    try cluster.advance(by: .seconds(2))
    let (query, rows): (String, [[Datum]]) = (
      "SELECT name, credits FROM users ORDER BY id",
      [["ann", 10], ["bob", 13], [.text(quoted), .null]]
    )
    #expect(try cluster.query(query, in: "a") == rows)
    #expect(try await cluster.scenario.run().query(query, in: "a") == rows)
  }

  @Test(.slow, arguments: ["raft", "crdt", "commit-wait"], dialects)
  func aViolatedConstraintCanBeCaught(strategy: String, dialect: ScenarioPart.Dialect) throws {
    let cluster = try TestCluster(Self.users(strategy, dialect, Self.checkThenUse))
    try cluster.advance(by: .seconds(3))
    let goesOn = try cluster.transaction(in: "a") { db in
      try db.execute("UPDATE users SET credits = 7 WHERE id = 1")
      do {
        try db.execute("INSERT INTO users VALUES (5, 'eve', 0), (6, 'ann', 0)")
      } catch is StatementError {}
      var goesOn = true
      do { _ = try db.rows("SELECT 1 AS one FROM users") } catch is StatementError {
        goesOn = false
      }
      try db.commit()
      try db.execute("UPDATE users SET credits = 8 WHERE id = 2")
      return goesOn
    }
    try cluster.advance(by: .seconds(1))
    #expect(goesOn == (dialect == .sqlite))
    #expect(
      try cluster.query("SELECT credits FROM users ORDER BY id", in: "b") == [
        [goesOn ? 7 : 3], [8],
      ])
  }

  @Test(.slow, arguments: dialects) func aMistakeIsAnErrorEvenIfItIsCaught(
    dialect: ScenarioPart.Dialect
  ) {
    let mistakes: [(Function, String)] = [
      ({ db, _ in _ = try? db.rows("SELECT credit FROM users") }, "credit"),
      ({ db, _ in _ = try? db.rows("SELECT credits FROM users")[0].int("credit") }, "credit"),
      ({ db, _ in _ = try db.rows("SELECT name FROM users")[0].int("name") }, "not an integer"),
      ({ db, _ in try db.execute("DELETE FROM users WHERE id = :id") }, "no value is bound to :id"),
      ({ db, _ in while true { _ = try db.rows("SELECT 1") } }, "stopped after"),
    ]
    for (function, words) in mistakes {
      let text =
        #expect(throws: ScenarioError.self) { try Self.users("raft", dialect, function) }?
        .description ?? ""
      #expect(text.contains("use: ") && text.contains(words), "\(text)")
    }
  }

  @Test(arguments: [ScenarioPart.Isolation.serial, .readCommitted])
  func aLoopThatRetriesEveryErrorEnds(level: ScenarioPart.Isolation) throws {
    let cluster = try TestCluster(
      Self.users("async-primary", isolation: level) { db, _ in
        for id in 1...2 {
          while (try? db.execute(
            "UPDATE users SET credits = credits + 1 WHERE id = :id", ["id": id])) == nil
          {}
        }
      })
    try cluster.call("use", in: "a")
    #expect(try cluster.query("SELECT credits FROM users", in: "a") == [[4], [4]])
  }

  @Test(.slow, arguments: ["raft", "crdt"]) func aFunctionThatIsNotDeterministicGivesNoPass(
    strategy: String
  ) async throws {
    let count = Atomic(0)
    let scenario = try Self.users(strategy) { db, _ in
      try db.execute(
        "UPDATE users SET credits = :n WHERE id = 1",
        ["n": count.add(1, ordering: .relaxed).newValue])
    }
    let scorecard = try await scenario.run().scorecard
    let text = scorecard.description.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(scorecard.verdict(on: "no debt") == .unknown)
    #expect(
      text.matches(of: /sent UPDATE users SET credits = :n WHERE id = 1 with n=\d+/).count >= 2,
      "\(text)")
    #expect(try await scenario.searchConflicts().verdict == .unknown)
  }

  @Test(.slow, arguments: strategies) func theClockAndChanceRepeatWithTheRequest(strategy: String)
    async throws
  {
    let scenario = try Self.users(strategy) { db, params in
      let (start, luck) = (db.now, Int.random(in: 1...1_000_000, using: &db.random))
      try db.execute(
        "UPDATE users SET credits = :luck WHERE id = :id", ["luck": luck, "id": params.int("id")])
      try db.commit()
      try db.sleep(.milliseconds(500))
      if db.now.timeIntervalSince(start) < 0.4 { try db.execute("UPDATE users SET credits = -1") }
    }
    let (one, other) = (try await scenario.run(), try await scenario.run())
    #expect(one.scorecard.verdict(on: "no debt") == .holds, "\(one.scorecard)")
    let rows = try await one.query("SELECT credits FROM users", in: "a")
    #expect(
      try await rows == other.query("SELECT credits FROM users", in: "a") && rows[0] != rows[1])
  }

  /// The trial never reaches the write, so the function is first routed as a read.
  @Test(.slow, arguments: strategies) func aLateBranchStartsTheRunAgain(strategy: String)
    async throws
  {
    let scenario = try Self.users(strategy) { db, _ in
      _ = try db.rows("SELECT credits FROM users WHERE id = 1")
      guard db.now > Date(timeIntervalSince1970: 1_767_225_602) else { return }
      try db.execute("UPDATE users SET credits = -1 WHERE id = 2")
    }
    #expect(try await scenario.run().scorecard.verdict(on: "no debt") == .violated)
  }

  @Test(
    .slow,
    arguments: [
      (ScenarioPart.Isolation.readCommitted, Validity.violated), (.repeatableRead, .holds),
      (.serializable, .holds),
    ])
  func statementsInterleaveAtAnIsolationLevel(level: ScenarioPart.Isolation, verdict: Validity)
    async throws
  {
    let scenario = try Self.users("async-primary", isolation: level, Self.checkThenUse)
    let search = try await scenario.searchConflicts()
    #expect(search.verdict(on: "no debt") == verdict, "\(search)")
    for conflict in search.conflicts {
      #expect(try await conflict.scenario.run().scorecard.verdict(on: "no debt") == .violated)
    }
  }

  @Test(.slow) func theSearchOvertakesARetryTwice() async throws {
    let scenario = try Self.users { db, params in
      for _ in 0..<2 {
        let row = try db.rows("SELECT id, credits FROM users WHERE id = :id", params)[0]
        try db.commit()
        let sql = "UPDATE users SET credits = credits + 1 WHERE id = :id AND credits = :credits"
        if try db.execute(sql, row) == 1 { return }
      }
      try db.execute("UPDATE users SET credits = -1 WHERE id = :id", params)
    }
    let search = try await scenario.searchConflicts()
    #expect(search.conflicts.first?.calls.count == 3, "\(search)")
  }

  /// The window is shorter than the usual pause between the calls of a replay.
  @Test(.slow) func theSearchFindsARaceWithinAShortWindow() async throws {
    let scenario = try Scenario(
      regions: ["a", "b", "c"], strategy: .crdt(),
      invariants: [
        .init(name: "limit", sql: "SELECT start FROM hits GROUP BY start HAVING count(*) > 2")
      ],
      workload: .sql(
        schema: """
          CREATE TABLE windows (id integer PRIMARY KEY, used integer, start integer);
          CREATE TABLE hits (id text PRIMARY KEY, start integer)
          """,
        transactions: [
          .init(name: "hit", params: ["id": .uuid]) { db, params in
            var (used, start) = (1, Int(db.now.timeIntervalSince1970 * 1_000))
            if let row = try db.rows("SELECT used, start FROM windows WHERE id = 1").first,
              try start - row.int("start") <= 1_000
            {
              (used, start) = try (row.int("used") + 1, row.int("start"))
            }
            guard used <= 2 else { return }
            try db.execute(
              "INSERT OR REPLACE INTO windows VALUES (1, :used, :start)",
              ["used": used, "start": start])
            try db.execute(
              "INSERT INTO hits VALUES (:id, :start)", ["id": params.text("id"), "start": start])
          }
        ]))
    #expect(try await scenario.searchConflicts().verdict(on: "limit") == .violated)
  }

  @Test(.slow) func aLateBranchCanBeAGap() async throws {
    let scenario = try Scenario(
      regions: ["a", "b", "c"], strategy: .quorum(sqlRows: .cells), duration: .seconds(3),
      invariants: [.init(name: "positive", sql: "SELECT c FROM t WHERE c < 0")],
      workload: .sql(
        schema: "CREATE TABLE t (p integer, c integer, PRIMARY KEY (p, c))", clientsPerRegion: 1,
        think: .milliseconds(200),
        transactions: [
          .init(name: "add", params: ["c": .serial]) { db, params in
            let isLate = db.now > Date(timeIntervalSince1970: 1_767_225_602)
            try db.execute("INSERT INTO t VALUES (1, :c)", params)
            if isLate { try db.execute("DELETE FROM t WHERE p = 1") }
          }
        ]))
    #expect(scenario.warnings.isEmpty)
    #expect(try await scenario.run().scorecard.verdict(on: "positive") == .unknown)
  }

  @Test(.slow) func aRuleGetsAllRowsWithTheirTypes() async throws {
    let scenario = try Scenario(
      regions: ["a"], strategy: .asyncPrimary(), duration: .seconds(3),
      invariants: [
        .init(name: "whole", sql: "SELECT id, price, note, id > 0 AS is_real FROM items") { rows in
          try rows.count == 1_200
            && rows.allSatisfy {
              try $0.double("price") >= 1.5 && $0.text("note") == "it's" && $0.bool("is_real")
            }
        }
      ],
      workload: .sql(
        schema: "CREATE TABLE items (id integer PRIMARY KEY, price numeric(8, 2), note text)",
        clientsPerRegion: 2,
        data: "INSERT INTO items SELECT i, 1.5, 'it''s' FROM generate_series(1, 1200) AS i",
        dialect: .postgresql,
        think: .milliseconds(50),
        transactions: [
          .init(name: "raise") { db, _ in
            let price = try db.rows("SELECT price FROM items WHERE id = 1")[0].double("price")
            try db.execute(
              "UPDATE items SET price = :price WHERE id = 1 AND :sure",
              ["price": price + 0.25, "sure": true])
          }
        ]))
    try await scenario.run().scorecard.require("whole")
  }

  @Test func aPresetTakesTypedOptions() throws {
    let scenario = try Scenario(
      regions: ["a", "b", "c"],
      strategy: .preset(.cockroachdbRegionSurvival, with: .commitWait(shards: 5)))
    #expect(scenario.yaml.contains("shards: 5"))
  }
}
