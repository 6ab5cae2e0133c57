// What the playground's child process tells the page. Each update is one line of JSON, and Assets/play.js has a handler for each kind.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

package enum PlaygroundUpdate {
  private static func update(_ kind: String, _ fields: [(String, JSON)]) -> JSON {
    .object([("kind", .string(kind))] + fields)
  }

  /// Why a task has no result.
  package static func failure(_ message: String) -> JSON {
    update("failure", [("message", .string(message))])
  }

  package static let done: JSON = update("done", [])

  package static func errors(_ error: ScenarioError) -> JSON {
    let errors = error.problems.prefix(ScenarioError.most).map { problem -> JSON in
      let message = (problem.origin.map { "\($0): " } ?? "") + problem.message
      return .object([
        ("line", .count(problem.mark.line)), ("column", .count(problem.mark.column)),
        ("message", .string(message)),
      ])
    }
    return update("errors", [("errors", .array(errors))])
  }

  package static func designs(_ scenarios: [Scenario]) -> JSON {
    let warnings = scenarios.flatMap(\.warnings).distinct
    return update(
      "designs", [("names", .strings(scenarios.map(name))), ("warnings", .strings(warnings))])
  }

  /// The name by which the page chooses a design.
  package static func name(of scenario: Scenario) -> String {
    scenario.variant ?? type(of: scenario.strategy.strategy).name
  }

  /// - Parameter runs: Those that have finished.
  package static func scorecard(_ runs: [Run], isComplete: Bool) -> JSON {
    var scorecard = ScoreTable(runs)
    scorecard.isClear = scorecard.isClear && isComplete
    let failures = runs.compactMap { run in
      run.failureBesidesScorecard.map { "\(run.designName): \($0)." }
    }
    return update(
      "scorecard",
      [
        ("html", .string(scorecard.markup().text)), ("finished", .count(runs.count)),
        ("failures", .strings(failures)),
      ])
  }

  /// Repeats a run for its map, its timeline and its rows.
  package static func view(of run: Run, _ scenario: Scenario, in text: ScenarioText) throws -> JSON
  {
    let designs = try RunFigures.series(of: [(run, scenario)], keepsRows: true).map {
      (run: run, series: $0)
    }
    var timeline = TimelineChart(designs)
    timeline?.showsFaults = false
    let broken = DesignScore(run).rules.filter { $0.role <= .workload && $0.verdict == .violated }
    let path = text.path(ofSection: "faults", in: scenario.variant)
    let entries = text.root[path: path]?.elements ?? []
    return update(
      "view",
      [
        ("name", .string(name(of: scenario))), ("seconds", .number(scenario.duration.seconds)),
        ("regions", .strings(scenario.topology.regions)),
        ("map", .string(RegionMap.withSlider(designs, isPlayground: true).text)),
        ("timeline", .string(timeline?.figure.text ?? "")),
        ("charts", .string(DataCharts(designs).charts(ofBroken: broken).text)),
        ("faultsPath", .strings(path)), ("faultCount", .count(entries.count)),
        ("faults", .array(scenario.faults.map { fault($0, among: entries) })),
      ])
  }

  private static func fault(_ fault: FaultPlan, among entries: [Setting]) -> JSON {
    let index = entries.firstIndex { $0.mark == fault.mark }
    let entry = index.map { entries[$0] }
    let target =
      entry?[fault.kind].map {
        $0.scalarText.map { [$0] } ?? $0.elements.flatMap(\.elements).compactMap(\.scalarText)
      } ?? []
    let windows = fault.windows.prefix(200).map { window -> JSON in
      .array([window.lowerBound, window.upperBound].map { .number(($0 - .zero).seconds) })
    }
    let isLink = fault.kind == Partition.name && target.count == 2
    return .object([
      ("index", index.map(JSON.count) ?? .null), ("kind", .string(fault.kind)),
      ("target", .strings(target)),
      ("label", .string(isLink ? "cut: \(target[0]) ↔ \(target[1])" : TimeAxis.label(of: fault))),
      ("windows", .array(windows)), ("isMovable", .bool(entry?["at"] != nil)),
      ("hasEnd", .bool(entry?["for"] != nil)),
    ])
  }

  /// The conflicts of a design, and the text with their fix.
  package static func advice(_ search: ConflictSearch, _ remedy: Remedy?, in text: ScenarioText)
    -> JSON
  {
    var fixed: ScenarioText? = remedy == nil ? nil : text
    do {
      for change in remedy?.changes ?? [] { try fixed?.apply(change, to: search.scenario.variant) }
      try fixed?.dropExpectations(of: search.scenario.variant)
    } catch { fixed = nil }
    let report = ConflictReport(search, file: "", words: [])
    let fix = remedy.map { "Fix: set \(Phrase.list($0.changes)). \($0.summary)" }
    let homes: [Markup] = (remedy?.alternatives ?? []).map {
      .paragraph(
        "Or with homes, if all calls are local: set \(Phrase.list($0.changes)). \($0.summary)")
    }
    return update(
      "advice",
      [
        ("html", .string((report.markup + Markup.paragraph(fix ?? "") + homes.joined()).text)),
        ("fixedText", .optional(fixed?.text)),
      ])
  }

  package static func page(_ html: String) -> JSON { update("page", [("html", .string(html))]) }
}
