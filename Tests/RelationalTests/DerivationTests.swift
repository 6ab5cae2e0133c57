// Every derivation gives a valid scenario or a reason, for the shipped scenarios and for drawn ones.

import Analysis
import Reports
import Running
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import Experiments
@testable import ScenarioFile

@Suite struct DerivationTests {
  /// Two regions each find a seat free, and both book it.
  private static func seats(_ overrides: [String]) throws -> Scenario {
    let text: String = """
      regions: [a, b, c]
      network: {latency: 40ms}
      strategy: {preset: pglogical}
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 1
        think: 200ms
        schema: CREATE TABLE tickets (id uuid PRIMARY KEY, seat integer)
        transactions:
          - name: book
            params: {id: uuid, seat: {range: [1, 2]}}
            sql: |
              SELECT count(*) AS taken FROM tickets WHERE seat = :seat;
              ABORT IF :taken > 0;
              INSERT INTO tickets VALUES (:id, :seat);
      duration: 2s
      faults: [{at: 0s, for: 1500ms, isolate: a}]
      invariants: [{name: once, sql: SELECT seat FROM tickets GROUP BY seat HAVING count(*) > 1}]
      """
    return try Scenario.load(Array(text.utf8), file: "seats.yaml", overrides: overrides)[0]
  }

  private static func strategy(_ kind: String) -> Setting {
    Setting(.map([])).with("kind", .word(kind))
  }

  @Test func everyKeyOfTheSchemaHasARole() {
    let keys: [String] = ScenarioKeys(.standard).sections.map(\.key.path)
    #expect(Set(keys) == Set(ScenarioSection.allCases.map(\.key) + Variant.sections))
  }

  /// Checks the derivations that keep the design. Only one that drops the script may fail, because
  /// the script can be the whole workload.
  private func checkDerivations(of scenario: Scenario) throws {
    var known: Set<[String]> = [[]]
    for derivation in Derivation.allCases {
      let overrides: [String] = scenario.overrides(for: derivation)
      guard known.insert(overrides).inserted else { continue }
      let tree: Setting = scenario.settings(for: derivation)
      let edited: Setting = scenario.source.changed(by: overrides, Problems())
      #expect(edited.withoutUnsetKeys(.standard).flow == tree.flow)
      do {
        let derived: Scenario = try scenario.derived(for: derivation)
        #expect(derived.strategy.text == scenario.strategy.text && derived.expectations.isEmpty)
        #expect(derived.topology.regions == scenario.topology.regions)
      } catch {
        let lostScript: Bool = scenario.source["script"] != nil && tree["script"] == nil
        let lostOperator: Bool = scenario.source["operator"] != nil && tree["operator"] == nil
        #expect(
          lostScript || lostOperator, "\(scenario.title), \(derivation): \(error.reasonOfFailure)")
      }
    }
  }

  @Test(
    arguments: SampleSize.cases(oneIn: 24, of: ShippedScenario.all.map(\.path)))
  func aShippedScenarioHasEveryDerivation(path: String) throws {
    let designs: [Scenario] = try Scenario.load(named: path)
    for scenario in SampleSize.cases(oneIn: 8, of: designs) {
      try checkDerivations(of: scenario)
      for kind in ["crdt", "raft"] {
        let replacement: StrategyReplacement
        do { replacement = try scenario.replacingStrategy(with: Self.strategy(kind)) } catch {
          #expect(!error.reasonOfFailure.isEmpty)
          continue
        }
        #expect(try scenario.changed(by: replacement.changes.texts).strategy.name == kind)
      }
    }
  }

  /// A setting, a word that only it has, and the strategies that the manual allows it with.
  private struct Part {
    let text: String
    let word: String
    var strategies: [String] = DerivationTests.kinds
  }

  private static let kinds: [String] = ["multi-writer", "quorum", "async-primary", "crdt", "raft"]
  private static let linked: [String] = ["multi-writer"]
  private static let overlapping: [String] = ["multi-writer", "async-primary", "crdt", "raft"]

  private static let faults: [Part] = [
    Part(text: "{at: 1s, for: 1s, crash: b}", word: "crash"),
    Part(text: "{at: 1s, rebuild: a}", word: "rebuild", strategies: ["quorum"]),
    Part(text: "{at: 1s, invalidate-slot: {from: a, to: b}}", word: "slot", strategies: linked),
    Part(
      text: "{at: 1s, resync: {from: a, to: b}, table: tickets}", word: "resync", strategies: linked
    ),
  ]
  private static let options: [Part] = [
    Part(text: "workload.isolation=repeatable-read", word: "repeatable", strategies: overlapping),
    Part(
      text: "workload.transactions.0.isolation=serializable", word: "serializable",
      strategies: overlapping),
    Part(text: "expect.link-stops='== 0'", word: "link-stops", strategies: linked),
    Part(text: "expect.write-p99='< 1s'", word: "write-p99"),
    Part(text: "expect.no-stopped-links=holds", word: "no-stopped-links", strategies: linked),
    Part(text: "requirements.retained-log=5", word: "retained-log", strategies: linked),
    Part(text: "requirements.rto=5m", word: "rto: 5m"),
    Part(text: "failures.region.link-stops=0", word: "link-stops", strategies: linked),
    Part(
      text: "requirements.consistency=[once, no-stopped-links]", word: "no-stopped-links",
      strategies: linked),
    Part(
      text: "runbook={when: {at: 1s}, steps: [{do: verify, then: {drained: {from: a, to: b}}}]}",
      word: "drained", strategies: linked),
  ]

  @Test(arguments: 0..<SampleSize.of(quick: 10, full: 500))
  func anotherStrategyLosesExactlyWhatItCannotRun(seed: Int) throws {
    var random = Random(seed: UInt64(seed), stream: "derivations")
    // Most of the parts need the first two strategies.
    let (old, new) = (Self.kinds[seed % 2 == 0 ? 0 : random.below(3)], random.pick(Self.kinds))
    let faults: [Part] = Self.faults.filter { $0.strategies.contains(old) && random.below(2) == 0 }
    let options: [Part] = Self.options.filter {
      $0.strategies.contains(old) && random.below(2) == 0
    }
    // This limit needs a fault, but none in particular.
    let recovery: [String] = faults.isEmpty ? [] : ["expect.rpo='< 9s'"]
    let scenario: Scenario = try Self.seats(
      ["strategy={kind: \(old)}", "faults=[\(faults.map(\.text).joined(separator: ", "))]"]
        + options.map(\.text) + recovery)
    try checkDerivations(of: scenario)

    let replacement: StrategyReplacement = try scenario.replacingStrategy(with: Self.strategy(new))
    let result: String = try scenario.changed(by: replacement.changes.texts).source.flow
    for part in faults + options {
      #expect(result.contains(part.word) == part.strategies.contains(new), "\(part.text), \(new)")
    }
    #expect(result.contains("rpo:") == faults.contains { $0.strategies.contains(new) })
    #expect(
      replacement.removals.isEmpty == (faults + options).allSatisfy { $0.strategies.contains(new) })
  }

  private func search(_ overrides: [String]) throws -> (FixSearch, text: String, Scenario, Run) {
    let scenario: Scenario = try Self.seats(overrides)
    let run: Run = try Runner.run(scenario, seed: 1).run
    let search: FixSearch = FixSearch.all(for: [(scenario, run)])[0]
    return (search, RunReport([(run, search)], replay: "again").text().oneLine, scenario, run)
  }

  @Test(
    .slow,
    arguments: [
      (
        ["expect={once: violated, link-stops: '== 0', lost-acknowledged-writes: '== 0'}"],
        "an expectation"
      ),
      (
        ["strategy={kind: quorum}", "workload.think=1ms", "faults=[{at: 1s, rebuild: a}]"],
        "a fault"
      ),
    ])
  func aFixListsWhatItRemoves(overrides: [String], removed: String) throws {
    let (search, text, scenario, run) = try search(overrides)
    let fix: Remedy = try #require(search.remedy)
    #expect(text.contains("The fix removes \(removed)") && search.failures.isEmpty)
    #expect(([fix] + fix.alternatives).count { $0.needsHomes } == 1 && fix.alternatives.count == 1)
    for remedy in [fix] + fix.alternatives {
      let fixed: Scenario = try scenario.changed(by: remedy.overrides(after: run).texts)
      #expect(try Runner.run(fixed, seed: 1).run.verdict == .holds)
    }
  }

  /// A backup needs a lag, which the other strategies do not have. Homes need no other strategy.
  @Test(.slow) func homesAreTriedWithoutAnotherFix() throws {
    let (search, text, _, _) = try search([
      "cost={backup-regions: [c], compute: {instances: {a: 1, b: 1, c: 0}}}",
      "strategy={kind: multi-writer, lag: 100ms}", "operator={takes: 1m, promotion: 1m}",
    ])
    #expect(search.remedy?.needsHomes == true && search.obstacle == nil)
    #expect(text.contains(", with homes") && text.contains("could not be tested (backup-regions"))
  }

  @Test(.slow) func aBugInATransactionHasNoFix() throws {
    let (search, text, _, run) = try search([
      "workload.transactions.0.sql='INSERT INTO tickets VALUES (:id, :seat)'"
    ])
    #expect(search.remedy == nil)
    let reason = "still breaks after book, even if no two transactions overlap"
    #expect(text.contains("even with --set 'strategy={kind: raft}', \"once\" \(reason)"))
    #expect(FixReport(search, after: run)?.json.line.contains(reason) == true)
  }

  @Test func aRuleWithoutSQLSaysWhyItHasNoFix() throws {
    let text: String = """
      regions: [a]
      strategy: {kind: crdt}
      duration: 1s
      invariants: [{name: empty, sql: SELECT * FROM items}]
      """
    let scenario: Scenario = try Scenario.load(Array(text.utf8), file: "items.yaml")[0]
    let run: Run = try Runner.run(scenario, seed: 1).run
    #expect(FixSearch.all(for: [(scenario, run)])[0].reasonForNoFix?.contains("kind: sql") == true)
  }

  @Test func aVariationThatCannotRunLeavesAGap() throws {
    let text: String = "{regions: [a, b], strategy: {kind: crdt}, script: [{at: 0s, client: a/0}]}"
    let swarm = Swarm(try Scenario.load(Array(text.utf8), file: "one.yaml")[0])
    var variation: Variation = swarm.variation(1)
    variation.faults = ["{at: 0s, rebuild: a}"]
    let scenario: Scenario = swarm.scenario(variation).scenario
    let gaps: [InputGap]? = try Runner.run(scenario, seed: 1).run.findings.context.gaps
    #expect(gaps?.first?.reason.contains("needs the strategy quorum") == true)
  }
}
