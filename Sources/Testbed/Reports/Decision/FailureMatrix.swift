// Designs against kinds of failure. Each entry is the worst cell of its kind.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Support

/// The failure matrix as sections of a document.
struct FailureMatrix {
  private enum Column: Hashable {
    case normal, ownFaults, skew
    case failure(FailureMode.Kind)

    init(_ cell: CellResult, of design: Candidate) {
      let hasFaults = cell.name.map { $0.faults == .own } ?? !design.scenario.faults.isEmpty
      let own: Column = cell.name?.hasSkew == true ? .skew : hasFaults ? .ownFaults : .normal
      self = cell.failure.map { .failure($0.kind) } ?? own
    }

    var title: String {
      switch self {
      case .normal: "normal"
      case .ownFaults: "faults"
      case .skew: "skew"
      case .failure(let kind): kind.rawValue
      }
    }
  }

  private let decision: Decision
  private let file: String
  private let columns: [Column]

  init(_ decision: Decision, file: String) {
    (self.decision, self.file) = (decision, file)
    let used = decision.entries.flatMap { entry in
      entry.cells.map { Column($0, of: entry.candidate) }
    }
    columns = ([.normal, .ownFaults] + FailureMode.Kind.allCases.map(Column.failure) + [.skew])
      .filter(used.contains)
  }

  private var hasRequirements: Bool { !decision.requirements.isEmpty }
  private var entries: [Decision.Entry] { hasRequirements ? decision.ordered : decision.entries }

  func section(_ prominence: Document.Prominence) -> Document.Section {
    let totals = [Measure.cost, .errorTime].filter { measure in
      entries.contains {
        measure == .cost ? $0.candidate.medianBill != nil : $0.candidate.yearlyDowntime != nil
      }
    }
    let scorecard = ScoreTable("", entries.map { DesignScore($0.candidate) })
    // The cells of the failures show the guarantees that a requirement names.
    let rules = scorecard.ruleColumns.filter { scorecard.roles[$0.title] ?? .other <= .workload }
    let rows = entries.map { entry -> [Document.Cell] in
      let name = Document.Cell(
        entry.candidate.name, hasRequirements ? entry.verdict : nil,
        notes: [hasRequirements ? status(of: entry) : nil])
      let row = scorecard.designs.firstIndex { $0.name == entry.candidate.name }
      let verdicts: [Document.Cell] = rules.map { column in
        guard let row else { return Document.Cell("-") }
        let inRuns: DesignScore.Rule? = scorecard.designs[row][rule: column.title]
        guard let objection = entry.objection(toRule: column.title, inRuns: inRuns) else {
          return column.cells[row].marked
        }
        return Self.cell(for: objection).marked
      }
      return [name] + verdicts + columns.map { cell(of: entry, in: $0) }
        + totals.map { total($0, of: entry) }
    }
    let head: [String] =
      ["design"] + rules.map { $0.title.oneLine.cut(to: 30) } + columns.map(\.title)
      + totals.map { $0 == .cost ? "a month" : "down a year" }
    let example = entries.lazy.flatMap(\.cells).first { $0.failure != nil && !file.isEmpty }?.name
    let notes = [
      "Each entry is the worst of its places and seeds.",
      hasRequirements ? nil : "Without requirements, a design passes if it is sound.",
      example.map { "To replay a cell, run its design with --set cell=\($0), for example." },
    ]
    return Document.Section(
      "Designs against failures", prominence,
      [.table(head: head, rows: rows), .note(notes.compactMap(\.self).joined(separator: " "))])
  }

  private static func cell(for objection: RuleObjection) -> Document.Cell {
    switch objection {
    case .conflict: Document.Cell("✗ in the search", .violated)
    case .notSearched: Document.Cell("not searched", .unknown)
    case .dependsOnLosableWrites: Document.Cell("not after a loss", .unknown)
    case .lacksEvidence: Document.Cell("unknown", .unknown)
    }
  }

  private func status(of entry: Decision.Entry) -> String {
    if decision.tied.contains(where: { $0.name == entry.candidate.name }) { return "Tied" }
    let rank = decision.ranking.firstIndex { $0.candidate.name == entry.candidate.name }
    return rank.map { $0 == 0 && decision.winner != nil ? "Recommended" : "Passes, rank \($0 + 1)" }
      ?? (entry.verdict == .unknown ? "Inconclusive" : "Ruled out")
  }

  private func total(_ measure: Measure, of entry: Decision.Entry) -> Document.Cell {
    let isKnown = entry.candidate.spread(measure).median != nil
    let finding = entry.findings.first { measure == .errorTime && $0.requirement.isYearly }
    let text = isKnown ? MetricText.median(measure, of: entry.candidate) : "unknown"
    return Document.Cell(
      finding?.verdict == .violated ? "\(text), too long" : text, finding?.verdict)
  }

  private func cell(of entry: Decision.Entry, in column: Column) -> Document.Cell {
    var columns = [column]
    if case .failure(let kind) = column, entry.candidate.scenario.hasOwnFailure(of: kind) {
      columns.append(.ownFaults)
    }
    let cells = entry.cells.filter { columns.contains(Column($0, of: entry.candidate)) }
    guard let worst = cells.first(where: { $0.verdict == cells.map(\.verdict).max() }) else {
      return Document.Cell("n/a", notes: [column == .skew ? nil : "no such place"])
    }
    if worst.verdict == .holds, entry.candidate.scenario.productGap != nil {
      return Document.Cell(decision: .unknown, notes: ["not offered"])
    }
    let untested = entry.findings.first { finding in
      guard finding.verdict == .unknown else { return false }
      if let cell = finding.cell { return cells.contains { $0.name?.faults == cell.faults } }
      // No single run is the cause, so it shows where the requirement is first tested.
      let first =
        entry.cells.first { $0.samples.contains(where: finding.requirement.concerns) }
        ?? entry.cells[0]
      return entry.verdict == .unknown && !finding.requirement.isYearly
        && Column(first, of: entry.candidate) == column
    }
    if worst.verdict == .holds, let untested {
      return Document.Cell(decision: .unknown, notes: [untested.requirement.name])
    }
    let runs = cells.flatMap(\.samples)
    let stated = runs.map(\.evidence.vendor).filter { $0.survival != nil }
    let isTimeStated = stated.allSatisfy { $0.bounds[.rto]?.statement != nil }
    let isAssumed = stated.contains { $0.assumptions[.rto] != nil }
    let source =
      isAssumed
      ? "RTO assumed" : (isTimeStated ? "" : "RPO ") + RequirementEvidence.Level.stated.rawValue
    let notes: [String?] =
      worst.verdict == .holds
      ? recovery(runs) + [stated.isEmpty ? nil : source]
      : [worst.failure?.places.joined(separator: " – "), entry.briefProblem(in: worst)]
    return Document.Cell(decision: worst.verdict, notes: notes)
  }

  /// Returns "RTO 1.5 min" and "RPO 0 s" for the worst of some runs; nothing if they have no faults.
  private func recovery(_ runs: [Sample]) -> [String] {
    guard let rto = runs.spread(.rto).values.last else { return [] }
    let rpo = [Measure.rpo, .rpoExposure].compactMap { runs.spread($0).values.last }.max()
    let isBound = runs.contains { $0.evidence.vendor.survival != nil }
    return ["RTO \(isBound ? "≤ " : "")\(Measure.rto.text(rto))"]
      + (rpo.map { ["RPO \(MetricText.value($0, .rpo))"] } ?? [])
  }

  /// Every cell with its replay command.
  var allCells: Document.Section {
    let groups = entries.map { entry -> Document.Block in
      let rows = entry.cells.map { cell -> [Document.Cell] in
        let replay = cell.decidingRun.flatMap { entry.candidate.replay(file: file, $0) }
        let result = entry.problem(in: cell) ?? recovery(cell.samples).joined(separator: ", ")
        return [
          .init(cell.title), .init(decision: cell.verdict),
          .init("\(cell.samples.count)"), .init(result, notes: [replay?.command]),
        ]
      }
      return .group(
        entry.candidate.name, [.table(head: ["cell", "verdict", "runs", "result"], rows: rows)])
    }
    return Document.Section("Every cell, with its replay command", .detail, groups)
  }
}

extension Decision.Entry {
  /// Names what fails in a cell, without the limits.
  fileprivate func briefProblem(in cell: CellResult) -> String? {
    guard let run = cell.decidingRun else { return problem(in: cell) }
    let missed = candidate.scenario.requirements.filter {
      $0.concerns(run) && $0.judge(run) == cell.verdict
    }.map { requirement -> String in
      guard case .figure(let measure, _) = requirement.subject, cell.verdict == .violated else {
        return requirement.name
      }
      return "\(MetricText.name(measure)) \(MetricText.value(requirement.value(in: run), measure))"
    }
    let flaws: [String] = run.evidence.flaws.map(\.text)
    // A broken invariant is also a failed check, and can be a requirement.
    func isNew(_ name: String) -> Bool { !run.evidence.flaws.contains { $0.invariant == name } }
    let checks: [String] = run.failedChecks.filter { isNew($0) && !missed.contains($0) }
    let others: [String] = checks.map { "fails the check \($0)" } + missed.filter(isNew)
    return (flaws + others).distinct.joined(separator: ", ")
  }
}

extension Markup {
  /// A note under a value; empty for nil.
  static func small(_ text: String?) -> Markup { text.map { "<small>\($0)</small>" } ?? "" }
}
