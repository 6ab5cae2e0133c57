// The verdicts on the user's tables at the end of a run: convergence, links and lost updates. Extensions check the rules.

import Analysis
import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

/// Checks the tables of a SQL run.
final class SQLChecks {
  let evidence: SQLEvidence
  let recording: Recording
  /// The rows on which the regions disagree.
  private let diverged: [Key]
  private let schemaDifferences: [String]
  /// One database for each region, or one for all if they agree.
  let databases: [(regions: String, tables: FinalTables)]
  /// Whether rules that do not say `when: always` get their whole budget.
  let isThorough: Bool
  let explainsRules: Bool
  /// A run that is not thorough looks for the first failure of only one invariant.
  var hasExplainedInvariant: Bool = false
  let scenario: Scenario
  private(set) lazy var history: RowHistory? = RowHistory(recording, of: scenario)
  private(set) lazy var clientViews: (views: [RowHistory.View], gap: String?) =
    history?.clientViews ?? ([], "the earlier states of real servers are not recorded")
  /// Each region's states between its transactions. Empty in a trial, which shows no examples.
  private(set) lazy var regionStates: [(view: RowHistory.View, positions: [Int])] = {
    guard explainsRules, let history else { return [] }
    return history.regions.map(history.view(of:)).map { ($0, $0.transactionEnds) }
  }()
  var checksEveryState: Bool { scenario.stateBudget != 0 && recording.simulation != nil }
  /// The time at which the last violation must have ended.
  var end: Instant {
    clientViews.views.compactMap(\.changes.last?.at).reduce(recording.load.upperBound, max)
  }
  var tables: [SQLTable] {
    databases.first?.tables.tables ?? evidence.record.rows.database.tables
  }

  /// Counterexamples are built for this many violations of each check. The rest are only counted.
  private static let mostExamples = 3

  init(
    _ evidence: SQLEvidence, _ recording: Recording, of scenario: Scenario,
    _ options: AnalysisOptions
  )
    throws
  {
    self.scenario = scenario
    isThorough = !options.checksOnlyRequired
    explainsRules = options.explainsRules && scenario.stateBudget == nil
    self.evidence = evidence
    self.recording = recording
    let regions = evidence.regions
    diverged = (0..<Key(evidence.record.rows.count)).filter { key in
      regions.indices.dropFirst().contains {
        regions[$0].registers[key] != regions[0].registers[key]
          && evidence.differ(evidence.row(key, in: $0), evidence.row(key, in: 0))
      }
    }
    schemaDifferences = evidence.schemaDifferences
    let isShared = diverged.isEmpty && schemaDifferences.isEmpty && regions.count > 1
    databases = try (isShared ? [regions[0]] : regions).map {
      (
        isShared ? "every region" : evidence.topology.name(of: $0.id),
        try FinalTables(
          evidence.record.rows, registers: $0.registers, now: recording.load.upperBound.nanoseconds)
      )
    }
  }

  /// Returns nil for a guarantee that the history decides.
  func verdict(on guarantee: Guarantee, _ measures: Measures) throws -> Verdict? {
    switch guarantee {
    case .converged: convergence
    case .uniqueConstraints: try verdict(on: Constraint.unique)
    case .foreignKeys: try verdict(on: Constraint.foreignKey)
    case .checkConstraints: try verdict(on: Constraint.check)
    case .noStoppedLinks: links
    case .noErrors: errors
    case .noLostUpdates: lostUpdates
    case .noLostWrites: lostWrites(measures)
    default: nil
    }
  }

  func verdict<Finding>(
    _ name: String, _ findings: [Finding], judged: Int, unknown: String? = nil, summary: String,
    _ anomaly: (Finding) -> Anomaly
  ) -> Verdict {
    Verdict(
      checker: name, judged: judged, anomalies: findings.prefix(Self.mostExamples).map(anomaly),
      anomalyCount: findings.count, unknown: unknown, summary: summary)
  }

  /// Why the final tables are not the whole data, if they are not.
  var missingRows: String? {
    evidence.holders.lacksRows
      ? "every replica of some rows has failed permanently" : evidence.record.exceededLimit
  }

  private var convergence: Verdict {
    let doubt = recording.unfinished.first.map { "the regions had not quiesced: \($0)" }
    // A row with a logged conflict explains more than one that merely waits behind a stopped link.
    let logged = Set((evidence.stopped + evidence.discarded).map(\.key))
    let diverged = diverged.filter(logged.contains) + diverged.filter { !logged.contains($0) }
    // Nil stands for the schema.
    let findings: [Key?] = (schemaDifferences.isEmpty ? [] : [nil]) + diverged
    return verdict(
      Guarantee.converged.rawValue, doubt == nil ? findings : [], judged: evidence.regions.count,
      unknown: doubt, summary: "every surviving region holds the same rows"
    ) { key in
      guard let key else {
        return Anomaly(
          "different-schemas",
          stating: [
            Escape.terminal("the schemas differ: " + schemaDifferences.joined(separator: "; "))
          ])
      }
      let rows = evidence.regions.indices.map { evidence.row(key, in: $0) }
      let held = zip(evidence.regions, rows).map { region, row in
        let other = rows.first { $0.exists && $0.values != row.values }
        return
          "\(evidence.topology.name(of: region.id)) has \(evidence.describe(row, unlike: other))"
      }
      let blocked: String? =
        evidence.regionsWithoutData.first.map {
          ". The cause is the disk that \(evidence.topology.name(of: $0)) lost"
        }
        ?? (evidence.stopped.first?.region ?? evidence.halted.first?.link.to).map {
          ". Replication to \(evidence.topology.name(of: $0)) has stopped"
        }
      return evidence.anomaly(
        "diverged", rows: [key],
        "\(evidence.record.rows.name(of: key)) differs: \(held.joined(separator: ", "))\(blocked ?? "")"
      )
    }
  }

  /// The last sentence of the counterexample of a rule that healed.
  static func conclusion(of reading: Reading) -> String {
    "it was broken for \(fixed(reading.seconds ?? 0, 3)) s, and held in the end. At worst, \(reading.message)"
  }

  /// Returns the verdict on a rule that held in the end, but not before.
  func healed(_ final: Verdict, _ course: RuleCourse, _ anomaly: Anomaly) -> Verdict {
    var verdict = Verdict(checker: final.checker, judged: final.judged, anomalies: [anomaly])
    verdict.reading = course.reading
    verdict.moments = course.moments
    verdict.brokenPeriods = course.brokenPeriods
    return verdict
  }

  private var links: Verdict {
    let evidence = evidence
    let stopped: [() -> Anomaly] = evidence.stopped.map { entry in
      {
        let (from, to) = (
          evidence.topology.name(of: entry.conflict.origin),
          evidence.topology.name(of: entry.region)
        )
        return evidence.anomaly(
          "replication-stopped", rows: [entry.conflict.localKey, entry.key],
          calls: [entry.loser, entry.winner],
          "\(to) applies nothing more from \(from), because of \(entry.conflict.kind.rawValue) on "
            + evidence.record.rows.name(of: entry.conflict.localKey))
      }
    }
    let halted: [() -> Anomaly] = evidence.halted.map { link, _, reason in
      {
        Anomaly(
          "replication-stopped",
          stating: [
            Escape.terminal(
              "the link from \(link.text(in: evidence.topology)) has stopped: \(reason)")
          ])
      }
    }
    return verdict(
      Guarantee.noStoppedLinks.rawValue, stopped + halted, judged: 1,
      summary: "no link is blocked"
    ) { $0() }
  }

  private var lostUpdates: Verdict {
    verdict(
      Guarantee.noLostUpdates.rawValue, evidence.lostUpdates, judged: 1,
      unknown: evidence.unobservedLostUpdates,
      summary: "no update overwrote a concurrent one"
    ) {
      evidence.anomaly(
        "lost-update", rows: [$0.key], calls: $0.calls,
        "two transactions changed \(evidence.record.rows.name(of: $0.key)), and neither saw the other's change"
      )
    }
  }

  private func lostWrites(_ measures: Measures) -> Verdict {
    verdict(
      Guarantee.noLostWrites.rawValue, measures.data.losses,
      judged: measures.requests.acknowledgedWrites,
      unknown: measures.data.unknownLosses, summary: "no acknowledged transaction was lost"
    ) { loss in
      let call = Int64(loss.row + 1)
      let entries = evidence.dropped.filter { $0.loser == call }
      let entry = entries.first(where: evidence.isLostToEarlierWrite) ?? entries.first
      let merge = evidence.columnFates?.losses.first {
        $0.loser.after.writer == call && evidence.isLostToEarlierWrite($0)
      }
      let cause =
        evidence.destroyed.contains { $0.value == .integer(call) }
        ? "an operator's repair removed it from every region"
        : entry != nil || merge != nil
          ? "lost to a transaction that had committed before it began"
          : loss.takeover.map { "\(evidence.topology.name(of: $0.region)) was promoted without it" }
            ?? "no surviving region has its changes"
      return evidence.anomaly(
        "lost-write", rows: (entry?.key ?? merge?.loser.key).map { [$0] } ?? [],
        calls: [call, entry?.winner ?? merge?.winner.after.writer ?? 0],
        "\(evidence.describe(call: call)) was acknowledged, but \(cause)")
    }
  }
}
