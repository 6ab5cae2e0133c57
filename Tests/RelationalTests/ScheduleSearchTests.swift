// Races that need an exact order of statements, a stall, a standby that is behind, or a failover. Each has a fix that must pass.

import Analysis
import Experiments
import Running
import ScenarioFile
import ScenarioHarness
import Simulation
import TestSupport
import Testing

@Suite struct ScheduleSearchTests {
  struct Race: CustomTestStringConvertible {
    let testDescription: String
    var design = "regions: [a]\nstrategy: {kind: async-primary}"
    let schema: String
    let data: String
    /// The entries of `transactions`. The fix replaces one part of them.
    let transactions: String
    let rule: String
    var options = ""
    let fix: (old: String, new: String)
    let condition: String
    let calls: Int

    func scenario(isFixed: Bool) throws -> Scenario {
      let text = """
        \(design)
        network: {latency: 30ms}
        duration: 3s
        workload:
          kind: sql
          dialect: postgresql
          \(options)
          schema: "\(schema)"
          data: "\(data)"
          transactions: [\(isFixed ? transactions.replacing(fix.old, with: fix.new) : transactions)]
        invariants: [{name: rule, sql: "\(rule)"}]
        """
      return try loadFirst(text, file: "test.yaml")
    }
  }

  /// In a serial order, the second call finds the tug busy. Beside an open transaction, it gives up although the tug is idle.
  @Test(
    .slow,
    arguments: [
      "SELECT id AS tug FROM tugs WHERE NOT busy ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;",
      "SELECT max(id) AS tug FROM tugs WHERE NOT busy AND pg_try_advisory_xact_lock(id);",
      """
      BEGIN SELECT id AS tug FROM tugs WHERE NOT busy FOR UPDATE NOWAIT; \
      EXCEPTION WHEN lock_not_available THEN SELECT NULL::integer AS tug; END;
      """,
    ])
  func serializableDoesNotOrderACallThatAvoidsALock(claim: String) throws {
    let race = Race(
      testDescription: "", design: "regions: [a, b, c]\nstrategy: {kind: async-primary}",
      schema:
        "CREATE TABLE tows (id uuid PRIMARY KEY); CREATE TABLE tugs (id integer PRIMARY KEY, busy boolean); CREATE TABLE refusals (id uuid PRIMARY KEY, idle integer)",
      data: "INSERT INTO tugs VALUES (1, false)",
      transactions: """
        {name: tow, params: {ship: uuid}, sql: "\(claim) IF :tug IS NULL THEN \
        INSERT INTO refusals SELECT :ship, count(*) FROM tugs WHERE NOT busy; \
        ELSE UPDATE tugs SET busy = true WHERE id = :tug; INSERT INTO tows VALUES (:ship); END IF;"}
        """,
      rule: "SELECT id FROM refusals WHERE idle > 0", options: "isolation: serializable",
      fix: (claim, "SELECT id AS tug FROM tugs WHERE NOT busy FOR UPDATE;"), condition: "", calls: 2
    )
    #expect(try ConflictSearch(race.scenario(isFixed: false)).verdict == .violated)
    #expect(try ConflictSearch(race.scenario(isFixed: true)).verdict == .holds)
  }

  @Test(.slow) func aHandlerOfASerializationFailureIsReached() throws {
    let race = Race(
      testDescription: "", design: "regions: [a, b, c]\nstrategy: {kind: async-primary}",
      schema:
        "CREATE TABLE tugs (id integer PRIMARY KEY, busy boolean); CREATE TABLE refusals (id uuid PRIMARY KEY)",
      data: "INSERT INTO tugs VALUES (1, false)",
      transactions: """
        {name: tow, params: {ship: uuid}, sql: "BEGIN SELECT count(*) AS idle FROM tugs WHERE NOT busy; ABORT IF :idle = 0; \
        UPDATE tugs SET busy = true; EXCEPTION WHEN serialization_failure THEN INSERT INTO refusals VALUES (:ship); END;"}
        """,
      rule: "SELECT id FROM refusals", options: "isolation: serializable", fix: ("", ""),
      condition: "", calls: 2)
    #expect(try ConflictSearch(race.scenario(isFixed: false)).verdict == .violated)
  }

  /// Another call gets the lock before the commit, and reads the old count.
  @Test(.slow) func aLockThatEndsBeforeItsCommitProtectsNothing() throws {
    let race = Race(
      testDescription: "", design: "regions: [a, b, c]\nstrategy: {kind: async-primary}",
      schema: "CREATE TABLE meter (id integer PRIMARY KEY, n integer, m integer)",
      data: "INSERT INTO meter VALUES (1, 0, 0)",
      transactions: """
        {name: count, sql: "SELECT pg_advisory_lock(3); SELECT n AS old FROM meter WHERE id = 1; \
        UPDATE meter SET n = :old + 1, m = m + 1 WHERE id = 1; SELECT pg_advisory_unlock(3)"}
        """,
      rule: "SELECT id FROM meter WHERE n <> m",
      fix: ("SELECT pg_advisory_unlock", "COMMIT; SELECT pg_advisory_unlock"), condition: "",
      calls: 2)
    #expect(try ConflictSearch(race.scenario(isFixed: false)).verdict == .violated)
    #expect(try ConflictSearch(race.scenario(isFixed: true)).verdict == .holds)
  }

  /// A reader that follows a sequence or a clock skips the row of a slower transaction. No isolation level orders those values.
  @Test(.slow, arguments: [("bigserial", "0"), ("timestamptz DEFAULT now()", "'2000-01-01'")])
  func serializableDoesNotOrderDrawnValues(type: String, start: String) throws {
    let cursorType = type == "bigserial" ? "bigint" : "timestamptz"
    let race = Race(
      testDescription: "",
      schema:
        "CREATE TABLE events (id uuid PRIMARY KEY, at \(type)); CREATE TABLE cursor (at \(cursorType) PRIMARY KEY); CREATE TABLE sent (id uuid PRIMARY KEY)",
      data: "INSERT INTO cursor VALUES (\(start))",
      transactions: """
        {name: publish, params: {id: uuid}, sql: "SELECT 1; INSERT INTO events (id) VALUES (:id); SELECT 2"}, \
        {name: relay, sql: "SELECT id, at FROM events WHERE at > (SELECT at FROM cursor) ORDER BY at LIMIT 1; \
        ABORT IF :id IS NULL; INSERT INTO sent VALUES (:id); UPDATE cursor SET at = :at"}
        """,
      rule:
        "SELECT id FROM events WHERE at < (SELECT at FROM cursor) AND id NOT IN (SELECT id FROM sent)",
      options: "isolation: serializable", fix: ("", ""), condition: "", calls: 3)
    let search = try ConflictSearch(race.scenario(isFixed: false), for: .firstConflict)
    #expect(search.verdict == .violated)
  }

  /// A count of two shelves, after some queries of a table that nothing writes.
  private static func stocktaking(after harmless: Int) -> Race {
    let queries = String(repeating: "SELECT name FROM sites WHERE id = 1; ", count: harmless)
    return Race(
      testDescription: "read skew after \(harmless) other queries",
      schema: """
        CREATE TABLE sites (id integer PRIMARY KEY, name text); CREATE TABLE shelves (id integer PRIMARY KEY, n integer); \
        CREATE TABLE counts (id uuid PRIMARY KEY, total integer)
        """,
      data: "INSERT INTO sites VALUES (1, 'a'); INSERT INTO shelves VALUES (1, 50), (2, 50)",
      transactions: """
        {name: move, sql: "UPDATE shelves SET n = n - 1 WHERE id = 1; UPDATE shelves SET n = n + 1 WHERE id = 2"},
          {name: count, isolation: read-committed, params: {id: uuid}, sql: "\(queries)SELECT n AS x FROM shelves WHERE id = 1; \
        SELECT n AS y FROM shelves WHERE id = 2; INSERT INTO counts VALUES (:id, :x + :y)"}
        """,
      rule: "SELECT id FROM counts WHERE total <> 100", fix: ("read-committed", "repeatable-read"),
      condition: "if count and move run at the same time", calls: 2)
  }

  private static let races: [Race] = [
    stocktaking(after: 7), stocktaking(after: 40),
    Race(
      testDescription: "three requests pass one check",
      schema: "CREATE TABLE lifts (id integer PRIMARY KEY, n integer)",
      data: "INSERT INTO lifts VALUES (1, 0)",
      transactions: """
        {name: enter, isolation: serializable, sql: "SELECT n FROM lifts; COMMIT; ABORT IF :n >= 1; UPDATE lifts SET n = n + 1 WHERE true"}
        """,
      rule: "SELECT id FROM lifts WHERE n > 2", fix: ("WHERE true", "WHERE n < 1"),
      condition: "if another call runs between the transactions of enter", calls: 3),
    Race(
      testDescription: "a connection's lock is released too early",
      schema: "CREATE TABLE keys (id uuid PRIMARY KEY)", data: "SELECT 1;",
      transactions: """
        {name: issue, params: {id: uuid}, sql: "SELECT pg_advisory_lock(1); COMMIT; SELECT count(*) AS k FROM keys; \
        COMMIT; SELECT pg_advisory_unlock(1); COMMIT; INSERT INTO keys SELECT :id WHERE :k = 0; COMMIT; SELECT pg_advisory_unlock(2)"}
        """,
      rule: "SELECT count(*) FROM keys HAVING count(*) > 1",
      fix: (
        "unlock(1); COMMIT; INSERT INTO keys SELECT :id WHERE :k = 0; COMMIT; SELECT pg_advisory_unlock(2)",
        "unlock(2); COMMIT; INSERT INTO keys SELECT :id WHERE :k = 0; COMMIT; SELECT pg_advisory_unlock(1)"
      ), condition: "if another call runs between the transactions of issue", calls: 2),
    Race(
      testDescription: "a lease expires",
      schema: """
        CREATE TABLE locks (id integer PRIMARY KEY, sent boolean, turn integer, until timestamptz); \
        CREATE TABLE mails (id uuid PRIMARY KEY)
        """,
      data: "INSERT INTO locks VALUES (1, false, 0, '2000-01-01')",
      transactions: """
        {name: send, params: {id: uuid}, sql: "UPDATE locks SET until = now() + interval '10 minutes', turn = turn + 1 \
        WHERE NOT sent AND until < now() RETURNING turn; COMMIT; ABORT IF :turn IS NULL; \
        UPDATE locks SET sent = true WHERE true RETURNING id AS held; ABORT IF :held IS NULL; INSERT INTO mails VALUES (:id)"}
        """,
      rule: "SELECT count(*) FROM mails HAVING count(*) > 1",
      fix: ("WHERE true", "WHERE turn = :turn"),
      condition: "if send stalls for", calls: 2),
    Race(
      testDescription: "a standby is behind without a stated lag",
      design: "regions: [a, b]\nstrategy: {kind: async-primary, reads: local}",
      schema: "CREATE TABLE votes (id uuid PRIMARY KEY, voter integer)", data: "SELECT 1;",
      transactions: """
        {name: vote, params: {id: uuid, me: client}, sql: "/* any */ SELECT count(*) AS k FROM votes WHERE voter = :me; COMMIT; \
        ABORT IF :k > 0; INSERT INTO votes VALUES (:id, :me)"}
        """,
      rule: "SELECT voter FROM votes GROUP BY voter HAVING count(*) > 1",
      fix: ("/* any */", "/* on: primary */"),
      condition: "if vote reads from the standby in b, which lacks an earlier commit", calls: 2),
    Race(
      testDescription: "a failover splits a request",
      design: "regions: [a, b, c]\nstrategy: {kind: async-primary, failover: automatic}",
      schema:
        "CREATE TABLE payments (id uuid PRIMARY KEY); CREATE TABLE parcels (id uuid PRIMARY KEY)",
      data: "SELECT 1;",
      transactions: """
        {name: order, params: {id: uuid}, sql: "INSERT INTO payments VALUES (:id); COMMIT; INSERT INTO parcels VALUES (:id)"}
        """,
      rule: "SELECT id FROM parcels WHERE id NOT IN (SELECT id FROM payments)",
      fix: ("COMMIT; ", ""),
      condition: "if a failover loses a commit before order has ended", calls: 1),
    Race(
      testDescription: "a client repeats a commit",
      schema: "CREATE TABLE charges (id serial PRIMARY KEY, token uuid)", data: "SELECT 1;",
      transactions: """
        {name: pay, params: {token: uuid}, sql: "INSERT INTO charges (token) SELECT :token WHERE true"}
        """,
      rule: "SELECT token FROM charges GROUP BY token HAVING count(*) > 1",
      options: "retries: {attempts: 2}",
      fix: ("WHERE true", "WHERE NOT EXISTS (SELECT 1 FROM charges WHERE token = :token)"),
      condition: "if a client repeats pay", calls: 2),
    Race(
      testDescription: "a third region gets two commits out of order",
      design: "regions: [a, b, c]\nstrategy: {kind: multi-writer}",
      schema:
        "CREATE TABLE boxes (id uuid PRIMARY KEY); CREATE TABLE labels (id uuid PRIMARY KEY, box uuid)",
      data: "SELECT 1;",
      transactions: """
        {name: pack, params: {id: uuid}, sql: "INSERT INTO boxes VALUES (:id)"},
          {name: label, params: {id: uuid}, sql: "SELECT 1; INSERT INTO labels SELECT :id, id FROM boxes LIMIT 1"}
        """,
      rule: "SELECT id FROM labels WHERE box NOT IN (SELECT id FROM boxes)",
      fix: (
        "SELECT 1; INSERT INTO labels SELECT :id, id FROM boxes LIMIT 1",
        "INSERT INTO boxes VALUES (:id); INSERT INTO labels VALUES (:id, :id)"
      ),
      condition: "if a third region gets the commit of label before that of pack", calls: 2),
    Race(
      testDescription: "two lone statements overlap",
      schema: "CREATE TABLE guests (id uuid PRIMARY KEY)", data: "SELECT 1;",
      transactions: """
        {name: admit, isolation: read-committed, params: {id: uuid}, sql: "INSERT INTO guests SELECT :id WHERE (SELECT count(*) FROM guests) < 2"}
        """,
      rule: "SELECT count(*) FROM guests HAVING count(*) > 2",
      fix: ("read-committed", "serializable"),
      condition: "if admit runs twice at the same time", calls: 3),
    Race(
      testDescription: "a remote commit arrives between two statements",
      design: "regions: [a, b, c]\nstrategy: {preset: mysql-group-replication}",
      schema: "CREATE TABLE tills (id integer PRIMARY KEY, n integer)",
      data: "INSERT INTO tills VALUES (1, 1)",
      transactions: """
        {name: take, sql: "SELECT n FROM tills WHERE id = 1 /* plain */; ABORT IF :n < 1; UPDATE tills SET n = n - 1 WHERE id = 1"}
        """,
      rule: "SELECT id FROM tills WHERE n < 0", fix: ("/* plain */", "FOR UPDATE"),
      condition: "if take runs twice at the same time", calls: 2),
  ]

  @Test(.slow, arguments: SampleSize.cases(oneIn: 2, of: races))
  func aRaceIsFoundWithItsCauseAndItsFewestCalls(_ race: Race) throws {
    let scenario = try race.scenario(isFixed: false)
    let conflict = try #require(try ConflictSearch(scenario).conflicts.first)
    #expect(conflict.condition.hasPrefix(race.condition), "\(conflict.condition)")
    #expect(conflict.script["script"]?.elements.count == race.calls, "\(conflict.script.flow)")
    let replay = try runScenario(scenario.changed(by: conflict.overrides), seed: 1, .inMemory)
    #expect(replay.validity(of: "rule") == "violated")
  }

  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 2, of: races))
  func itsFixPasses(_ race: Race) throws {
    let search = try ConflictSearch(race.scenario(isFixed: true))
    #expect(search.verdict == .holds, "\(search.gaps) \(search.conflicts.map(\.script.flow))")
  }

  /// Each call has a new token, so only a retry can see the charge of its token.
  @Test(
    .slow,
    arguments: [
      ("SELECT token FROM pay WHERE earlier > 0", false),
      ("SELECT token FROM pay GROUP BY token HAVING count(*) > 1", true),
    ])
  func aRuleOverResponsesHoldsOnlyIfALostAnswerKeepsIt(rule: String, holds: Bool) throws {
    let text = """
      regions: [a]
      strategy: {kind: async-primary}
      duration: 3s
      workload:
        kind: sql
        dialect: postgresql
        retries: {attempts: 2}
        schema: CREATE TABLE charges (token uuid)
        transactions:
          - name: pay
            params: {token: uuid}
            sql: |
              SELECT count(*) AS earlier FROM charges WHERE token = :token;
              INSERT INTO charges VALUES (:token)
      invariants: [{name: rule, over: responses, sql: "\(rule)"}]
      """
    let search = try ConflictSearch(loadFirst(text, file: "test.yaml"))
    #expect(search.verdict(on: "rule") == (holds ? .holds : .violated), "\(search.gaps)")
    for conflict in search.conflicts {
      #expect(
        conflict.condition == "if a client repeats pay, because the answer to its commit is lost")
      #expect(conflict.script["script"]?.elements.map { $0["lose-answer"]?.flow } == ["1", nil])
    }
  }

  /// The two requests share no table, and each leaves the rule intact by itself.
  @Test func aRuleSeesTwoRequestsBetweenTheirTransactions() throws {
    let text = """
      regions: [a]
      strategy: {kind: async-primary}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE mains (is_up boolean); CREATE TABLE spares (is_up boolean)
        data: INSERT INTO mains VALUES (true); INSERT INTO spares VALUES (true)
        transactions:
          - {name: restart_main, sql: UPDATE mains SET is_up = false; COMMIT; UPDATE mains SET is_up = true}
          - {name: restart_spare, sql: UPDATE spares SET is_up = false; COMMIT; UPDATE spares SET is_up = true}
      invariants: [{name: rule, sql: "SELECT 1 FROM mains, spares WHERE NOT (mains.is_up OR spares.is_up)"}]
      """
    let conflict = try #require(ConflictSearch(loadFirst(text, file: "test.yaml")).conflicts.first)
    #expect(conflict.transactions.sorted() == ["restart_main", "restart_spare"])
    #expect(conflict.turns.count == 2)
  }

  @Test func aRequestCanOutlastItsOwnLease() throws {
    let text = """
      regions: [a]
      strategy: {kind: async-primary}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE jobs (id int PRIMARY KEY, until timestamptz, is_late boolean)
        transactions:
          - name: work
            params: {id: serial}
            sql: |
              INSERT INTO jobs VALUES (:id, now() + interval '10 minutes', NULL); COMMIT;
              UPDATE jobs SET is_late = true WHERE id = :id AND until < now()
      invariants: [{name: rule, sql: SELECT * FROM jobs WHERE is_late}]
      """
    let conflict = try #require(ConflictSearch(loadFirst(text, file: "test.yaml")).conflicts.first)
    #expect(conflict.condition == "if work stalls for 11m between its transactions")
    #expect(conflict.script["script"]?.elements.count == 1)
  }

  /// The race is within the first statement, although the rule breaks only in the second transaction.
  /// Aurora DSQL certifies the rows that a query locks, and Galera only those that are written.
  @Test(
    .slow,
    arguments: [
      ("aurora-dsql", "", false), ("aurora-dsql", "FOR UPDATE", true),
      ("galera", "FOR UPDATE", false),
    ])
  func aLockPreventsWriteSkewWhereItIsCertified(preset: String, lock: String, holds: Bool) throws {
    let text = """
      regions: [a, b, c]
      strategy: {preset: \(preset)}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE t (id int PRIMARY KEY, leads boolean)
        data: INSERT INTO t VALUES (1, false), (2, false)
        transactions:
          - name: win
            params: {me: {from: t.id}}
            sql: |
              SELECT leads AS other FROM t WHERE id = 3 - :me \(lock);
              ABORT IF :other;
              UPDATE t SET leads = true WHERE id = :me
      invariants: [{name: rule, sql: SELECT count(*) FROM t WHERE leads, expect: "<= 1"}]
      """
    let search = try ConflictSearch(loadFirst(text, file: "test.yaml"))
    #expect(search.verdict == (holds ? .holds : .violated), "\(search.gaps)")
  }

  @Test(.slow) func aRaceWithinATransactionIsNotBlamedOnItsRequest() throws {
    let text = """
      regions: [a]
      strategy: {kind: async-primary}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE jobs (id int PRIMARY KEY, is_taken boolean); CREATE TABLE runs (id serial PRIMARY KEY, job int)
        data: INSERT INTO jobs VALUES (1, false)
        transactions:
          - name: claim
            sql: |
              UPDATE jobs SET is_taken = true
              WHERE id = (SELECT min(id) FROM jobs WHERE NOT is_taken) RETURNING id AS job;
              ABORT IF :job IS NULL; COMMIT;
              INSERT INTO runs (job) VALUES (:job)
      invariants: [{name: rule, sql: "SELECT job FROM runs GROUP BY job HAVING count(*) > 1"}]
      """
    let scenario = try loadFirst(text, file: "test.yaml")
    let conflict = try #require(ConflictSearch(scenario).conflicts.first)
    #expect(conflict.condition == "if claim runs twice at the same time")
    #expect(
      try ConflictSearch(scenario.changed(by: ["workload.isolation=repeatable-read"])).verdict
        == .holds)
  }

  @Test(.slow) func aPassNamesTheScopesThatFinished() throws {
    let search = try ConflictSearch(Self.races[2].scenario(isFixed: true))
    let scopes = try #require(search.coverage.scopes)
    #expect(scopes.contains { $0.includes(.init(calls: 4, overlap: 2, values: 2)) })
    #expect(scopes.contains { $0.includes(.init(calls: 5, overlap: 3, values: 1)) })
  }

  @Test(.slow) func aScenarioCanDemandAScope() throws {
    let scenario = try Self.races[2].scenario(isFixed: true)
    let demanded = SearchCoverage.Scope(calls: 3, overlap: 2, values: 3)
    let search = try ConflictSearch(scenario.changed(by: ["search={calls: 3, values: 3}"]))
    #expect(search.verdict == .holds)
    #expect(search.coverage.scopes?.contains { $0.includes(demanded) } == true)
  }

  /// A request stores an order, reads it, and records whether it was there.
  @Test(
    .slow,
    arguments: [
      ("async-primary, reads: local, acknowledge: one", "", "", true),
      ("async-primary, reads: local, acknowledge: all", "", "", false),
      ("async-primary, reads: bounded, max-age: 1500ms", "", "", true),
      ("async-primary, reads: session", "", "", false),
      ("async-primary, reads: session", "primary", "", true),
      ("async-primary, reads: session", "", "local", true),
      ("async-primary, reads: primary", "", "other", true),
      ("raft, reads: local", "", "", false),
      ("raft, reads: local", "primary", "", true),
      ("raft, reads: local", "", "other", true),
      ("raft", "primary", "local", false),
      ("commit-wait, reads: stale", "", "", true),
      ("certification", "", "other", true),
      ("certification", "other", "other", false),
      ("certification, certify: reads", "", "other", true),
      ("certification, reads: synced", "", "other", false),
      ("multi-writer", "", "other", true),
      ("multi-writer", "primary", "local", false),
      ("crdt", "", "other", true),
      ("quorum", "", "other", false),
    ])
  func aStaleReadIsFoundUnderEachDesignThatAllowsIt(
    design: String, write: String, read: String, isStale: Bool
  ) throws {
    let search = try readBack(under: design, in: "a, b, c", write: write, read: read)
    #expect(search.verdict == (isStale ? .violated : .holds), "\(search.gaps)")
  }

  /// PostgreSQL's `synchronous_commit = on` waits for the standby's disk, and only `remote_apply` for its replay.
  @Test(.slow, arguments: [("one", true), ("all", false)])
  func theOnlySynchronousStandbyCanReplayLate(acknowledge: String, isStale: Bool) throws {
    let design = "async-primary, reads: local, acknowledge: \(acknowledge)"
    let search = try readBack(under: design, in: "a, b", write: "", read: "")
    #expect(search.verdict == (isStale ? .violated : .holds), "\(search.gaps)")
    #expect(search.conflicts.allSatisfy { $0.needsStaleRead })
  }

  @Test(.slow) func aStaleReadIsInConflictWithTheWriterThatItMisses() throws {
    let text = """
      regions: [a, b]
      strategy: {kind: async-primary, reads: local}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE keys (state text); CREATE TABLE secrets (id uuid PRIMARY KEY)
        data: INSERT INTO keys VALUES ('active')
        transactions:
          - name: encrypt
            params: {id: uuid}
            sql: SELECT state FROM keys FOR SHARE; ABORT IF :state <> 'active'; INSERT INTO secrets VALUES (:id)
          - name: retire
            sql: |
              UPDATE keys SET state = 'closed' WHERE state = 'active'; COMMIT;
              SELECT count(*) AS used FROM secrets; COMMIT;
              IF :used = 0 THEN UPDATE keys SET state = 'shredded'; END IF;
      invariants: [{name: rule, sql: "SELECT 1 FROM secrets, keys WHERE state = 'shredded'"}]
      """
    let search = try ConflictSearch(loadFirst(text, file: "test.yaml"))
    let conflict = try #require(search.conflicts.first)
    #expect(conflict.isBetween("encrypt", "retire") && !conflict.isBetween("retire", "retire"))
    #expect(search.free.isEmpty)
  }

  private func readBack(under design: String, in regions: String, write: String, read: String)
    throws -> ConflictSearch
  {
    func comment(_ route: String) -> String { route.isEmpty ? "" : "/* on: \(route) */ " }
    let text = """
      regions: [\(regions)]
      network: {latency: 30ms}
      strategy: {kind: \(design)}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE orders (id int PRIMARY KEY, copies int)
        transactions:
          - name: order
            params: {id: serial}
            sql: |
              \(comment(write))INSERT INTO orders VALUES (:id, NULL); COMMIT;
              \(comment(read))SELECT count(*) AS n FROM orders WHERE id = :id; COMMIT;
              UPDATE orders SET copies = :n WHERE id = :id
      invariants: [{name: rule, sql: SELECT * FROM orders WHERE copies = 0}]
      """
    return try ConflictSearch(loadFirst(text, file: "test.yaml"))
  }

  @Test(.slow, arguments: [false, true]) func aDeadlockIsReportedAndFailsOnlyWithItsRule(
    isForbidden: Bool
  )
    throws
  {
    let race = Race(
      testDescription: "", schema: "CREATE TABLE t (id integer PRIMARY KEY, n integer)",
      data: "INSERT INTO t VALUES (1, 0), (2, 0)",
      transactions: """
        {name: up, sql: "UPDATE t SET n = 1 WHERE id = 1; UPDATE t SET n = 1 WHERE id = 2"},
          {name: down, sql: "UPDATE t SET n = 2 WHERE id = 2; UPDATE t SET n = 2 WHERE id = 1"}
        """,
      rule: "SELECT id FROM t WHERE n < 0", fix: ("", ""), condition: "", calls: 0)
    let scenario = try race.scenario(isFixed: false).changed(
      by: isForbidden ? ["expect={no-errors: holds}"] : [])
    let search = try ConflictSearch(scenario, for: .expectations)
    let found = try #require((isForbidden ? search.conflicts : search.errors).first)
    #expect(found.transactions == ["down", "up"] && found.message.contains("deadlock"))
    #expect(search.verdict == (isForbidden ? .violated : .holds))
  }

  /// A request reads a number, commits, and writes a function of it. A brute force runs all orders of three such requests.
  @Test(.slow, arguments: 0..<SampleSize.of(quick: 6, full: 100))
  func theSearchFindsEachNumberThatABruteForceReaches(seed: Int) throws {
    var random = Random(seed: UInt64(seed))
    let programs = (0..<2).map { _ in
      (stored: random.below(3), read: 1 + random.below(3), add: 1 + random.below(5))
    }
    /// - Parameter open: The program of each open request, and the number that it has read.
    func reached(_ n: Int, open: [(Int, Int)], calls: Int, overlap: Int) -> Set<Int> {
      var all: Set<Int> = [n]
      for program in programs.indices where calls > 0 && open.count < overlap {
        all.formUnion(reached(n, open: open + [(program, n)], calls: calls - 1, overlap: overlap))
      }
      for place in open.indices {
        var rest = open
        let (index, seen) = rest.remove(at: place)
        let next =
          (programs[index].stored * n + programs[index].read * seen + programs[index].add) % 1009
        all.formUnion(reached(next, open: rest, calls: calls, overlap: overlap))
      }
      return all
    }
    let onlyByThree = reached(1, open: [], calls: 3, overlap: 3).subtracting(
      reached(1, open: [], calls: 3, overlap: 2))
    let target = try #require(
      (onlyByThree.isEmpty ? reached(1, open: [], calls: 3, overlap: 3) : onlyByThree).max())
    let entries = programs.map {
      "{sql: \"SELECT n FROM t; COMMIT; UPDATE t SET n = (\($0.stored) * n + \($0.read) * :n + \($0.add)) % 1009\"}"
    }
    let race = Race(
      testDescription: "", schema: "CREATE TABLE t (id integer PRIMARY KEY, n integer)",
      data: "INSERT INTO t VALUES (1, 1)",
      transactions: entries.joined(separator: ", "), rule: "SELECT id FROM t WHERE n = \(target)",
      fix: ("", ""), condition: "", calls: 0)
    #expect(
      try ConflictSearch(race.scenario(isFixed: false)).verdict(on: "rule") == .violated,
      "\(programs) \(target)")
  }
}
