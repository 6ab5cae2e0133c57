// What all presentations of a migration's audit share: the verdict, the hazards and the procedure in words.

import Auditing
import Histories
import Simulation

/// Presents the audit of a migration.
package struct MigrationReport: AuditPresentation {
  /// One step of a procedure, with its SQL or its shell commands.
  struct Instruction: Hashable {
    let text: String
    var commands: [String] = []
  }

  let audit: MigrationAudit
  /// The migration's path, as the user gave it.
  let file: String
  /// The folder that has the hazards' scenarios, if they were written.
  let folder: String?

  package init(_ audit: MigrationAudit, file: String, folder: String? = nil) {
    (self.audit, self.file, self.folder) = (audit, file, folder)
  }

  package var scenarios: [(name: String, text: String)] {
    let rollouts: [MigrationAudit.Hazard] = audit.products.flatMap(\.rollouts).flatMap(\.hazards)
    return rollouts.compactMap { hazard in hazard.scenario.map { (hazard.id + ".yaml", $0) } }
      + audit.lasting.compactMap { finding in
        finding.worst.scenario.map { (finding.id + ".yaml", $0) }
      }
  }

  func path(ofScenario id: String) -> String? {
    folder.map { $0 + ($0.hasSuffix("/") ? "" : "/") + id + ".yaml" }
  }

  // MARK: The verdict

  /// The verdict, and each condition that could change it.
  var lead: String {
    let isSafe: Bool = audit.verdict == .safe && !audit.tables.isEmpty
    let conditions: [(applies: Bool, text: String)] = [
      (isSafe && audit.coverage != nil, "This covers only the writes that the log has."),
      (isSafe && audit.hasAssumptions, "This rests on the stated assumptions."),
      (audit.assumesUTC, "This holds only if every session's time zone is UTC."),
    ]
    return ([verdict] + conditions.filter(\.applies).map(\.text)).joined(separator: " ")
  }

  private var verdict: String {
    let failing: [String] = breaks.flatMap { $0.map(\.preset) }.distinct
    switch audit.verdict {
    case .safe:
      let way: String = audit.products.compactMap(\.rollouts.first?.plan.way.rawValue).distinct
        .joined(separator: ", or ")
      return audit.tables.isEmpty
        ? "Safe: the migration affects no table."
        : "Safe: no hazard under \(Phrase.list(audit.products.map(\.design.name), conjunction: "or")), rolled out \(way) while every region writes."
    case .incomplete:
      return
        "Incomplete: \(Phrase.count(audit.gaps.count, "part")) could not be tested, so it is not known whether the migration is safe."
    case .notSafe where failing.isEmpty:
      return
        "Not safe: the new schema has \(Phrase.count(lasting.count, "new hazard"))."
    case .notSafe:
      let lacking: [String] = audit.products.filter { !$0.rollouts.isEmpty && $0.procedure == nil }
        .map(\.design.name)
      return "Not safe region by region, under \(Phrase.list(failing, conjunction: "or")). "
        + (!lacking.isEmpty
          ? "No procedure ran without a hazard under \(Phrase.list(lacking, conjunction: "or"))."
          : audit.gaps.isEmpty
            ? "The procedure below ran without a hazard."
            : "The procedure below is only partly tested.")
        + (lasting.isEmpty
          ? "" : " The new schema also has \(Phrase.count(lasting.count, "new hazard")).")
    }
  }

  /// What the verdict rests on, a sentence each.
  var scope: [String] {
    let runs: Int = audit.products.flatMap(\.rollouts).map(\.runs).reduce(0, +)
    guard runs > 0 else { return audit.notes }
    let writes: String =
      audit.coverage.map {
        "writes from a log of \(Phrase.count($0.replayed, "transaction")), and generated ones for the new schema"
      } ?? "generated writes"
    return [
      "\(Phrase.count(audit.statements.count, "change")) to \(Phrase.list(audit.tables, most: 6)); \(Phrase.count(runs, "run")) in two regions, with \(writes)."
    ] + audit.notes
  }

  // MARK: Hazards

  /// The hazards of the plain rollout. Those that differ only in their preset are together.
  var breaks: [[(preset: String, hazard: MigrationAudit.Hazard)]] {
    audit.products.flatMap { product in
      (product.rollouts.first?.hazards ?? []).map { (preset: product.design.name, hazard: $0) }
    }
    .grouped { [$0.hazard.statement.sql, $0.hazard.write, $0.hazard.timing] }
    .sorted { $0[0].hazard.statement.position.line < $1[0].hazard.statement.position.line }
  }

  var lasting: [[AuditFinding]] { audit.lasting.grouped { [$0.table, $0.subject] } }

  static func outcome(of hazard: MigrationAudit.Hazard) -> String {
    hazard.resumes ? "stops until migrated" : hazard.outcome.rawValue
  }

  /// What happens under each preset, a sentence each.
  static func results(of entries: [(preset: String, hazard: MigrationAudit.Hazard)]) -> [String] {
    entries.grouped { [outcome(of: $0.hazard)] + $0.hazard.evidence }.map { same in
      let hazard: MigrationAudit.Hazard = same[0].hazard
      return
        "Under \(Phrase.list(same.map(\.preset))): \(hazard.outcome.rawValue)\(hazard.resumes ? " until both regions are migrated" : "")"
        + hazard.evidence.map { "; " + $0.cut(to: 300) }.joined() + "."
    }
  }

  static func origin(of hazard: MigrationAudit.Hazard) -> String {
    hazard.write == nil
      ? "It needs no write, only stored rows."
      : "The write" + (hazard.line.map { ", from line \($0) of the log" } ?? "") + ":"
  }

  static func sentence(of findings: [AuditFinding]) -> String {
    let outcomes: [String] = findings.grouped(by: \.outcome).map {
      "\($0[0].outcome.rawValue) under \(Phrase.list($0.map(\.preset)))"
    }
    return
      "\(findings[0].table): \(findings[0].subject): \(findings[0].worst.race.rawValue): \(outcomes.joined(separator: "; "))."
  }

  func remedy(for finding: AuditFinding) -> String {
    audit.products.first { $0.design.name == finding.preset }?.design.remedy(for: finding.worst)
      ?? ""
  }

  /// A row for each way that was run, with a column for each preset.
  var ways: [[String]] {
    RolloutPlan.Way.allCases.compactMap { way in
      let rollouts: [MigrationAudit.Rollout?] = audit.products.map {
        $0.rollouts.first { $0.plan.way == way }
      }
      let cells: [String] = rollouts.map { rollout in
        rollout.map {
          $0.hazards.max { $0.outcome < $1.outcome }.map(Self.outcome)
            ?? ($0.isIncomplete ? "not tested" : audit.gaps.isEmpty ? "no hazard" : "partly tested")
        } ?? "-"
      }
      return rollouts.allSatisfy { $0 == nil } ? nil : [way.rawValue] + cells
    }
  }

  // MARK: Procedures

  /// The least disruptive procedure of each preset whose plain rollout has a hazard. Equal ones are together.
  var procedures: [(title: String, steps: [Instruction])] {
    audit.products.filter { $0.rollouts.first?.hazards.isEmpty == false }.compactMap { product in
      product.procedure.map {
        (
          preset: product.design.name, way: $0.plan.way,
          steps: instructions($0.plan, product.design)
        )
      }
    }.grouped(by: \.steps).map {
      ("Procedure for \(Phrase.list($0.map(\.preset))): \(name(of: $0[0].way))", $0[0].steps)
    }
  }

  /// Without DDL, no region is migrated.
  private func name(of way: RolloutPlan.Way) -> String {
    let names: [RolloutPlan.Way: String] = [
      .codeLast: "in one region only", .writerLast: "with one writer",
    ]
    return (audit.statements.allSatisfy(\.changesRows) ? names[way] : nil) ?? way.rawValue
  }

  func instructions(_ plan: RolloutPlan, _ design: AuditDesign) -> [Instruction] {
    let topology: Topology = design.template.topology
    let links: LinkCommands = LinkCommands(preset: design.name, topology: topology)
    let tables: String = Phrase.list(audit.tables.filter { !audit.newTables.contains($0) })
    func name(_ region: Int) -> String { "region \(topology.name(of: Region.ID(region)))" }
    func lines(_ sql: String) -> [String] {
      sql.split(separator: "\n", omittingEmptySubsequences: false).dropLast().map(String.init)
    }
    var shown: [[Int]: Int] = [:]
    let steps: [Instruction] = plan.steps.enumerated().map { number, step in
      switch step {
      case .allow(let regions) where regions.count == 1:
        return Instruction(text: "Send all writes to \(tables) to \(name(regions[0])).")
      case .allow(let regions):
        return Instruction(
          text: regions.isEmpty
            ? "Pause writes to \(tables) in every region." : "Let every region write again.")
      case .run(let region, let statements, let isReplicated):
        if let earlier = shown.updateValue(number + 1, forKey: statements) {
          return Instruction(text: "In \(name(region)), run the SQL of step \(earlier).")
        }
        let sql: [String] = lines(plan.sql(of: statements, isReplicated: isReplicated))
        let isOnce: Bool =
          isReplicated || statements.allSatisfy { audit.statements[$0].changesRows }
        return Instruction(
          text: "In \(name(region))\(isOnce ? " only" : ""), run:",
          commands: statements.count == 1 ? sql : ["BEGIN;"] + sql + ["COMMIT;"])
      case .resend(let updates):
        return Instruction(
          text: "In \(name(0)) only, send its values to the other region:",
          commands: updates.map { $0 + ";" })
      case .drain:
        let isFirst: Bool = shown.updateValue(number + 1, forKey: []) == nil
        return Instruction(
          text: "Wait until the links have drained"
            + (isFirst
              ? ": in each region, until confirmed_flush_lsn in pg_replication_slots passes the present pg_current_wal_lsn()."
              : "."))
      case .refresh(let from, let copiesData):
        let link: ReplicationLink = ReplicationLink(from: Region.ID(from), to: Region.ID(1 - from))
        return Instruction(
          text: "Add the new tables to the link from \(link.text(in: topology)):",
          commands: links.refresh(link, copiesData: copiesData, tables: audit.newTables))
      case .deploy: return Instruction(text: "Only now deploy code that needs the new schema.")
      }
    }
    guard !audit.leftOutLines.isEmpty else { return steps }
    let places: String = Phrase.list(audit.leftOutLines.distinct.map { "line \($0)" })
    return steps + [
      Instruction(
        text:
          "These steps leave out the statements that change no table: \(places). Add them at their places, in each region."
      )
    ]
  }
}
