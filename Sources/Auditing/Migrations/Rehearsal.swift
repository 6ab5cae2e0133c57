// One run of a rollout with one write: its scenario, and what went wrong in it.

import Analysis
import Histories
import Relational
import Running
import SQLSyntax
import ScenarioFile
import Simulation
import Support

/// A rollout, a write, and the moment of the write.
struct Rehearsal: Sendable {
  struct Result: Sendable {
    var observation: Observation = Observation()
    /// Whether the only hazard is a link that stopped and then resumed.
    var resumes: Bool = false
    /// Why the migration failed where it ran first. An operator stops there, so the run shows nothing.
    var failure: String?
    var hasCommittedWrite: Bool = false
    /// The tables whose rows the migration changed.
    var changedTables: Set<String> = []
    /// Whether a check of its scenario fails.
    var isReplayable: Bool = true

    /// Higher is worse, and 0 is no hazard.
    var severity: Int {
      !observation.outcome.isHazard
        ? 0 : resumes ? 1 : AuditOutcome.allCases.firstIndex(of: observation.outcome) ?? 0
    }
  }

  private struct Turn {
    let at: Duration
    let region: Int
    let sql: String
    /// The step of the plan. Nil for the application's transactions.
    var step: Int?
  }

  static let regions: [String] = ["a", "b"]

  let design: AuditDesign
  let plan: RolloutPlan
  let write: MigrationWrite
  let loaded: LoadedExperiment
  let moment: RolloutPlan.Moment
  /// The number of the migration's statements that run.
  var length: Int = .max
  var skipsWrite: Bool = false

  /// Links settle between two steps, unless they are cut.
  private func time(of step: Int) -> Duration { .seconds(10) + .seconds(5) * step }

  /// A cut would make a strategy with a primary fail over. There, a change is in flight if it commits just before the DDL.
  private var isCut: Bool { moment.heldThrough != nil && plan.way != .logged }

  private var turns: [Turn] {
    var all: [Turn] = []
    if let sql = write.experiment.transactions.first, !skipsWrite {
      let at: Duration =
        time(of: moment.step)
        - (moment.heldThrough != nil && !isCut ? .milliseconds(20) : .seconds(2))
      if write.isNew, !write.experiment.data.isEmpty {
        all.append(
          Turn(
            at: at - .seconds(1), region: moment.region,
            sql: write.experiment.data.joined(separator: ";\n")))
      }
      all.append(Turn(at: at, region: moment.region, sql: sql))
    }
    for (index, step) in plan.steps.enumerated() {
      switch step {
      case .run(let region, let statements, let isReplicated) where statements[0] < length:
        all.append(
          Turn(
            at: time(of: index), region: region,
            sql: plan.sql(of: statements.filter { $0 < length }, isReplicated: isReplicated),
            step: index))
      case .resend(let updates) where length == .max:
        all.append(
          Turn(at: time(of: index), region: 0, sql: updates.joined(separator: ";\n"), step: index))
      default: break
      }
    }
    return all.sorted { $0.at < $1.at }
  }

  /// - Parameter checksDiscards: Whether it expects that no write is discarded, which a run on real servers cannot observe.
  func scenario(name: String = "migration", checksDiscards: Bool = true) -> Setting {
    func link(from region: Int) -> Setting {
      ["from": .word(Self.regions[region]), "to": .word(Self.regions[1 - region])]
    }
    var faults: [Setting] = []
    if let last = moment.heldThrough, isCut {
      let start: Duration = time(of: moment.step) - .milliseconds(2_500)
      faults.append([
        "at": .word("\(start)"), "for": .word("\(time(of: last) + .seconds(1) - start)"),
        "one-way": link(from: moment.region),
      ])
    }
    for case (let index, .refresh(let from, let copiesData)) in plan.steps.enumerated() {
      faults.append([
        "at": .word("\(time(of: index))"), "refresh-subscription": link(from: from),
        "copy-data": .word("\(copiesData)"),
      ])
    }
    var tree: Setting = design.template.source.with(
      "duration", .word("\(time(of: plan.steps.count))"))
    tree = tree.with("workload", (tree["workload"] ?? [:]).with("clients-per-region", 2))
    if !faults.isEmpty { tree = tree.with("faults", Setting(list: faults)) }
    if !checksDiscards { tree = tree.without(["expect"]) }
    if plan.way != .logged {
      tree = tree.with("expect", (tree["expect"] ?? [:]).with("link-stops", "== 0"))
    }
    let steps: [LoadedExperiment.Step] = turns.map {
      ($0.at, "\(Self.regions[$0.region])/\($0.step == nil ? 0 : 1)", $0.sql)
    }
    return loaded.tree(
      like: tree, steps, name: name, about: "A migration is rolled out \(plan.way.rawValue).",
      invariant: nil)
  }

  func run(store: RunOptions.StoreKind) -> Result {
    let scenario: Scenario
    do { scenario = try design.template.changed(to: self.scenario()) } catch {
      return Result(observation: Observation(evidence: error.problems.prefix(1).map(\.message)))
    }
    var result: Result = Result()
    result.observation = design.observe(scenario, store: store) { run in judge(run, &result) }
    return result
  }

  /// `NOT VALID` accepts the rows that a region wrote before its migration.
  private var isExemptFromValidation: Bool {
    !write.isNew && plan.progress(of: moment.region, before: moment.step) < 2
      && !plan.statements.contains(where: \.changesRows)
      && plan.statements.contains {
        $0.definition?.constraints.contains(where: \.skipsValidation) == true
      }
  }

  private func judge(_ run: Run, _ result: inout Result) -> Observation {
    guard let sql = run.sql else { return Observation(evidence: ["the run has no SQL results"]) }
    var (started, own): (Set<[Int]>, Observation?) = ([], nil)
    for (index, turn) in turns.enumerated() {
      let (failure, changes) = sql.outcome(ofTransaction: index)
      guard let step = turn.step else {
        result.hasCommittedWrite = failure == nil
        continue
      }
      result.changedTables.formUnion(changes.map(\.table))
      var isFirst: Bool = false
      if case .run(_, let statements, _) = plan.steps[step] {
        isFirst = started.insert(statements).inserted
      }
      if let failure, isFirst {
        result.failure = failure
        return Observation(outcome: .preserved)
      } else if let failure {
        own = Observation(
          outcome: .diverges,
          evidence: ["the migration fails in region \(Self.regions[turn.region]): \(failure)"])
      } else if !isFirst, plan.changesRows(at: step), write.experiment.transactions.isEmpty,
        let change = changes.first(where: {
          moment.heldThrough == nil ? $0.changesValues : $0.isInsert
        })
      {
        own = Observation(
          outcome: .silentlyViolated,
          evidence: [
            "the change of \(change.table) runs in each region and also replicates, so it takes effect twice"
          ])
      }
    }
    var observation: Observation = AuditDesign.classify(run, isAlone: false)
    // The last line is the conclusion. The scenario shows the rest.
    observation.evidence = observation.evidence.suffix(1)
    if observation.outcome == .silentlyViolated, isExemptFromValidation {
      observation = Observation(outcome: .preserved)
    }
    // With one write and no change of rows, only the DDL can have a later commit time.
    if observation.outcome.isHazard, !plan.statements.contains(where: \.changesRows),
      sql.discarded.contains(where: { $0.conflict == .updateOriginDiffers && $0.rule == .latest })
    {
      observation.evidence.insert(
        "the statement rewrites the table, which gives each row a later commit time than the write",
        at: 0)
    }
    let stop: LinkEvent? = run.measures.linkLog?.events.first { $0.kind == .stopped }
    if let stop, observation.outcome == .replicationStops || !observation.outcome.isHazard {
      result.resumes = !observation.outcome.isHazard
      observation = Observation(
        outcome: .replicationStops,
        evidence: ["the link from \(stop.link.text(in: run.topology)) stops: \(stop.detail)"])
    }
    guard let own else { return observation }
    guard observation.outcome.isHazard, !result.resumes else {
      (result.resumes, result.isReplayable) = (false, stop != nil)
      return own
    }
    observation.evidence += own.evidence
    return observation
  }
}
