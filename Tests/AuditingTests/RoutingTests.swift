// Plans that route the types of a log, and the run of the whole log that checks them.

import AuditReports
import Splitbrain
import TestSupport
import Testing

@testable import Auditing

@Suite struct RoutingTests {
  static let schema = """
    CREATE TABLE farms (id int PRIMARY KEY, name text NOT NULL UNIQUE);
    CREATE TABLE fields (id int PRIMARY KEY, farm_id int NOT NULL REFERENCES farms, edits int NOT NULL);
    CREATE TABLE samples (field_id int NOT NULL REFERENCES fields, step int NOT NULL, PRIMARY KEY (field_id, step));
    CREATE TABLE tractors (id int PRIMARY KEY, hours int NOT NULL);
    CREATE TABLE events (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), note text);
    CREATE TABLE vendors (id serial PRIMARY KEY, code text UNIQUE);
    """
  static let data = "INSERT INTO tractors VALUES (1, 0), (2, 0);"

  /// 3 farms are created, with 12 samples, 6 updates of tractors and 3 events.
  static let text = log(
    transactions: (1...3).flatMap { farm in
      [
        [
          "INSERT INTO farms VALUES (\(farm), 'farm \(farm)')",
          "INSERT INTO fields VALUES (\(farm + 10), \(farm), 0)",
        ]
      ]
        + (1...4).map {
          [
            "INSERT INTO samples VALUES (\(farm + 10), \($0))",
            "UPDATE fields SET edits = edits + 1 WHERE id = \(farm + 10)",
          ]
        }
        + (1...2).map { ["UPDATE tractors SET hours = hours + \(farm) WHERE id = \($0)"] }
        + [["INSERT INTO events (note) VALUES ('n\(farm)')"]]
    })

  let folder = Folder()

  func options(_ text: String = text) throws -> AuditOptions {
    var options = AuditOptions()
    (options.presets, options.log, options.data) = (
      ["pglogical"], try folder.write("log", text), try folder.write("data.sql", Self.data)
    )
    return options
  }

  func counts(_ audit: Audit) -> [Int] {
    Route.allCases.map { audit.writingTransactions?[$0] ?? -1 }
  }

  @Test(.slow) func aPlanRoutesEachTypeAndNamesItsObstacle() throws {
    let (plan, verification) = try AuditPlan.propose(
      for: SchemaSource(text: Self.schema), options(), catalog: .standard)
    #expect(
      verification.verdict == .readyUnderAssumptions && counts(verification) == [3, 18, 0, 3])
    #expect(plan.assumptions.atSingleWriter == ["insert farms"])
    #expect(
      plan.assumptions.homes == [
        "farms", "fields.farm_id -> farms", "samples.field_id -> fields", "tractors",
      ])
    #expect(verification.obstacles.map(\.transactions) == [3])
    #expect(verification.writableEverywhere == ["fields", "samples", "tractors", "events"])
    let whole = try #require(verification.findings.first { $0.kind == .wholeLog })
    #expect(whole.outcome == .preserved && whole.worst.evidence[0].hasSuffix("24 committed"))
    #expect(try verdict(of: whole.worst.scenario) != .violated)

    var (source, own) = (SchemaSource(text: Self.schema), try options())
    try AuditPlan(path: folder.write("plan.yaml", plan.text)).apply(to: &source, &own)
    let again = try Audit(source, own, catalog: .standard)
    #expect(
      plan.text.contains("version: 3") && again.validity == .holds
        && counts(again) == counts(verification))
    #expect(
      AuditReport(again, file: "s.sql").text.hasPrefix(
        "Ready under the stated assumptions: 88 % of the writes can use a second region.\n"))
  }

  @Test func aTypeWithAHazardCountsForTheSingleWriter() throws {
    #expect(
      try counts(Audit(SchemaSource(text: Self.schema), options(), catalog: .standard)) == [
        3, 0, 0, 21,
      ])
  }

  /// The pairs are not asked here.
  @Test(arguments: [true, false]) func theWholeLogShowsAWrongRoute(isRight: Bool) throws {
    let auditor = try Auditor(SchemaSource(text: Self.schema), options(), catalog: .standard)
    var assumptions = AuditAssumptions()
    (assumptions.homes, assumptions.atSingleWriter) = (
      ["tractors", "samples.field_id -> fields"], ["insert farms"]
    )
    assumptions.atHome = ["update tractors"] + (isRight ? ["insert samples"] : [])
    let routing = try #require(try auditor.routing(assumptions, auditor.bench(for: [])))
    let outcomes = auditor.wholeLog(try auditor.bench(for: []), routing).map(
      \.outcome)
    #expect(outcomes == [isRight ? .preserved : .writeDiscarded])
  }

  /// The second region has not yet received the hours that its update subtracts.
  @Test func theWholeLogDoesNotPassIfARegionRefusesATransaction() throws {
    let schema = Self.schema + "ALTER TABLE tractors ADD CHECK (hours >= 0);"
    let text = log(
      transactions: ["+", "-"].map { ["UPDATE tractors SET hours = hours \($0) 5 WHERE id = 1"] })
    let auditor = try Auditor(SchemaSource(text: schema), options(text), catalog: .standard)
    let routing = try #require(try auditor.routing(AuditAssumptions(), auditor.bench(for: [])))
    let whole = auditor.wholeLog(try auditor.bench(for: []), routing)
    #expect(whole.map(\.outcome) == [.notTested])
    #expect(whole.first?.worst.evidence.last?.contains("a region refused") == true)
  }

  @Test(.slow) func aSmallShareIsCalledActivePassive() throws {
    let renames = (1...6).map { ["UPDATE farms SET name = 'name \($0)' WHERE id = \(1 + $0 % 2)"] }
    let text = log(transactions: [["INSERT INTO farms VALUES (1, 'a'), (2, 'b')"]] + renames)
    let source = SchemaSource(text: Self.schema)
    let (before, _, verification) = try AuditPlan.search(
      for: source, options(text), extending: nil, catalog: .standard)
    var report = AuditReport(before, file: "s.sql")
    report.plan = ("plan.yaml", verification)
    #expect(
      report.text.hasPrefix("Not ready. With the plan, 0 % of")
        && report.text.contains("in effect active-passive"))
    #expect(
      verification.obstacles.first.map { "\($0.subject) \($0.transactions)" }
        == "farms: PRIMARY KEY (id), UNIQUE (name) 7")
  }

  @Test(arguments: [
    ("fields.farm -> farms", "'farm' is not a column of fields"),
    ("barns", "'barns' is not a table"),
    ("fields -> farms", "expected TABLE or"), ("farms.id -> farms", "cycle"),
    ("fields.id -> samples", "needs a foreign key"),
  ])
  func aWrongRuleIsExplained(rule: String, message: String) {
    let error = #expect(throws: AuditError.self) {
      try audit(Self.schema) { $0.assumptions.homes = [rule] }
    }
    #expect(error?.description.contains(message) == true)
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        ("-- name: AddEvent :exec\n", "", "AddEvent"),
        ("", " /*action='create',controller='events',traceparent='00-1'*/", "events#create"),
        ("/*application:Shop,controller:events,action:create*/ ", "", "events#create"),
        ("", " /*job='CleanJob'*/", "CleanJob"),
        ("", " /*framework='flask',route='%2Fevents%2Fnew'*/;", "/events/new"),
        ("/* a remark */ ", "", "insert events"),
      ]))
  func aCommentNamesItsType(before: String, after: String, name: String) throws {
    let text = log([(1, before + "INSERT INTO events (note) VALUES ('name: a')" + after)])
    #expect(try audit(Self.schema, log: text).transactionTypes.map(\.name) == [name])
  }

  private static let longRoute = String(repeating: "/projects", count: 7)

  /// Release 0.6.0 had one type for both routes, and its plans have the name of that type.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 2,
      of: [
        ("'\(longRoute)", longRoute, String(longRoute.prefix(60))), ("'%2F*%2F", "/*/", "/"),
        (#"'it\'s%2F"#, "it's/", #"it\"#), ("'GET ", "GET ", "GET"), ("'a,b=", "a,b=", "a"),
      ]))
  func routesThatStartAlikeAreTwoTypes(written: String, start: String, released: String) throws {
    let text = log([
      (1, "UPDATE tractors SET hours = 1 WHERE id = 1 /*route=\(written)move',db='x'*/"),
      (2, "INSERT INTO events (note) VALUES ('a') /*route=\(written)add',db='x'*/"),
    ])
    let result = try audit(Self.schema, data: Self.data, log: text)
    #expect(result.transactionTypes.map(\.name) == [start + "move", start + "add"])
    #expect(Set(result.transactionTypes.map(\.id)).count == 2)
    #expect(result.groups.variants(named: [start + "add"]).count == 1)
    #expect(result.groups.named[released]?.count == 2)
  }

  /// The count precedes one of four updates on its own connection, and two on another one.
  @Test(arguments: [(2, AuditOutcome.notTested), (1, .notSerializable)])
  func queriesOfOtherConnectionsDoNotMakeACheckUsual(connection: Int, outcome: AuditOutcome) throws
  {
    let schema = """
      CREATE TABLE topics (id int PRIMARY KEY, position int);
      CREATE TABLE posts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), topic_id int REFERENCES topics);
      """
    let count = "SELECT count(*) FROM posts WHERE topic_id = 1"
    let post = "SELECT position FROM topics WHERE id = 1; INSERT INTO posts (topic_id) VALUES (1)"
    func move(_ topic: Int, to position: Int) -> (Int, String) {
      (1, "UPDATE topics SET position = \(position) WHERE id = \(topic)")
    }
    let text = log([
      (3, post), (1, count), move(1, to: 5), (connection, count), move(1, to: 7),
      (connection, count), move(1, to: 4), move(2, to: 9),
    ])
    let result = try audit(schema, data: "INSERT INTO topics VALUES (1, 0), (2, 0);", log: text)
    let mixed = result.openPairs.filter { Set($0.key) == ["insert posts", "update topics"] }
    #expect(Array(mixed.values) == [outcome])
  }

  @Test func variantsThatWriteTheSameTablesAreOneType() throws {
    let (note, work) = (
      "INSERT INTO events (note) VALUES ('a')", "UPDATE tractors SET hours = 1 WHERE id = 1"
    )
    let text = log(transactions: [
      [work], ["SELECT hours FROM tractors WHERE id = 1", work], [work, note], [note],
    ])
    let types = try audit(Self.schema, data: Self.data, log: text).transactionTypes
    #expect(
      types.map { "\($0.name) \($0.variants.count)" } == [
        "update tractors 2", "update tractors + events 1", "insert events 1",
      ])
  }

  @Test func aScriptLeavesOutADecisionByAnOpaqueValue() throws {
    let schema = "CREATE TABLE pages (id int PRIMARY KEY, words tsvector, weight int);"
    let text = log(transactions: [
      [
        "INSERT INTO pages VALUES (1, to_tsvector('a'), 0)",
        "UPDATE pages SET weight = 1 WHERE length(words) > 0",
      ]
    ])
    let workload = try LoggedWorkload(
      AuditSchema(SchemaSource(text: schema), reading: .postgreSQL), log: folder.write("log", text),
      data: nil, redacts: false
    ) { _, _ in }
    let script = workload.script(name: "pages", schemaPath: nil, dataPath: nil)
    let run = try Runner.run(Scenario.load(script.utf8, file: "pages.yaml")[0], seed: 1).run
    #expect(script.contains("left out") && run.sql?.transactions.map(\.committed) == [1])
  }

  @Test func aWorkloadGetsTheRowsThatItsLogCreated() throws {
    let own = try options()
    let workload = try LoggedWorkload(
      AuditSchema(SchemaSource(text: Self.schema)), log: own.log ?? "", data: own.data,
      redacts: false
    ) { _, _ in }
    let (draft, rows, _) = workload.draft(dataPath: own.data, rowsPath: folder.path + "/rows.sql")
    try folder.write("rows.sql", try #require(rows))
    let scenario = try Scenario.load(
      draft.text(name: "farms", schemaPath: nil).utf8, file: "farms.yaml", overrides: ["faults=[]"])[
        1]
    let all = try #require(Runner.run(scenario, seed: 1).run.sql).transactions
    let (committed, failed) = (
      all.map(\.committed).reduce(0, +), all.flatMap(\.failures).map(\.count).reduce(0, +)
    )
    #expect(committed > 100 && committed > 9 * failed, "\(all)")
  }
}
