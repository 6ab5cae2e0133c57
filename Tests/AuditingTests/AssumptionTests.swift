// Assumptions, plans and baselines: the ways to a passing audit.

import AuditReports
import Splitbrain
import TestSupport
import Testing

@Suite struct AssumptionTests {
  private typealias Shop = LogAuditTests

  @Test func aHomeColumnRulesOutOnlyWhatOneTenantDecides() throws {
    let result = try audit(
      """
      CREATE TABLE public.docs (tenant_id int NOT NULL, id uuid DEFAULT gen_random_uuid(), slug text NOT NULL, url text UNIQUE,
        PRIMARY KEY (tenant_id, id), UNIQUE (tenant_id, slug));
      CREATE TABLE own (id uuid PRIMARY KEY, tenant_id int NOT NULL, doc uuid NOT NULL, FOREIGN KEY (tenant_id, doc) REFERENCES docs);
      CREATE TABLE links (id uuid PRIMARY KEY, tenant_id int NOT NULL, target uuid REFERENCES own);
      """
    ) { $0.assumptions.homeColumns = ["tenant_id"] }
    #expect(
      result.hazards.map(\.subject) == ["UNIQUE (url)", "FOREIGN KEY (target) REFERENCES own"])
  }

  @Test func lastWriterWinsAcceptsNoDivergence() throws {
    let result = try audit("CREATE TABLE public.t (id uuid PRIMARY KEY, body text);") {
      ($0.presets, $0.assumptions.lastWriterWins) = ([], ["t"])
    }
    #expect(result.hazards.map(\.preset) == ["postgres-logical"])
    #expect(result.findings.last?.worst.status == .accepted)
  }

  @Test(.slow) func aLogCanConfirmOrContradictAnAssumption() throws {
    func result(_ transactions: [[String]], _ change: (inout AuditAssumptions) -> Void) throws
      -> Audit
    {
      try audit(Shop.schema, data: Shop.data, log: log(transactions: transactions)) {
        change(&$0.assumptions)
      }
    }
    #expect(
      try result(Shop.sales + Shop.holds) {
        ($0.homeColumns, $0.serializable) = (["shop_id"], ["insert holds"])
      }.verdict
        == .readyUnderAssumptions)
    let contradictions = [
      try result([["UPDATE items SET stock = 0"]]) { $0.homeColumns = ["shop_id"] },
      try result(Shop.sales) { ($0.insertOnly, $0.singleWriter) = (["items"], ["items"]) },
      try result([Shop.sales[0] + Shop.holds[0]]) {
        ($0.homeColumns, $0.singleWriter) = (["shop_id"], ["holds"])
      },
    ]
    #expect(
      contradictions.allSatisfy {
        $0.hazards.contains { $0.outcome == .contradicted && $0.table == "items" }
      })
  }

  @Test func anUnknownTableIsAnError() {
    let error = #expect(throws: AuditError.self) {
      try audit(Shop.schema) { $0.assumptions.singleWriter = ["shop"] }
    }
    #expect(error?.description.contains("did you mean 'shops'") == true)
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 2, of: [true, false])) func aWrittenPlanPasses(
    hasLog: Bool
  ) throws {
    let folder = Folder()
    var source = SchemaSource(text: Shop.schema + "CREATE UNLOGGED TABLE visit_log (path text);")
    var options = AuditOptions()
    options.presets = ["postgres-logical"]
    if hasLog {
      let visits = log(transactions: [["INSERT INTO visit_log VALUES ('/')"]])
      (options.log, options.data) = (
        try folder.write("log", Shop.all + visits), try folder.write("data.sql", Shop.data)
      )
    }
    let (plan, verification) = try AuditPlan.propose(for: source, options, catalog: .standard)
    #expect(
      verification.verdict == .readyUnderAssumptions && plan.assumptions.lastWriterWins.isEmpty)
    #expect(plan.ddl.contains("SET LOGGED") && plan.settings == ["strategy.sequences=interleaved"])
    #expect(
      Set(verification.writableEverywhere).isSuperset(of: ["items", "visit_log"]), "\(plan.text)")
    let read = try AuditPlan(path: folder.write("plan.yaml", plan.text))
    #expect(read.assumptions == plan.assumptions && read.ddl == plan.ddl)
    // Without its DDL, the same plan fails.
    var partial = read
    partial.ddl = ""
    partial.apply(to: &source, &options)
    #expect(
      try Audit(source, options, catalog: .standard).hazards.map(\.table).contains("visit_log"))
  }

  @Test func aPlanWithoutWritableTablesIsActivePassive() throws {
    let source = SchemaSource(text: "CREATE TABLE public.t (name text PRIMARY KEY, n int);")
    #expect(
      try AuditPlan.propose(for: source, AuditOptions(), catalog: .standard).plan.text.contains(
        "active-passive"))
  }

  @Test func aPlanOfVersionOneOpens() throws {
    let folder = Folder()
    let text =
      "version: 1\npresets: [spock]\nset: []\nddl: \"\"\nsingle-writer: [a]\ninsert-only: [b]\nno-deletes: []\nhome-column: [c]\nlast-writer-wins: [d]\n"
    let plan = try AuditPlan(path: folder.write("plan.yaml", text))
    #expect(
      plan.presets + plan.assumptions.homeColumns + plan.assumptions.lastWriterWins == [
        "spock", "c", "d",
      ])
    let error = #expect(throws: AuditError.self) {
      try AuditPlan(path: folder.write("bad.yaml", text + "single-writers: [x]\n"))
    }
    #expect(error?.description.contains("bad.yaml:10:1: ") == true)
  }

  @Test(.slow) func aBaselineFailsOnlyWhatIsNew() throws {
    let folder = Folder()
    let (old, more) = (log(transactions: Shop.sales), log(transactions: Shop.holds + Shop.sales))
    let known = try folder.write(
      "known.json",
      AuditReport(audit(Shop.schema, data: Shop.data, log: old), file: "s.sql").json.text)
    let moved = try audit(
      "CREATE TABLE first (id uuid PRIMARY KEY);\n" + Shop.schema, data: Shop.data, log: old
    ) { $0.baseline = known }
    #expect(moved.verdict == .notReady && moved.validity == .holds)
    let grown = try audit(Shop.schema, data: Shop.data, log: more) { $0.baseline = known }
    #expect(grown.validity == .violated)
    let annotations = AuditReport(grown, file: "s.sql").annotations.map { "\($0)" }
    #expect(
      !annotations.isEmpty && annotations.allSatisfy { $0.contains("insert holds") },
      "\(annotations)")
  }
}
