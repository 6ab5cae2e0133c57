// One run of a procedure with one write: its scenario, and what went wrong in it.

import Analysis
import Relational
import Running
import SQLScenarios
import SQLSyntax
import ScenarioFile
import Simulation

/// A procedure whose SQL is resolved once, for all its runs.
struct PreparedRollout: Sendable {
  let plan: RolloutPlan
  let slice: MigrationSlice
  let design: AuditDesign
  let versions: SchemaVersions
  /// The transaction of each stage that has one.
  fileprivate var transactions: [Int: SQLTransaction] = [:]
  /// The version of the schema with which the first region ends.
  fileprivate let lastVersion: Int

  init(
    _ plan: RolloutPlan, _ slice: MigrationSlice, _ design: AuditDesign,
    _ known: inout SchemaVersions
  ) throws {
    var reached = plan.regions.map { _ in 0 }
    for (index, stage) in plan.stages.enumerated() {
      guard let own = stage.transaction, let step = stage.steps.first else { continue }
      for region in own.isReplicated ? plan.regions : [own.region] {
        transactions[index] = try known.read(step.script, at: &reached[region])
      }
    }
    self.plan = plan
    self.slice = slice
    self.design = design
    versions = known
    lastVersion = reached[0]
  }
}

/// A procedure, a write, and the moment of the write.
struct Rehearsal: Sendable {
  struct Result: Sendable {
    var observation: Observation = Observation()
    /// Nil without a hazard.
    var severity: MigrationAudit.Severity?
    /// Why the migration failed where it ran first. An operator stops there, so the run shows nothing.
    var failure: String?
    var hasCommittedWrite: Bool = false
    /// The stages whose transactions changed a row.
    var changingStages: [Int] = []
    /// Whether a check of its scenario fails.
    var isReplayable: Bool = true
  }

  private struct Turn {
    let at: Duration
    let region: Int
    let sql: String
    /// Nil for the application's transactions.
    var stage: Int?

    /// The operator is a region's client 0.
    var client: Int { stage == nil ? 1 : 0 }
  }

  var rollout: PreparedRollout
  let write: MigrationWrite
  /// The rows before the migration.
  let database: UserDatabase
  let moment: RolloutPlan.Moment
  var skipsWrite: Bool = false

  private var plan: RolloutPlan { rollout.plan }
  private var names: [String] { plan.topology.regions }
  private var rows: [String] { rollout.slice.rows(of: write.experiment, isNew: write.isNew) }

  /// Links settle between two stages, unless they are cut.
  private func time(of stage: Int) -> Duration { .seconds(10) + .seconds(5) * stage }

  /// A cut would make a strategy with a primary fail over. There, a change is in flight if it commits just before the DDL.
  private var isCut: Bool { moment.heldThrough != nil && plan.way != .logged }

  private var turns: [Turn] {
    var all: [Turn] = []
    let at =
      time(of: moment.stage)
      - (moment.heldThrough != nil && !isCut ? .milliseconds(20) : .seconds(2))
    if write.isNew, !skipsWrite, !rows.isEmpty {
      all.append(
        Turn(at: at - .seconds(1), region: moment.region, sql: rows.joined(separator: ";\n")))
    }
    for case (let region?, let sql) in zip(
      [moment.region, moment.rival], write.experiment.transactions) where !skipsWrite
    {
      all.append(Turn(at: at, region: region, sql: sql))
    }
    for (index, stage) in plan.stages.enumerated() {
      guard let region = stage.transaction?.region, let step = stage.steps.first else { continue }
      all.append(Turn(at: time(of: index), region: region, sql: step.script, stage: index))
    }
    return all.sorted { $0.at < $1.at }
  }

  private var faults: [Setting] {
    func cut(from: Int, to: Int, _ stages: ClosedRange<Int>) -> Setting {
      let start = time(of: stages.lowerBound) - .milliseconds(2_500)
      return [
        "at": .word("\(start)"),
        "for": .word("\(time(of: stages.upperBound) + .seconds(1) - start)"),
        "one-way": ["from": .word(names[from]), "to": .word(names[to])],
      ]
    }
    var all = plan.stages.enumerated().flatMap { index, stage in
      stage.steps.compactMap { $0.fault(at: time(of: index)) }
    }
    if let last = moment.heldThrough, isCut {
      all += plan.regions.filter { $0 != moment.region }.map {
        cut(from: moment.region, to: $0, moment.stage...last)
      }
    }
    if let straggler = moment.straggler {
      all.append(cut(from: 0, to: straggler, moment.stage - 1...moment.stage))
    }
    return all
  }

  /// - Parameter checksDiscards: Whether it expects that no write is discarded, which a run on real servers cannot observe.
  func scenario(name: String, checksDiscards: Bool) -> Setting {
    var tree = rollout.design.template.source.with(
      "duration", .word("\(time(of: plan.stages.count))"))
    if !faults.isEmpty { tree = tree.with("faults", Setting(list: faults)) }
    if !checksDiscards { tree = tree.without(["expect"]) }
    if plan.way != .logged { tree = tree.with("link-stops", "== 0", in: "expect") }
    return rollout.slice.loaded(with: write.isNew ? [] : rows, at: write.experiment.time).tree(
      like: tree, turns.map { ($0.at, "\(names[$0.region])/\($0.client)", $0.sql) }, name: name,
      about: "A migration is rolled out \(plan.way.rawValue).", invariant: nil)
  }

  /// Where and when the write commits and arrives.
  var timing: String {
    let held = moment.heldThrough.flatMap { plan.stages[$0].transaction?.region }.flatMap {
      $0 == moment.region ? nil : $0
    }
    let target = moment.straggler ?? held ?? (moment.region == 0 ? names.count - 1 : 0)
    let arrival =
      moment.straggler == nil ? moment.heldThrough.map { $0 + 1 } ?? moment.stage : moment.stage - 1
    return
      "It commits in region \(names[moment.region]) \(plan.progress(of: moment.region, before: moment.stage)) the migration there, "
      + (moment.rival.map { "while region \(names[$0]) inserts a row too." }
        ?? "and reaches region \(names[target]) \(plan.progress(of: target, before: arrival)) the migration there.")
  }

  func run(store: RunOptions.StoreKind) -> Result {
    let turns = turns
    var versions = rollout.versions.starting(from: database)
    var version = write.isNew ? rollout.lastVersion : 0
    let transactions: [(client: Int, transaction: SQLTransaction)]
    do {
      transactions = try turns.map {
        (
          2 * $0.region + $0.client,
          try $0.stage.flatMap { rollout.transactions[$0] } ?? versions.read($0.sql, at: &version)
        )
      }
    } catch { return Result(observation: Observation(evidence: [UserDatabase.reason(for: error)])) }
    let script = zip(turns, transactions).map { ClientTurn($0.sql, at: $0.at, client: $1.client) }
    let scenario = rollout.design.template.running(
      SQLWorkload(versions, script: transactions), script: script, invariant: nil
    )
    .running(faults: faults, for: time(of: plan.stages.count))
    var result = Result()
    result.observation = rollout.design.observe(scenario, store: store) {
      judge($0, turns, &result)
    }
    return result
  }

  // MARK: The result

  /// `NOT VALID` and a replaced function accept the rows that a region wrote before its migration, as on one server.
  private var isExemptFromValidation: Bool {
    let statements = rollout.slice.statements
    return !write.isNew && plan.progress(of: moment.region, before: moment.stage) != .after
      && (plan.way.pausesWrites || !statements.contains(where: \.changesRows))
      && statements.compactMap(\.definition).contains {
        if case .createFunction = $0 {
          true
        } else {
          $0.constraints.contains(where: \.skipsValidation)
        }
      }
  }

  private func judge(_ run: Run, _ turns: [Turn], _ result: inout Result) -> Observation {
    guard let sql = run.sql else { return Observation(evidence: ["the run has no SQL results"]) }
    var found: [(severity: MigrationAudit.Severity, observation: Observation)] = []
    var started: Set<Int> = []
    func add(_ severity: MigrationAudit.Severity, _ outcome: AuditOutcome, _ line: String) {
      found.append((severity, Observation(outcome: outcome, evidence: [line])))
    }
    for (index, turn) in turns.enumerated() {
      let (failure, changes) = sql.outcome(ofTransaction: index)
      guard let stage = turn.stage else {
        result.hasCommittedWrite = failure == nil
        continue
      }
      let first = plan.stages[stage].transaction?.statements.first
      let isFirst = first.map { started.insert($0.offset).inserted } ?? false
      if !changes.isEmpty { result.changingStages.append(stage) }
      if let failure, isFirst, found.isEmpty {
        result.failure = failure
        return Observation(
          outcome: sql.exceededLimit == nil ? .preserved : .notTested, evidence: [failure])
      } else if let failure {
        add(
          .failedStep, .diverges, "the migration fails in region \(names[turn.region]): \(failure)")
        break
      } else if !isFirst, first != nil, write.experiment.transactions.isEmpty,
        let change = changes.first(where: {
          moment.heldThrough == nil ? $0.changesValues : $0.isInsert
        })
      {
        let line =
          "the change of \(change.table) runs in each region and also replicates, so it takes effect twice"
        if sql.stoppedLinks.isEmpty { add(.silentDivergence, .silentlyViolated, line) }
      }
    }
    let hasFailed = found.contains { $0.severity == .failedStep }
    let end = finalState(of: run)
    let stop = linkStop(in: run)
    // After a failed step the schemas differ, and the operator knows it.
    if end.outcome.isHazard, end.outcome != .replicationStops, !hasFailed {
      found.insert((.silentDivergence, end), at: 0)
    }
    if let stop { add(stop.severity, .replicationStops, stop.line) }
    result.isReplayable = end.outcome.isHazard || stop != nil
    guard var worst = found.max(by: { $0.severity < $1.severity }) else { return end }
    if worst.severity == .stoppedLink {
      worst.observation.evidence += found.filter { $0.severity == .failedStep }.flatMap(
        \.observation.evidence)
    }
    result.severity = worst.severity
    return worst.observation
  }

  private func finalState(of run: Run) -> Observation {
    var observation = AuditDesign.classify(run, isAlone: false)
    // The last line is the conclusion. The scenario shows the rest.
    observation.evidence = observation.evidence.suffix(1)
    if observation.outcome == .silentlyViolated, isExemptFromValidation {
      return Observation(outcome: .preserved)
    }
    // With one write and no change of rows, only the DDL can have a later commit time.
    if observation.outcome.isHazard, !rollout.slice.statements.contains(where: \.changesRows),
      run.sql?.discarded.contains(where: {
        $0.conflict == .updateOriginDiffers && $0.rule == .latest
      }) == true
    {
      observation.evidence.insert(
        "the statement rewrites the table, which gives each row a later commit time than the write",
        at: 0)
    }
    return observation
  }

  /// A link stays stopped if it never resumes, or if a step waits for it first.
  private func linkStop(in run: Run) -> (severity: MigrationAudit.Severity, line: String)? {
    let events = run.measures.database.linkLog?.events ?? []
    let stops = events.filter { $0.kind == .stopped }
    let lasting = stops.first { stop in
      guard
        let end = events.first(where: {
          $0.kind == .resumed && $0.link == stop.link && $0.at >= stop.at
        })
      else { return true }
      return plan.stages.indices.contains {
        plan.drains(stop.link.from.index, at: $0) && stop.at - run.start < time(of: $0)
          && end.at - run.start > time(of: $0 + 1)
      }
    }
    guard let stop = lasting ?? stops.first else { return nil }
    let line = "the link from \(stop.link.text(in: run.topology)) stops: \(stop.detail)"
    return (lasting == nil ? .stall : .stoppedLink, line)
  }
}
