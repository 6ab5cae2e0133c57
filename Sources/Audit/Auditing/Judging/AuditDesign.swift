// A preset as an audit uses it: it runs experiments, and classifies each run.

import Analysis
import Checking
import Experiments
import Relational
import Running
import SQLScenarios
import ScenarioFile
import Simulation
import Support

/// The result of one experiment.
struct Observation: Sendable {
  var outcome: AuditOutcome = .notTested
  /// The counterexample, or the reason why the experiment shows nothing.
  var evidence: [String] = []
  var committed: Int = 0
  /// The tables in which a write was discarded.
  var discardedIn: [String] = []
  /// Bugs in Splitbrain that the run revealed.
  var complaints: [String] = []
}

/// A preset that can run SQL, with the user's changes to its options.
package struct AuditDesign: Sendable {
  static let invariantName: String = "the trigger's rule"

  /// The setting that gives each region its own values of a sequence.
  static let interleaving: String = "strategy.sequences=interleaved"

  package let name: String
  package let preset: Preset
  /// A scenario whose workload and script each experiment replaces.
  package private(set) var template: Scenario
  let strategy: any AuditableStrategy

  let options: SQLOptions
  var numbering: KeyNumbering {
    options.sequences == .local ? .shared : .interleaved(regions: template.topology.count)
  }

  /// The presets whose strategy can be audited.
  package static func names(in catalog: Catalog) -> [String] {
    EmbeddedPreset.all.filter {
      $0.scenario(in: catalog)?.strategy.capabilities.auditable != nil
    }
    .map(\.name)
  }

  init(_ name: String, settings: [String], _ schema: AuditSchema, catalog: Catalog)
    throws(AuditError)
  {
    guard let scenario = EmbeddedPreset.named(name)?.scenario(in: catalog),
      scenario.strategy.capabilities.auditable != nil,
      let preset = scenario.preset
    else {
      throw AuditError(
        unknownName(name, "preset that can be audited", among: Self.names(in: catalog)))
    }
    let regions: [String] =
      ["a", "b"] + (2..<max(2, preset.regionCounts.lowerBound)).map { "region-\($0 + 1)" }
    let named: [Int] = schema.tables(inSettings: settings)
    var workload: Setting = ["kind": "sql", "clients-per-region": 1]
    // With `serial`, a scenario that the audit writes stays in SQLite's dialect.
    workload =
      schema.runnable == nil
      ? workload.with("isolation", "serial") : workload.with("dialect", "postgresql")
    let tree: Setting = [
      "name": "audit", "about": "", "seed": 2, "regions": Setting(list: regions.map(Setting.word)),
      "network": ["latency": "40ms"], "strategy": ["preset": .word(name)],
      "workload": workload.with("schema", "CREATE TABLE t (id int NOT NULL PRIMARY KEY)"),
      "duration": "6s", "settle": "10s",
      "script": [["at": "5s", "client": "a/0", "sql": "SELECT 1"]],
      "expect": ["no-lost-updates": "holds", "discarded-writes": "== 0"],
    ]
    let database: UserDatabase?
    do { database = named.isEmpty ? nil : try schema.database(of: named) } catch {
      throw AuditError("\(name): \(UserDatabase.reason(for: error))")
    }
    do { template = try scenario.changed(to: tree, by: settings, on: database) } catch {
      throw AuditError(error.lines.map { "\(name): \($0)" }.joined(separator: "\n"))
    }
    guard let strategy = template.strategy.capabilities.auditable else {
      throw AuditError("\(name) cannot be audited")
    }
    (self.name, self.preset, self.strategy) = (name, preset, strategy)
    options = strategy.sqlOptions
  }

  /// The same design with an operator beside each region's client. Without names, it retains its regions.
  func forMigrations(in regions: [String]) throws(AuditError) -> AuditDesign {
    guard regions.count != 1 else { throw AuditError("regions: a migration needs at least two") }
    let names = regions.isEmpty ? template.topology.regions : regions
    let tree = template.source.with("regions", Setting(list: names.map(Setting.word)))
      .with("script", [["at": "5s", "client": "\(names[0])/0", "sql": "SELECT 1"]])
    var design = self
    do {
      design.template = try template.changed(
        to: tree, by: ["workload.clients-per-region=2"], on: template.sql?.database)
    } catch {
      throw AuditError("\(name): \(error.problems.first?.message ?? "")")
    }
    return design
  }

  // MARK: Running

  /// Both transactions commit before either region has received the other's.
  private static let turns: [(at: Duration, client: String)] = [
    (.seconds(5), "a/0"), (.milliseconds(5_001), "b/0"),
  ]

  func run(_ experiment: Experiment, _ workload: SQLWorkload, store: RunOptions.StoreKind)
    -> Observation
  {
    let refusals: [String] = strategy.validationErrors(for: workload.database?.tables ?? [])
    guard refusals.isEmpty else {
      return Observation(outcome: .cannotReplicate, evidence: refusals)
    }
    let script = experiment.transactions.enumerated().map {
      ClientTurn($1, at: Self.turns[$0].at, client: $0)
    }
    let scenario: Scenario = template.running(
      workload, script: script, invariant: experiment.invariant.map { (Self.invariantName, $0) })
    return observe(scenario, store: store) { Self.classify($0, isAlone: script.count == 1) }
  }

  func observe(_ scenario: Scenario, store: RunOptions.StoreKind, judge: (Run) -> Observation)
    -> Observation
  {
    var options: RunOptions = RunOptions.forSearching
    (options.checksOnlyRequired, options.store) = (true, store)
    do {
      let run: Run = try Runner.run(scenario, seed: scenario.seed, options).run
      guard run.isBugFree else {
        return Observation(evidence: ["internal error in splitbrain"], complaints: run.complaints)
      }
      var observation: Observation = judge(run)
      observation.evidence = observation.evidence.map(Self.countingNulls)
      observation.committed = run.sql?.transactions.map(\.committed).reduce(0, +) ?? 0
      return observation
    } catch {
      return Observation(
        evidence: ["internal error in splitbrain"],
        complaints: ["internal error in splitbrain: \(error)"])
    }
  }

  /// Generated rows leave most columns NULL. A sequence of three or more becomes a count.
  private static func countingNulls(in line: String) -> String {
    var (parts, nulls): ([Substring], [Substring]) = ([], [])
    for part in line.utf8.split(separator: 44, omittingEmptySubsequences: false).map(Substring.init)
      + [""]
    {
      if part.hasSuffix("=NULL"), part.utf8.lastIndex(of: 32) == part.startIndex {
        nulls.append(part)
      } else {
        parts += (nulls.count < 3 ? nulls : [" \(nulls.count) NULLs"]) + [part]
        nulls = []
      }
    }
    return parts.dropLast().joined(separator: ",")
  }

  static func classify(_ run: Run, isAlone: Bool) -> Observation {
    func violation(_ names: String...) -> [String]? {
      let check: Check? = run.checks.first {
        names.contains($0.name) && $0.verdict.validity == .violated
      }
      return check.map { $0.verdict.anomalies.first?.explanation ?? [$0.verdict.explanation] }
    }
    guard let sql = run.sql else { return Observation(evidence: ["the run has no SQL results"]) }
    if let limit = sql.exceededLimit { return Observation(evidence: [limit]) }
    let transactions: [TransactionCount] = sql.transactions
    guard transactions.contains(where: { $0.committed > 0 }) else {
      let reason: String =
        transactions.flatMap { $0.failures.map(\.reason) }.first ?? "no reason is known"
      return isAlone
        ? Observation(outcome: .cannotReplicate, evidence: ["the write fails: \(reason)"])
        : Observation(evidence: ["neither transaction commits: \(reason)"])
    }
    if let link = sql.stoppedLinks.first {
      return Observation(
        outcome: .replicationStops, evidence: violation("no-stopped-links") ?? [link.reason])
    }
    if let lines = violation("converged") {
      return Observation(outcome: isAlone ? .cannotReplicate : .diverges, evidence: lines)
    }
    if let lines = violation(
      "unique-constraints", "foreign-keys", "check-constraints", invariantName)
    {
      return Observation(outcome: .silentlyViolated, evidence: lines)
    }
    let discarded: [DiscardedChange] = sql.discarded
    if let lines = violation("no-lost-updates")
      ?? (discarded.isEmpty ? nil : discarded.map(\.reason).distinct)
    {
      return Observation(
        outcome: .writeDiscarded, evidence: lines, discardedIn: discarded.map(\.table).distinct)
    }
    if let open = run.checks.first(where: {
      $0.name == "converged" && $0.verdict.validity == .unknown
    }) {
      return Observation(evidence: ["convergence is unknown: \(open.verdict.explanation)"])
    }
    return Observation(outcome: .preserved)
  }

  /// Writes the scenario file that repeats an experiment: in two regions, or by a schedule for two clients of one server.
  func scenario(
    _ loaded: LoadedExperiment, by schedule: SplitSchedules.Schedule? = nil, name: String,
    about: String, invariant: (name: String, sql: String)?
  ) -> @Sendable () -> String {
    var steps: [LoadedExperiment.Step] = zip(loaded.experiment.transactions, Self.turns).map {
      ($1.at, $1.client, $0)
    }
    var tree = template.source
    if let schedule {
      steps = schedule.steps.enumerated().map {
        (.seconds(5) + .milliseconds(10) * $0, "a/\($1.client)", $1.sql)
      }
      tree = tree.with("regions", ["a"]).with("strategy", ["preset": "postgres-streaming"])
        .with("clients-per-region", 2, in: "workload")
        .with("duration", .word("\(6 + steps.count / 100 + 1)s")).without(["network", "expect"])
    }
    return { [tree, steps] in
      loaded.tree(like: tree, steps, name: name, about: about, invariant: invariant).document
    }
  }
}

extension ClientTurn {
  init(_ sql: String, at time: Duration, client: Int) {
    self.init(at: time, client: client)
    self.sql = sql
  }
}
