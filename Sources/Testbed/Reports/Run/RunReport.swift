// The report of `run` for one seed. The terminal, `--details`, Markdown and the page all print its one document.
//
// Without `--details`, a terminal shows the scorecard, the limits of the answer, one design's counterexample, each fix,
// and the verdict. If that exceeds `mostLines`, the parts get their lines in the order of `Rank`.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

/// The runs of a scenario's designs with one seed.
package struct RunReport {
  /// The parts of the summary that yield to the caveats, and to each other in this order.
  enum Rank {
    static let fixes: Int = 1
    static let counterexample: Int = 2
    static let events: Int = 3
  }

  private static let mostLines: Int = 36

  /// Each run, with the search for its fix if there was one.
  private let designs: [(run: Run, search: FixSearch?)]
  private let replay: String
  private let about: String
  private var runs: [Run] { designs.map(\.run) }
  /// Whether a missed requirement of any design fails the command.
  package var enforcesRequirements: Bool = false
  /// Whether the details leave out the designs that passed.
  package var omitsPassed: Bool = false

  /// `replay` is the command that repeats the runs, without `--seed`.
  package init(_ designs: [(run: Run, search: FixSearch?)], replay: String, about: String = "") {
    self.designs = designs
    self.replay = replay
    self.about = about
  }

  package func text(_ style: TextStyle = .report(width: 80)) -> String {
    document(width: style.width ?? 80)?.text(style) ?? ""
  }

  /// The text of `--details` for one run.
  package static func details(of run: Run, replay: String) -> String {
    RunReport([(run, nil)], replay: replay).text(.report(width: 80, showsDetails: true))
  }

  package var markdown: String { document()?.markdown ?? "" }

  /// - Parameter more: Sections that follow the report's own.
  package func html(_ figures: RunFigures = RunFigures(), more: [Document.Section] = []) -> String {
    document(figures, more: more)?.html ?? ""
  }

  /// Returns the page of `run --html`. It repeats the runs for their maps and messages.
  package func page(_ source: Provenance) throws -> String {
    let pairs = runs.compactMap { run in source.scenario(run.variant).map { (run, $0) } }
    return html(try RunFigures(repeating: pairs))
  }

  package var conclusion: Conclusion {
    guard runs.allSatisfy(\.isBugFree) else { return .bug }
    let scorecard: ScoreTable = ScoreTable(runs)
    let rule = RequirementRule(scorecard.designs, isEnforced: enforcesRequirements)
    let statuses: [Validity] = scorecard.designs.map {
      rule.status(checks: $0.checksVerdict, requirements: $0.requirementsVerdict)
    }
    return scorecard.conclusion(statuses.max() ?? .unknown)
  }

  /// Nil without runs.
  private func document(
    _ figures: RunFigures? = nil, width: Int = 80, more: [Document.Section] = []
  ) -> Document? {
    guard let first = runs.first else { return nil }
    let command: String = "\(replay) --seed \(first.seed)"
    let fixes: NumberedFixes = NumberedFixes(designs)
    let scorecard: ScoreTable = ScoreTable(runs, fixes: fixes.rows)
    let featured: Int = ScoreTable(runs).featuredDesign
    var sections: [Document.Section] = figures?.opening(featured: featured) ?? []
    sections += [Document.Section("", .main, [.list(problems)]), scorecard.caveats]
    // A preset's label says how far its model can be trusted.
    let presets: [String] = runs.compactMap(\.preset?.line).distinct
    sections.append(Document.Section("", .main, [.list(presets)]).ranked(Rank.events))
    let hasView: Bool = figures?.hasViews ?? true
    let chapters: [DesignChapter] = runs.map { DesignChapter($0, in: scorecard, width: width) }
    sections += chapters[featured].story(hasView ? .summary : .main, isOnlyDesign: runs.count == 1)
    sections += [fixes.section.ranked(Rank.fixes), scorecard.unforbiddenHarm, scorecard.findings]
    sections += RunTopics(runs, width: width).sections + (figures?.details(runs) ?? [])
    for (index, run) in runs.enumerated() where !omitsPassed || !run.hasPassed {
      sections.append(
        chapters[index].details(
          hasStory: index == featured, figures?.details(of: run, index: index) ?? ""))
    }
    var document = Document(
      title: "\(first.scenario), seed \(first.seed)", headline: "",
      verdict: runs.map { $0.findings.worst }.max() ?? .unknown, about: about,
      sections: sections + [failedDesigns] + more,
      scope: first.isSimulated ? "seed \(first.seed)" : "on real servers", command: command)
    document.scorecard = scorecard
    document.conclusion = conclusion
    let hasFinding: Bool = scorecard.designs.contains { $0.severity != .holds }
    document.replay = first.isSimulated && hasFinding ? command : nil
    document.limitLines(to: Self.mostLines, designs: runs.count)
    document.assets = RunFigures.assets
    return document
  }

  /// What the table does not show: missed limits, results that differ from `expect:`, overload, and bugs.
  private var problems: [String] {
    runs.flatMap { run -> [String] in
      let score: DesignScore = DesignScore(run)
      let prefix: String = runs.count == 1 ? "" : "\(run.designName): "
      let own: [String] = run.obstacles.map { prefix + $0 }
      return score.unmetLimits.map(\.sentence) + own
    }
  }

  private var failedDesigns: Document.Section {
    let commands = runs.filter { runs.count > 1 && !$0.hasPassed }.map {
      "\(replay) \(ReplayLine.joined(ReplayLine.flags([], variant: $0.variant))) --seed \($0.seed)"
    }
    return Document.Section("Replay a design that did not pass", .detail, [.code(commands)])
  }

  /// Returns the page of runs on real servers, which has no map and no messages.
  package static func html(
    ofRealRuns runs: [(run: Run, series: RunSeries)], lead: String, opening: Markup,
    command: String, reproducibility: String
  ) -> String {
    guard let scenario = runs.first?.series.scenario else { return "" }
    let scorecard: ScoreTable = ScoreTable(runs.map(\.run))
    let chapters: [Document.Section] = runs.enumerated().map { index, design in
      var section: Document.Section = DesignChapter(design.run, in: scorecard, width: 80).details(
        hasStory: false, RunFigures().details(of: design.run, index: index))
      section.prominence = .main
      return section
    }
    return Page(
      title: "\(scenario.name) on real servers", about: scenario.about, lead: lead,
      body: opening + .section("Real metrics over time", RunCharts(runs)?.markup ?? "")
        + chapters.map(\.markup).joined(),
      command: command, reproducibility: reproducibility,
      footer: "Times count from the first operation.",
      assets: RunCharts.assets + OperationsChart.assets
    ).text
  }
}
