// Everything that the playground and a run's page show of one design: its map, its timeline, its rules and its rows.

import Experiments
import Analysis
import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Support

/// The data of Assets/play-view.js.
struct DesignView {
  static let assets: [String] = [
    "view.css", "play-elements.js", "play-rules.js", "play-rows.js", "play-messages.js",
    "play-view.js",
  ]
  private static let backlogSteps: Int = 600

  private let run: Run
  private let scenario: Scenario
  private let recording: Recording
  let series: RunSeries
  private let lanes: [RuleLane]

  /// - Parameter scorecard: That of all designs. Each of its rules gets a lane.
  init(_ run: Run, _ scenario: Scenario, in scorecard: ScoreTable, step: Duration) throws {
    self.run = run
    self.scenario = scenario
    lanes = try RuleLane.all(of: run, scenario, in: scorecard)
    (recording, series) = try RunFigures.repeating(
      run, scenario, step: step,
      moments: lanes.flatMap(\.moments), keepsRows: true)
  }

  /// - Parameter text: The scenario in which the view can edit faults. Nil for a page without an editor.
  func fields(in text: ScenarioText?) -> [(String, JSON)] {
    let designs: [(run: Run, series: RunSeries)] = [(run, series)]
    var timeline: TimelineChart? = TimelineChart(designs)
    timeline?.showsFaults = false
    let courses: [RuleLane.Course] = lanes.map { $0.course(in: series.data) }
    let path: ScenarioText.Path = text?.path(ofSection: "faults", in: scenario.variant) ?? []
    let entries: [Setting] = text?.root[path: path]?.elements ?? []
    let backlog: [[Int]] = ReplicationBacklog.series(
      recording, of: scenario, steps: Self.backlogSteps)
    return [
      ("name", .string(PlaygroundUpdate.name(of: scenario))),
      ("seconds", .number(scenario.duration.seconds)),
      ("regions", .strings(scenario.topology.regions)),
      ("map", .string(RegionMap(run, series).withSlider(isEditable: text != nil).text)),
      ("timeline", .string(timeline?.figure.text ?? "")),
      ("charts", .string(charts(courses).text)), ("summary", .string(summary.text)),
      ("rules", .array(zip(lanes, courses).map { $0.json($1) })),
      ("tables", RegionTables(series.data, lanes, courses).json),
      ("backlog", .array(backlog.map { .array($0.map(JSON.count)) })),
      ("faultsPath", .strings(path)), ("faultCount", .count(entries.count)),
      ("faults", .array(scenario.faults.map { fault($0, among: entries) })),
      ("downtimes", .array(downtimes)),
    ]
  }

  /// The sentences of the scorecard on this design alone.
  private var summary: Markup {
    let all: [Document.Cell] = ScoreTable([run]).sentences
    return all.isEmpty
      ? Document.Cell("No rule was seen to break in this run.").lead : all.map(\.lead).joined()
  }

  private func charts(_ courses: [RuleLane.Course]) -> Markup {
    let broken: [DesignScore.Rule] = DesignScore(run).rules.filter {
      $0.role <= .workload && $0.verdict == .violated
    }
    let charts: DataCharts = DataCharts([(run, series)])
    let responses: [Markup] = zip(lanes, courses).compactMap { lane, course in
      guard let invariant = lane.invariant, invariant.subject == .responses, lane.isBroken
      else { return nil }
      return charts.chart(
        of: invariant, values: course.results.map { $0.first?.flatMap(invariant.value) })
    }
    return charts.charts(ofBroken: broken) + responses.joined()
  }

  // MARK: Faults

  private var downtimes: [JSON] {
    series.faults.periods.compactMap { period in
      switch period.condition {
      case .down(let region), .paused(let region):
        .object([("region", .count(region))] + Self.bounds(of: period))
      default: nil
      }
    }
  }

  private static func bounds(of period: FaultEffects.Period) -> [(String, JSON)] {
    [("from", .number(period.from.seconds)), ("until", .number(period.until.seconds))]
  }

  private func fault(_ fault: FaultPlan, among entries: [Setting]) -> JSON {
    let index: Int? = entries.firstIndex { $0.mark == fault.mark }
    let entry: Setting? = index.map { entries[$0] }
    let groups: [Setting] = fault.kind == Partition.name ? entry?[fault.kind]?.elements ?? [] : []
    let ends: [String] = groups.flatMap(\.elements).compactMap(\.scalarText)
    let label: String =
      ends.count == 2 ? "cut: \(ends[0]) ↔ \(ends[1])" : TimeAxis.label(of: fault)
    let windows: [JSON] = fault.windows.prefix(200).map { window in
      .array([window.lowerBound, window.upperBound].map { .number(($0 - .zero).seconds) })
    }
    let cuts: [JSON] = FaultEffects.cuts(by: fault, in: recording, of: scenario).prefix(200)
      .compactMap { period in
        guard case .partitioned(let routes) = period.condition else { return nil }
        let links: [JSON] = routes.map { .array([.count($0.from), .count($0.to)]) }
        return .object([("links", .array(links))] + Self.bounds(of: period))
      }
    return .object([
      ("index", index.map(JSON.count) ?? .null), ("kind", .string(fault.kind)),
      ("label", .string(label)), ("windows", .array(windows)), ("cuts", .array(cuts)),
      ("isMovable", .bool(entry?["at"] != nil)), ("hasEnd", .bool(entry?["for"] != nil)),
    ])
  }
}
