// The page of `run --html` for one seed. It opens with the verdict, the requirements and a timeline. Metrics, a map of the regions,
// time series and costs follow, and then each design's operations, counterexamples and checks.

import Analysis
import Checking
import Experiments
import Histories
import Running
import ScenarioFile
import Simulation

/// The runs of a scenario's variants with one seed, as HTML.
package struct HTMLReport {
  /// The command that repeats the runs, without `--seed`.
  package let replay: String

  package init(replay: String) { self.replay = replay }

  /// Returns the whole page.
  ///
  /// - Parameters:
  ///   - runs: Each run, with the settings that would have prevented its lost writes, if any are known.
  ///   - messages: For each run, the messages around its anomalies.
  ///   - series: For each run, its time series. Without them the page has no map and no charts over time.
  package func text(
    _ runs: [(run: Run, remedy: Remedy?)], messages: [RunMessages?] = [], series: [RunSeries] = [],
    about: String = ""
  ) -> String {
    guard let first = runs.first?.run else { return "" }
    let all = runs.map(\.run)
    let tables = RunTables(runs: all)
    let designs = zip(all, series).map { (run: $0, series: $1) }
    var sections: [Markup] = [
      opening(tables, TimelineChart(designs)),
      .section("Main metrics", tables.summary),
      .section("Regions", RegionMap.withSlider(designs)),
      .section("Metrics over time", RunCharts(designs)?.markup ?? ""),
      .section("Latency and availability", tables.percentiles + tables.phases + tables.locations),
      .section("Cost", tables.costs),
    ]
    for (index, (run, remedy)) in runs.enumerated() {
      let sent = index < messages.count ? messages[index] : nil
      sections.append(section(run, remedy, sent, index: index, listsEvents: runs.count > 1))
    }
    return Page(
      title: "\(first.scenario), seed \(first.seed)", about: about,
      lead: Self.lead(all), verdict: all.map { RunOutcome($0).tone }.max(),
      body: sections.joined(),
      command: "\(replay) --seed \(first.seed)",
      footer: "Times are simulated and count from the first operation.",
      assets: TimelineChart.assets + RegionMap.assets + RunCharts.assets + OperationsChart.assets
    ).text
  }

  /// Returns the page of runs on real servers, which has no map and no messages.
  package func text(
    ofRealRuns runs: [(run: Run, series: RunSeries)], lead: String, opening: Markup,
    reproducibility: String
  ) -> String {
    guard let scenario = runs.first?.series.scenario else { return "" }
    let charts = Markup.section("Real metrics over time", RunCharts(runs)?.markup ?? "")
    let details = runs.enumerated().map { section($1.run, nil, nil, index: $0) }
    return Page(
      title: "\(scenario.name) on real servers", about: scenario.about, lead: lead,
      body: opening + charts + details.joined(), command: replay, reproducibility: reproducibility,
      footer: "Times count from the first operation.",
      assets: RunCharts.assets + OperationsChart.assets
    ).text
  }

  /// Repeats each run to compute its time series, so that runs without a page do not have to retain their recordings.
  package static func series(of runs: [(run: Run, scenario: Scenario)]) throws -> [RunSeries] {
    let steps = runs.map { run, scenario in
      TimeGrid.step(for: scenario.duration, operations: run.history.count)
    }
    let options = RunOptions.forSearching
    return try runs.map { run, scenario in
      let recording = try SimulatedRun(scenario, seed: run.seed, options).recording
      return RunSeries(recording, of: scenario, run.measures, step: steps.max() ?? .seconds(1))
    }
  }

  /// Returns the history rows of the operations in the page's counterexamples.
  package static func rowsDrawn(_ run: Run) -> [Int] {
    Array(Set(counterexamples(run).flatMap(\.rows))).sorted()
  }

  // MARK: The opening

  /// The verdict: the failed checks and unmet requirements, if there are any, and then the most important finding.
  private static func lead(_ runs: [Run]) -> String {
    let problems = runs.flatMap { run -> [String] in
      let failure = run.failureSummary.map {
        (runs.count > 1 ? "\(run.designName): " : "") + $0 + "."
      }
      return [failure, RunOutcome(run).requirementSentence(subject: run.designName)].compactMap {
        $0
      }
    }
    let met = runs.contains { !$0.requirements.isEmpty } ? ", and all requirements are met." : "."
    let passed = runs.count == 1 ? "As expected" : "All \(runs.count) designs ran as expected"
    let broken = runs.compactMap { run in
      run.brokenRule.map { "\(run.designName) violated \($0.name): \($0.finding)." }
    }
    var sentences = (runs.count > 1 ? broken : []) + problems
    if broken.isEmpty, problems.isEmpty { sentences = [passed + met] }
    let losing = runs.filter { $0.knownLostWrites > 0 }.map(\.designName)
    if runs.count == 1 {
      let isNamed = RunOutcome(runs[0]).requirements != .holds
      sentences.append(runs[0].findingSentence(subject: isNamed ? "It" : runs[0].designName))
    } else if !losing.isEmpty {
      sentences.append("\(Phrase.list(losing)) lost acknowledged writes.")
    }
    return sentences.joined(separator: " ")
  }

  private func opening(_ tables: RunTables, _ chart: TimelineChart?) -> Markup {
    let runs = tables.runs
    let verdicts = runs.enumerated().map { index, run -> Markup in
      """
      <a href="#run-\(index)">\(run.designName)</a>\(run.findingSentence(subject: "")) \
      \(RunOutcome(run).badge)
      """
    }
    let timeline: Markup = (chart?.figure ?? "") + (runs.count == 1 ? events(of: runs[0]) : "")
    return """
      <div class="opening">\(Markup.list(runs.count > 1 ? verdicts : []))
      \(Markup.section("Requirements", tables.requirements))\(Markup.section("Timeline", timeline))</div>

      """
  }

  private func events(of run: Run) -> Markup {
    let timeline = Timeline(run)
    let events = timeline.events.map { event -> Markup in
      "<li><span class=\"time\">\(timeline.time(of: event))</span> \(event.text)</li>\n"
    }
    let (first, rest) = (Array(events.prefix(12)), Array(events.dropFirst(12)))
    func list(_ items: [Markup]) -> Markup {
      items.isEmpty ? "" : "<ol class=\"events\">\(items)</ol>"
    }
    return list(first) + .details(Phrase.count(rest.count, "more event"), list(rest))
  }

  // MARK: One design

  func section(
    _ run: Run, _ remedy: Remedy?, _ messages: RunMessages?, index: Int, listsEvents: Bool = true
  ) -> Markup {
    let eventList: Markup = listsEvents ? events(of: run) : ""
    var notes = run.complaints + (run.preset.map { [$0.line] + $0.preset.notes } ?? [])
    if !run.unfinished.isEmpty {
      notes.append("The run did not quiesce: " + run.unfinished.joined(separator: "; "))
    }
    if let remedy { notes.append(Story(replay: replay).price(of: remedy, after: run)) }
    let regions = run.topology.count == 1 ? "1 region" : "\(run.topology.count) regions"
    return """
      <section id="run-\(index)">
      <h2>\(run.designName) \(RunOutcome(run).badge)</h2>
      <p>Strategy \(run.strategy), \(run.workload) workload, \(regions).</p>
      \(eventList)
      \(notes.map(Markup.paragraph))
      \(SQLReport(run).markup)
      \(OperationsChart(run).figure)
      \(drawings(run, messages))
      \(Markup.details("All checks", RunTables.checks(of: run)))
      \(Markup.details("All metrics", RunTables.metrics(of: run)))
      \(Markup.details("Routing, runbook and capacity", operations(run)))
      </section>

      """
  }

  private func operations(_ run: Run) -> Markup {
    let lines = TrafficReport.lines(run) + RunbookReport.lines(run) + CapacityReport.lines(run)
    return lines.allSatisfy(\.isEmpty)
      ? "" : "<pre class=\"wrapped\">\(lines.joined(separator: "\n"))</pre>"
  }

  private static func counterexamples(_ run: Run) -> [Counterexample] {
    Counterexample.all(
      in: (run.sql == nil ? run.checks : run.violatedGuarantees).map { ($0.name, $0.verdict) })
  }

  private func drawings(_ run: Run, _ messages: RunMessages?) -> [Markup] {
    Self.counterexamples(run).map { example in
      var figures = example.figure
      if example.anomaly.isSelfContained {
        figures =
          .list(example.anomaly.explanation.map { Markup(text: $0) })
          + InterleavingTable(example.anomaly.interleaving).markup
      }
      if let messages {
        figures += .drawing(
          SpaceTimeDiagram(run, messages, of: example.rows).markup,
          caption: "The messages behind these operations. Time runs downwards and is not to scale.")
      }
      return .details("Counterexample for \(example.title)", figures)
    }
  }
}
