// A fix is one that its user can install, and its report says what it needs.

import Analysis
import Experiments
import Running
import ScenarioFile
import Scenarios
import TestSupport
import Testing

@Suite struct FixReportTests {
  static func design(_ changes: String...) throws -> (scenario: Scenario, run: Run) {
    let text = """
      regions: [a, b]
      network: {latency: 30ms}
      strategy: {preset: pglogical}
      duration: 2s
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 2
        think: 100ms
        schema: CREATE TABLE accounts (id integer PRIMARY KEY, n integer); CREATE TABLE log (id uuid PRIMARY KEY)
        data: INSERT INTO accounts VALUES (1, 0), (2, 0)
        transactions:
          - name: add
            params: {id: {range: [1, 2]}, entry: uuid}
            sql: UPDATE accounts SET n = n + 1 WHERE id = :id; INSERT INTO log VALUES (:entry)
      invariants: [{name: total, sql: SELECT sum(n) - (SELECT count(*) FROM log) FROM accounts, expect: 0, when: at-end}]
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0].changed(by: changes)
    return (scenario, try Runner.run(scenario, seed: 1).run)
  }

  @Test(.slow) func theKindOfAFixDoesNotDependOnItsNames() throws {
    let design = try Self.design(
      "strategy.preset=spock", "workload.data=INSERT INTO drafts VALUES (1, 0), (2, 0)",
      "workload.schema=CREATE TABLE drafts (id integer PRIMARY KEY, coordinated integer); CREATE TABLE log (id uuid PRIMARY KEY)",
      "workload.transactions.0.sql=UPDATE drafts SET coordinated = coordinated + 1 WHERE id = :id; INSERT INTO log VALUES (:entry)",
      "invariants.0.sql=SELECT sum(coordinated) - (SELECT count(*) FROM log) FROM drafts")
    let fix = try #require(FixSearch.all(for: [design])[0].remedy)
    #expect(
      fix.changes.texts == ["strategy.delta-columns=[drafts.coordinated]"] && !fix.coordinates)
  }

  @Test(.slow) func aPresetGetsItsOwnFixFirst() throws {
    let fix = try #require(FixSearch.all(for: [Self.design()])[0].remedy)
    #expect(fix.changes.texts == ["homes={by: {add: id}}"] && fix.replacedProduct == nil)
    #expect(fix.alternatives.map { $0.replacedProduct != nil } == [true])
    let spock = try #require(FixSearch.all(for: [Self.design("strategy.preset=spock")])[0].remedy)
    #expect(
      spock.changes.texts == ["strategy.delta-columns=[accounts.n]"] && spock.replacedProduct == nil
    )
  }

  /// The large key makes each state costly, so the search cannot follow the stored time for long.
  @Test(.slow) func aStoredTimeThatFollowsTheClockIsNoGuard() throws {
    let text = """
      regions: [a, b]
      strategy: {preset: pglogical}
      homes: {by: {reply: topic}}
      workload:
        kind: sql
        dialect: postgresql
        schema: |
          CREATE TABLE topics (id int PRIMARY KEY, posts int, latest timestamp);
          CREATE TABLE posts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), topic int, at timestamp);
        data: |
          INSERT INTO posts (topic, at) SELECT greatest(1, g - 15000), '1969-01-01' FROM generate_series(1, 17000) g;
          INSERT INTO topics SELECT topic, count(*), max(at) FROM posts GROUP BY topic;
        transactions:
          - name: reply
            params: {topic: {range: [1, 2000], distribution: zipf}, id: uuid}
            sql: |
              UPDATE topics SET posts = posts + 1, latest = greatest(latest, now()::timestamp) WHERE id = :topic;
              INSERT INTO posts VALUES (:id, :topic, now());
      invariants:
        - name: counted
          sql: SELECT t.id FROM topics t LEFT JOIN posts p ON p.topic = t.id GROUP BY t.id HAVING t.posts <> count(p.id)
        - name: latest
          sql: SELECT id FROM topics t WHERE latest <> (SELECT max(at) FROM posts WHERE topic = t.id)
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    #expect(try ConflictSearch(scenario).verdict == .holds)
  }

  @Test(.slow) func withoutAKeyOneRegionWrites() throws {
    let design = try Self.design(
      "workload.transactions.0.params.id=null",
      "workload.transactions.0.sql='UPDATE accounts SET n = n + 1 WHERE id = 1; INSERT INTO log VALUES (:entry)'"
    )
    #expect(FixSearch.all(for: [design])[0].remedy?.changes.texts == ["homes={by: {add: a}}"])
  }

  @Test(.slow) func aRepairComesBeforeAStricterLevel() throws {
    let design = try Self.design(
      "strategy.preset=postgres-streaming", "workload.statement-delay=20ms",
      "workload.transactions.0.sql='SELECT n FROM accounts WHERE id = :id; UPDATE accounts SET n = :n + 1 WHERE id = :id; INSERT INTO log VALUES (:entry)'"
    )
    let fix = try #require(FixSearch.all(for: [design])[0].remedy)
    #expect(fix.changes.map(\.path) == ["workload.transactions.0.sql"] && !fix.needsRetries)
  }

  @Test(.slow) func exploreNamesCounters() throws {
    let advice = try #require(try CounterAdvice(after: ConflictSearch(Self.design().scenario)))
    #expect(
      advice.changes.texts == ["strategy.delta-columns=[accounts.n]"]
        && advice.search.toCoordinate == [])
  }

  @Test(
    .slow,
    arguments: [
      ("n + 1", true), ("CASE WHEN :id = 1 THEN n - 2 ELSE n END", true),
      ("coalesce(n, 0) + :id", true),
      ("100 + 10 * :id", false), (":id - 1", false), ("1 - n", false),
    ])
  func onlyAnAdditionToAStoredValueIsACounter(value: String, isCounter: Bool) throws {
    let scenario = try Self.design(
      "workload.transactions.0.sql='UPDATE accounts SET n = \(value) WHERE id = :id'"
    ).scenario
    #expect(scenario.tableWorkload?.addedColumns == (isCounter ? ["accounts.n"] : []))
  }

  @Test(.slow) func aLongSearchSaysSoAndFindsTheSameFix() throws {
    let design = try Self.design(
      "workload.data='INSERT INTO accounts SELECT i, 0 FROM generate_series(1, 21000) i'")
    var counts: [Int] = []
    let fix = FixSearch.all(for: [design], threads: 2, whenLong: { counts.append($0) })[0].remedy
    #expect(fix?.changes.texts == ["homes={by: {add: id}}"])
    #expect(!counts.isEmpty && counts == counts.sorted())
  }
}
