// The parts of a run's report that only its page has: charts over time, the map, and drawings of operations and messages.

import Analysis
import Checking
import Experiments
import Histories
import Recordings
import Running
import ScenarioFile
import Simulation

/// The figures of the runs of one seed.
package struct RunFigures {
  static let assets: [String] =
    chartAssets + DesignView.assets + ["run-page.css", "run-page.js"]
  static let chartAssets: [String] =
    TimelineChart.assets + RegionMap.assets + RunCharts.assets + OperationsChart.assets

  private let series: [RunSeries]
  private let messages: [RunMessages?]
  /// For each run, the data of the view that the playground has too.
  private var views: [JSON] = []

  var hasViews: Bool { !views.isEmpty }

  /// - Parameters:
  ///   - series: For each run, its time series. Without them the page has no map and no charts over time.
  ///   - messages: For each run, the messages around its anomalies.
  package init(series: [RunSeries] = [], messages: [RunMessages?] = []) {
    self.series = series
    self.messages = messages
  }

  /// Repeats each run to compute its time series, so that runs without a page do not have to retain their recordings.
  package static func series(of runs: [(run: Run, scenario: Scenario)]) throws -> [RunSeries] {
    try runs.map { try repeating($0, $1, step: step(for: runs)).series }
  }

  /// The designs share one time grid.
  static func step(for runs: [(run: Run, scenario: Scenario)]) -> Duration {
    runs.map { TimeGrid.step(for: $1.duration, operations: $0.history.count) }.max() ?? .seconds(1)
  }

  /// Repeats one run. Its data has samples at `moments`, and at those of its verdicts.
  static func repeating(
    _ run: Run, _ scenario: Scenario, step: Duration, moments: [Instant] = [],
    keepsRows: Bool = false
  ) throws -> (recording: Recording, series: RunSeries) {
    var options = RunOptions.forSearching
    options.samplesData = true
    let recording = try SimulatedRun(scenario, seed: run.seed, options).recording
    let all: [Instant] = moments + run.checks.flatMap(\.verdict.moments).map(Instant.init)
    return (
      recording,
      RunSeries(
        recording, of: scenario, run.measures, step: step, moments: all, keepsRows: keepsRows)
    )
  }

  /// Returns the history rows of the operations in the page's counterexamples.
  package static func rowsDrawn(_ run: Run) -> [Int] {
    Array(Set(counterexamples(run).flatMap(\.rows))).sorted()
  }

  /// Repeats the runs for their time series and for the messages around their anomalies.
  package init(repeating runs: [(run: Run, scenario: Scenario)]) throws {
    guard runs.allSatisfy(\.run.isRepeatable) else {
      self.init()
      return
    }
    let scorecard: ScoreTable = ScoreTable(runs.map(\.run))
    let views: [DesignView] = try runs.map {
      try DesignView($0.run, $0.scenario, in: scorecard, step: Self.step(for: runs))
    }
    self.init(
      series: views.map(\.series),
      messages: try runs.map { try RunMessages(of: $1, $0, around: Self.rowsDrawn($0)) })
    self.views = views.map { .object($0.fields(in: nil)) }
  }

  private func paired(_ runs: [Run]) -> [(run: Run, series: RunSeries)] {
    zip(runs, series).map { (run: $0, series: $1) }
  }

  /// The view of one design, which Assets/run-page.js fills. A click on a row of the scorecard chooses another design.
  func opening(featured: Int) -> [Document.Section] {
    guard hasViews else { return [] }
    let view: Markup =
      "<div id=\"view\" data-featured=\"\(featured)\" data-views=\"\(JSON.array(views).line)\"></div>"
    return [Document.Section("", .main, [.html(view)])]
  }

  /// The folded sections.
  func details(_ runs: [Run]) -> [Document.Section] {
    let all: KeyValuePairs<String, Markup> = [
      "Your SQL": ScenarioSQL(series.map(\.scenario)).markup,
      "Data in each region over time": DataCharts(paired(runs)).markup,
      "Metrics over time": RunCharts(paired(runs))?.markup ?? "",
    ]
    return all.map { Document.Section($0, .detail, [.html($1)]) }
  }

  /// The charts that show why a run rules its design out.
  ///
  /// - Parameters:
  ///   - requirement: The requirement that it misses, if that is the reason.
  ///   - saturates: Whether the reason is that it saturates.
  func failure(in run: Run, missing requirement: Requirement?, saturates: Bool) -> Markup {
    let designs = paired([run])
    if saturates || requirement?.isOfLoad == true || requirement?.measure?.percentile != nil {
      return RunCharts(designs)?.load(under: requirement) ?? ""
    }
    let broken = DesignScore(run).rules.filter { $0.role <= .workload && $0.brokenRuns > 0 }
    let rules: Markup = DataCharts(designs).charts(ofBroken: broken)
    let timeline: Markup = run.faults.isEmpty ? "" : TimelineChart(designs)?.figure ?? ""
    guard rules.isEmpty, timeline.isEmpty else { return timeline + rules }
    return Self.counterexamples(run).first?.figure ?? RunCharts(designs)?.load() ?? ""
  }

  /// The end of one design's section.
  func details(of run: Run, index: Int) -> Markup {
    OperationsChart(run).figure
      + drawings(run, index < messages.count ? messages[index] : nil).joined()
  }

  private static func counterexamples(_ run: Run) -> [Counterexample] {
    Counterexample.all(
      in: (run.sql == nil ? run.checks : run.violatedGuarantees).map { ($0.name, $0.verdict) })
  }

  private func drawings(_ run: Run, _ messages: RunMessages?) -> [Markup] {
    Self.counterexamples(run).map { example in
      // The chapter has the sentences of a counterexample in SQL.
      var figures: Markup = example.anomaly.isSelfContained ? "" : example.figure
      if let messages {
        figures += .drawing(
          SpaceTimeDiagram(run, messages, of: example.rows).markup,
          caption: "The messages behind these operations. Time runs downwards and is not to scale.")
      }
      return .details("Drawings of \(example.title)", figures)
    }
  }
}
