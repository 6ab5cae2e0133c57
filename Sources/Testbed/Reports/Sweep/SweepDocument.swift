// The report on many runs, whether they come from memory or from a results file.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

extension SweepReport {
  /// The text for a terminal.
  ///
  /// - Parameter replay: The command that repeats the runs, without `--seed`.
  package func text(replay: String, _ style: TextStyle = TextStyle()) -> String {
    var document = document(scope: seedScope)
    document.replay = (seedToReplay ?? worstHarm?.seed).map { "\(replay) --seed \($0)" }
    return document.text(style)
  }

  private var seedScope: String {
    groups.compactMap(\.score.firstSeed).min().map { "from seed \($0)" } ?? "no seed"
  }

  /// The worst harm to the data, with its design and a seed that shows it.
  var worstHarm: (harm: Harm, variant: String?, seed: UInt64?)? {
    let scorecard: ScoreTable = scoreTable
    guard !scorecard.designs.isEmpty else { return nil }
    let design: DesignScore = scorecard.designs[scorecard.featuredDesign]
    let harms: [Harm] = scorecard.harms(of: design)
    return harms.first { $0.kind == harms.worst }.map { harm in
      (harm, groups.first { $0.score.name == design.name }?.variant, design.seed(of: harm))
    }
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
    var document = document(scope: seedScope, seeds: SeedSections(self, source))
    document.about = source.about
    document.command = source.command
    return document
  }

  /// - Parameters:
  ///   - scope: The seeds.
  ///   - warnings: Sentences on missing runs.
  ///   - seeds: The results of single runs, which a terminal has no room for.
  ///   - failure: Shows how a run failed. Without it, a sentence has the worst harm.
  ///   - more: Sections that follow the checks.
  func document(
    scope: String, warnings: [String] = [], seeds: SeedSections? = nil,
    failure: [Document.Section]? = nil, more: [Document.Section] = []
  ) -> Document {
    let name: String = groups.first?.scenario ?? "sweep"
    let finished: [Group] = groups.filter { $0.runs > 0 }
    var scorecard: ScoreTable = scoreTable
    scorecard.isComplete = warnings.isEmpty
    let problems: [String] = warnings + finished.flatMap(\.problems)
    let harm = Document.Section("", .main, [.gap, .paragraph(worstHarm?.harm.sentence ?? "")])
    let parts: [[Document.Section]] = [
      seeds?.grid ?? [], [Document.Section("", .main, [.list(problems)])],
      failure ?? [harm.ranked(1)], [scorecard.caveats.ranked(failure == nil ? 0 : 2)],
      [
        Document.Section(
          "", .main,
          [.list(finished.compactMap(\.preset?.line).distinct + finished.flatMap(\.excuses))]
        ).ranked(2)
      ],
      finished.map(\.runbookSection), [scorecard.unforbiddenHarm, scorecard.findings],
      seeds?.failures ?? [],
      finished.map(\.checks), more, seeds?.distributions ?? [],
    ]
    var document = Document(
      title: "\(name): \(Phrase.count(runs, "run"))", headline: "",
      verdict: max(verdict, requirementsVerdict, .unknown), sections: parts.flatMap(\.self),
      scope: scope)
    document.scorecard = scorecard
    document.conclusion =
      complaints.isEmpty
      ? scorecard.conclusion(warnings.isEmpty ? status : max(verdict, .unknown)) : .bug
    document.limitLines(to: 24, designs: groups.count)
    document.assets = SeedGrid.assets
    return document
  }
}

extension SweepReport.Group {
  func share(_ count: Int) -> String { "\(grouped(count)) of \(Phrase.count(runs, "run"))" }

  /// What fails or limits the runs, and has no cell in the scorecard.
  fileprivate var problems: [String] {
    let counted: [String] = score.harms.compactMap(\.rule) + [Guarantee.noLostWrites.rawValue]
    let failed: [String] = rows.filter { row in
      let isInScorecard: Bool =
        counted.contains(row.name) && row.violated > 0
        && row.expectation != Validity.violated.rawValue
      return row.badSeed != nil && !isInScorecard && row.subject != .figure
    }.map { row in
      row.bad == 0
        ? "\(row.name) was never enforced"
        : "\(row.name) \(row.outcome == .unknown ? "was inconclusive" : "failed") in \(share(row.bad))"
    }
    let hasNoRule: Bool = failed.isEmpty && score.isSwarmWithoutGuarantee
    let advice: String =
      "no rule had to hold. Add one to expect:, such as {no-lost-writes: holds}"
    let clauses: [String] =
      (failed.isEmpty ? [] : [Phrase.list(failed, most: 3)]) + (hasNoRule ? [advice] : [])
      + overloadNote
    return clauses.map { "\(title): \($0)." } + score.unmetLimits.map(\.sentence)
  }

  /// The runs that do not count against the design.
  fileprivate var excuses: [String] {
    ((score.hasRandomFaults ? assumptionNotes : []) + lackOfEvidence).map { "\(title): \($0)." }
  }

  fileprivate var lackOfEvidence: [String] {
    rows.filter { $0.name == "evidence" && $0.unknown > 0 && $0.badSeed == nil }.map {
      "\(share($0.unknown)) lacked evidence: no fault had an effect, or the clients did too little"
    }
  }

  fileprivate var runbookSection: Document.Section {
    let steps: [String] = RunbookReport.lines(runbook)
    let figure: Document.Block = .figure(steps, "<pre>\(steps.joined(separator: "\n"))</pre>")
    return Document.Section(title, .summary, [figure]).ranked(3)
  }

  /// How often each check held, and a seed for each that failed.
  fileprivate var checks: Document.Section {
    let cells = rows.map { row in
      let counts = [(row.holds, nil), (row.violated, Validity.violated), (row.unknown, nil)].map {
        $0 == 0 ? Document.Cell("-") : Document.Cell(grouped($0), $1)
      }
      return [Document.Cell(row.name)] + counts + [Document.Cell(row.demand)]
    }
    let failures = rows.compactMap { row in
      row.badSeed.map {
        "\(row.name) \(row.outcome == .unknown ? "was inconclusive" : "failed") on seed \($0)"
      }
    }
    let reasons: [Document.Block] = rows.filter { !$0.badExplanation.isEmpty }.map {
      .note("\($0.name): \($0.badExplanation)")
    }
    return Document.Section(
      "\(title): strategy \(strategy), \(Phrase.count(runs, "seed")), \(Phrase.count(operations, "operation"))",
      .detail,
      [
        .table(head: ["check", "holds", "violated", "unknown", "expectation"], rows: cells),
        .list(failures + requirementNotes), .note(unjudged ?? ""),
      ] + reasons)
  }
}
