// The report on many runs, whether they come from memory or from a results file.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

extension SweepReport {
  /// The text for a terminal. It ends with the command that replays the first failure.
  package func text(replay: String, _ style: TextStyle = TextStyle()) -> String {
    var document = document(scope: Phrase.count(runs, "run"))
    document.replay = seedToReplay.map { "\(replay) --seed \($0)" }
    return document.text(style)
  }

  /// A swarm's notes say how many runs each broken assumption excused, so its scorecard does not name them.
  var scoreTable: ScoreTable {
    let designs = groups.map { group in
      var score = group.score
      if score.hasRandomFaults { score.brokenAssumptions = [:] }
      return score
    }
    return ScoreTable(groups.first?.scenario ?? "", designs)
  }

  /// The report must have retained its samples.
  package func markdown(_ source: Provenance) -> String { document(source).markdown }
  package func html(_ source: Provenance) -> String { document(source).html }

  private func document(_ source: Provenance) -> Document {
    var document = document(scope: Phrase.count(runs, "run"), seeds: SeedSections(self, source))
    document.about = source.about
    document.command = source.command
    return document
  }

  /// - Parameters:
  ///   - scope: The number of runs.
  ///   - warnings: Sentences that precede the headline.
  ///   - seeds: The results of single runs, which a terminal has no room for.
  ///   - more: Sections that follow the checks.
  func document(
    scope: String, warnings: [String] = [], seeds: SeedSections? = nil,
    more: [Document.Section] = []
  ) -> Document {
    let name = groups.first?.scenario ?? "sweep"
    let finished = groups.filter { $0.runs > 0 }
    let isBroken: Bool = groups.contains { group in
      group.rows.contains {
        $0.subject == .guarantee && $0.outcome == .violated && $0.violated > 0
          && $0.expectation != Validity.violated.rawValue
          && group.score[rule: $0.name]?.reading?.course != .conflict
      }
    }
    let notes = finished.flatMap { group in
      let assumptions = group.score.hasRandomFaults ? group.assumptionNotes : []
      return (group.requirementNotes + group.overloadNote + assumptions + group.lackOfEvidence).map
      {
        "\(group.title): \($0)"
      }
    }
    let problems = warnings + [failures].compactMap(\.self) + finished.compactMap(\.failureSentence)
    var sections = [Document.Section("", .main, [.list(notes)])] + (seeds?.opening ?? [])
    sections += finished.flatMap(\.checks) + more + (seeds?.distributions ?? [])
    sections.append(
      Document.Section("", .summary, [.paragraph(isBroken ? ReplayLine.further : "")]))
    var document = Document(
      title: "\(name): \(Phrase.count(runs, "run"))", headline: problems.joined(separator: " "),
      verdict: max(verdict, requirementsVerdict, .unknown), sections: sections,
      scope: "\(name): \(scope)" + (problems.isEmpty ? ". No promise or expectation failed" : ""))
    document.scorecard = scoreTable
    document.scorecard?.isComplete = warnings.isEmpty
    document.hasOneHeadline = true
    document.summaryLines = .max
    document.assets = SeedGrid.assets
    return document
  }
}

extension SweepReport.Group {
  func share(_ count: Int) -> String { "\(grouped(count)) of \(Phrase.count(runs, "run"))" }

  fileprivate var failureSentence: String? {
    // The scorecard has the count of a rule that it names.
    let counted: [String] = score.harms.compactMap(\.rule)
    let failed = rows.filter {
      $0.badSeed != nil
        && !(counted.contains($0.name) && $0.expectation != Validity.violated.rawValue)
    }.map { row in
      row.bad == 0
        ? "\(row.name) was never enforced"
        : "\(row.name) \(row.outcome == .unknown ? "was inconclusive" : "failed") in \(share(row.bad))"
    }
    if failed.isEmpty, score.isSwarmWithoutGuarantee {
      return
        "\(title): nothing was promised or expected to hold. Add a guarantee to expect:, such as {no-lost-writes: holds}."
    }
    return failed.isEmpty
      ? score.requirementSentence(subject: title)
      : "\(title): \(Phrase.list(failed, most: 3))."
  }

  fileprivate var lackOfEvidence: [String] {
    rows.filter { $0.name == "evidence" && $0.unknown > 0 && $0.badSeed == nil }.map {
      "\(share($0.unknown)) lacked evidence: no fault had an effect, or the clients did too little"
    }
  }

  /// The summary has the failed checks and the runbook. The table of all checks is a detail.
  fileprivate var checks: [Document.Section] {
    let cells = rows.map { row in
      let counts = [(row.holds, nil), (row.violated, Validity.violated), (row.unknown, nil)].map {
        $0 == 0 ? Document.Cell("-") : Document.Cell(grouped($0), $1)
      }
      return [Document.Cell(row.name)] + counts + [Document.Cell(row.demand)]
    }
    let failures = rows.compactMap { row in
      row.badSeed.map {
        "✗ \(row.name) \(row.outcome == .unknown ? "was inconclusive" : "failed") on seed \($0)"
      }
    }
    let steps = RunbookReport.lines(runbook)
    let summary: [Document.Block] = [
      .paragraph(preset?.line ?? ""), .list(failures),
      .figure(
        steps.dropLast(steps.last == "" ? 1 : 0), "<pre>\(steps.joined(separator: "\n"))</pre>"),
    ]
    let reasons: [Document.Block] = rows.filter { !$0.badExplanation.isEmpty }.map {
      .note("\($0.name): \($0.badExplanation)")
    }
    return [
      Document.Section(title, .summary, summary + reasons),
      Document.Section(
        "\(title): strategy \(strategy), \(Phrase.count(runs, "seed")), \(Phrase.count(operations, "operation"))",
        .detail,
        [
          .table(head: ["check", "holds", "violated", "unknown", "expectation"], rows: cells),
          .note(unjudged ?? ""),
        ]),
    ]
  }
}
