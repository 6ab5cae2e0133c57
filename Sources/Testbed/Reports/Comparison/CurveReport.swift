// Metrics over a setting as a document, CSV and JSON, with a table for each metric and a column for each design.

import Analysis
import Checking
import Experiments
import ScenarioFile

/// A curve with its runs.
package struct CurveReport {
  package let curve: Curve
  /// The scenario's file, for replay lines.
  let file: String
  /// The figures that were asked for; none: those of `usual`, and of one's own, that are not the same everywhere.
  private let wanted: [Measure]

  /// What a curve shows unless told otherwise.
  package static let usual: [Measure] = [
    .throughput, .p99, .responseP99, .writeP99, .availability, .rto, .rpo, .lostAcknowledgedWrites,
    .discardedWrites,
    .staleReads, .conflicts, .cost,
  ]

  package init(_ curve: Curve, file: String, figures: [Measure] = []) {
    self.curve = curve
    self.file = file
    wanted = figures
  }

  var lines: [Curve.Line] { curve.lines }

  /// What is told.
  var figures: [Measure] {
    wanted.isEmpty
      ? (Self.usual + curve.comparison.measures.added).filter {
        Set(medians($0)).count > 1
      } : wanted
  }

  private func medians(_ measure: Measure) -> [Double?] {
    lines.flatMap { $0.points.map { $0.spread(measure).median } }
  }

  /// "workload.rate from 100/s to 10000/s, seeds 1 to 3".
  var scope: String {
    let values = curve.axis.values
    return "\(curve.axis.path) from \(values[0]) to \(values[values.count - 1]), "
      + Phrase.seeds(curve.comparison.seeds)
  }

  // MARK: The document

  /// - Parameters:
  ///   - command: The command that reproduces the report, or empty.
  ///   - hasCharts: Whether to draw the charts, which only the HTML page shows.
  package func document(command: String = "", about: String = "", hasCharts: Bool = true)
    -> Document
  {
    let method =
      "Values are medians. With 6 or more seeds, --csv and --html add confidence intervals."
    let harm = CurveHarm(curve)
    let findings: [[String]] = lines.indices.map { self.findings(of: $0, harm) }
    // Tables that the user asked for are no details.
    let tables: [Document.Section] = figures.filter { wanted.isEmpty || $0 != mainMetric }.map {
      Document.Section(
        MetricText.heading($0), wanted.isEmpty ? .detail : .summary,
        [.table([[curve.axis.path] + lines.map(\.name)] + rows($0))])
    }
    let parts: [[Document.Section]] = [
      [
        overview(harm), .init("", .main, [.html(hasCharts ? charts : "")]),
        .init("", .main, [.gap, .list(findings.compactMap(\.first) + spreads)]).ranked(1),
        .init("Findings", .detail, [.list(findings.flatMap { $0.dropFirst() })]),
      ], harm.sections(charts: hasCharts ? ruleCharts(harm) : ""), tables,
      [
        .init("Notes", .detail, [.list(notes + [method]), .html(.definitions(of: figures))]),
        .init("The first failures", .detail, [.replays(reaches.compactMap(\.replay))]),
      ],
    ]
    var document = Document(
      title: "\(curve.comparison.name): \(settingName)", headline: "",
      verdict: max(verdicts.min() ?? .unknown, harm.isFound ? .unknown : .holds),
      about: about, sections: parts.flatMap(\.self), scope: "\(curve.comparison.name): \(scope)",
      command: command)
    document.conclusion = conclusion(harm).pointing(to: "--details, --html FILE")
    document.limitLines(to: 24 + max(0, curve.axis.values.count - 8), designs: lines.count)
    if wanted.count > 1 { document.summaryLines = .max }
    return document
  }

  /// The first metric that was asked for, or else the one that changes most along the axis.
  private var mainMetric: Measure {
    func change(_ measure: Measure) -> Double {
      lines.map { line -> Double in
        let values: [Double] = line.points.compactMap { $0.spread(measure).median }.filter(
          \.isFinite)
        guard let low = values.min(), let high = values.max(), high > 0 else { return 0 }
        return 1 - low / high
      }.reduce(0, +)
    }
    return wanted.first ?? figures.max { change($0) < change($1) } ?? .p99
  }

  /// The one table of the summary: the main metric, with a mark where the data was harmed.
  private func overview(_ harm: CurveHarm) -> Document.Section {
    let measure: Measure = mainMetric
    let cells: [[Document.Cell]] = rows(measure).enumerated().map { value, row in
      [Document.Cell(row[0])]
        + row.dropFirst().enumerated().map { design, text in
          let severity: Validity? = harm.severity(of: design, at: value)
          let mark: String = severity.map { $0 == .violated ? "✗ " : "! " } ?? ""
          return Document.Cell(mark + text, severity).marked
        }
    }
    let key: String = harm.isFound ? ", with ✗ or ! where a design did harm" : ""
    return Document.Section(
      "", .main,
      [
        .group(
          MetricText.heading(measure) + key,
          [.table(head: [curve.axis.path] + lines.map(\.name), rows: cells)])
      ])
  }

  private var verdicts: [Validity] { lines.map(\.verdict) }

  /// The sentences on one design, the most important first. With requirements, that is how far it meets them.
  private func findings(of index: Int, _ harm: CurveHarm) -> [String] {
    let line: Curve.Line = lines[index]
    let harms: [String] = harm.sentences(of: index)
    guard !curve.comparison.hasRequirements else { return [reach(of: line).text] + harms }
    guard case .upTo(_, let broken, _) = line.reach else {
      return harms.isEmpty
        ? ["\(line.name) did no harm at any value of \(curve.axis.path)."] : harms
    }
    let isRepetition: Bool =
      (broken.broken?.failedChecks ?? []).allSatisfy(harm.brokenInvariants.contains)
      && broken.flawed?.evidence.flaws.allSatisfy { $0.kind == .breaksInvariant } == true
    return (isRepetition ? [] : [reach(of: line).text]) + harms
  }

  /// No result fails `curve`.
  private func conclusion(_ harm: CurveHarm) -> Conclusion {
    let all: String = Phrase.count(lines.count, "design")
    guard !curve.comparison.hasRequirements else {
      let passing: Int = lines.count { $0.verdict == .holds }
      return Conclusion(nil, because: "\(passing) of \(all) met every rule at every value")
    }
    let harmful: Int = lines.indices.count { design in
      lines[design].verdict == .violated
        || curve.axis.values.indices.contains { harm.severity(of: design, at: $0) != nil }
    }
    return Conclusion(nil, because: "\(harmful) of \(all) did harm at some value")
  }

  /// Facts that the tables and charts do not show.
  var notes: [String] {
    let promises =
      "Only the rules and each strategy's own guarantees were checked. Add requirements: to the scenario to "
      + "check your limits."
    return (figures.isEmpty ? ["No metric changes with \(curve.axis.path)."] : []) + alike
      + poolNote + saturationNote
      + (curve.comparison.hasRequirements ? [] : [promises])
  }

  /// Where seeds disagree by more than a factor of 1.5 on a latency, as when they elect different leaders: the worst case of each
  /// design.
  private var spreads: [String] {
    let shown = figures.filter { $0.unit == .time }
    return lines.compactMap { line in
      let ranges = zip(curve.axis.values, line.points).flatMap { value, point in
        shown.compactMap { measure -> (text: String, ratio: Double)? in
          let values = point.spread(measure).values.filter(\.isFinite)
          guard let low = values.min(), let high = values.max(), low > 0 else { return nil }
          return (
            "\(measure.name) at \(value) ranges from \(measure.text(low)) to \(measure.text(high))",
            high / low
          )
        }
      }
      guard let widest = ranges.max(by: { $0.ratio < $1.ratio }), widest.ratio > 1.5 else {
        return nil
      }
      return "\(line.name) depends on the seed: \(widest.text)."
    }
  }

  /// A row a value: that, and the median of each design.
  func rows(_ measure: Measure) -> [[String]] {
    curve.axis.values.enumerated().map { place, value in
      [value] + lines.map { MetricText.median(measure, of: $0.points[place]) }
    }
  }

  /// Of the usual figures, those that are the same everywhere.
  private var alike: [String] {
    guard wanted.isEmpty else { return [] }
    let same = Self.usual.compactMap { measure -> String? in
      guard let value = medians(measure).first, let value, !figures.contains(measure) else {
        return nil
      }
      let isComplete = curve.comparison.candidates.allSatisfy(\.isBillWhole)
      return "\(measure.name) \(MetricText.value(value, measure, isBillComplete: isComplete))"
    }
    return same.isEmpty ? [] : ["Constant for all designs: \(same.joined(separator: ", "))."]
  }

  /// Warns that a saturated design has no steady state.
  private var saturationNote: [String] {
    let designs = curve.comparison.candidates.filter { $0.scenario.workload.load.rate != nil }
    let variesLoad = ["workload.rate", "machine", "network.bandwidth", "capacity"].contains {
      curve.axis.path.hasPrefix($0)
    }
    let isOverloaded = designs.contains {
      $0.samples.contains { $0.load.isOverloaded }
    }
    guard isOverloaded || variesLoad && !designs.isEmpty else { return [] }
    return [
      "Past saturation, queues grow until a run ends, so latency, throughput and availability depend on its duration. "
        + "--max-rate finds the rate that a design sustains."
    ]
  }

  /// States that the client pool does not limit a rate.
  private var poolNote: [String] {
    let isEnlarged = curve.comparison.candidates.contains {
      $0.scenario.sampleCell != nil && $0.scenario.source["workload"]?["clients-per-region"] != nil
    }
    return isEnlarged
      ? [
        "Clients are added where a rate needs more than clients-per-region, so they do not limit it."
      ]
      : []
  }

  /// For each design, the values at which it meets its promises and the requirements, and the run that fails first.
  var reaches: [(text: String, replay: Replay?)] { lines.map(reach) }

  private func reach(of line: Curve.Line) -> (text: String, replay: Replay?) {
    let passes: String = "meets every rule"
    let values = curve.axis.values
    guard case .upTo(let last, let broken, let again) = line.reach else {
      return ("\(line.name) \(passes) at every value of \(curve.axis.path).", nil)
    }
    let place = (last ?? -1) + 1
    let why = broken.shortcomings.first?.text ?? "there were no runs"
    let fails = broken.verdict == .violated ? "fails" : "is inconclusive"
    var text =
      last.map {
        "\(line.name) \(passes) up to \(curve.axis.path)=\(values[$0]). It \(fails) at \(values[place])"
      } ?? "\(line.name) \(fails) at \(curve.axis.path)=\(values[place])"
    text += " (\(why))."
    if !again.isEmpty { text += " It passes at \(Phrase.list(again.map { values[$0] }))." }
    return (text, broken.replays(file: file).first)
  }

  // MARK: For machines

  /// A line for each figure of each design at each value; infinite is "never".
  package var csv: String {
    var out = CSV.line([
      "design", "setting", "value", "figure", "unit", "runs", "median", "low", "high",
    ])
    func number(_ value: Double?) -> String {
      value.map { $0.isFinite ? JSON.number($0).line : "never" } ?? ""
    }
    for line in lines {
      for (value, point) in zip(curve.axis.values, line.points) {
        for measure in exportedMetrics {
          let spread = point.spread(measure)
          guard let median = spread.median else { continue }
          out += CSV.line([
            line.name, curve.axis.path, value, measure.name, measure.unit.name,
            String(spread.values.count), number(median), number(spread.interval?.low),
            number(spread.interval?.high),
          ])
        }
      }
    }
    return out
  }

  /// The same as an object.
  package var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("curve") { json in
      json("scenario") { $0.curve.comparison.name }
      json("setting") { $0.curve.axis.path }
      json("seeds") { $0.curve.comparison.seeds }
      json.list("designs", \.lines) { line in
        line("name") { $0.name }
        line.list("points") {
          zip(json.subject.curve.axis.values, $0.points).map { (value: $0, design: $1) }
        } fields: { point in
          point("value") { $0.value }
          point("outcome", as: .outcome) { Decision([$0.design]).entries[0].verdict.outcome }
          point("figures") { own in
            json.subject.exportedMetrics.map { FigureSpread(MetricKey($0), of: own.design) }
          }
        }
      }
    }
  }

  private var exportedMetrics: [Measure] { wanted.isEmpty ? curve.comparison.measures : wanted }
}

extension Curve.Line {
  /// The verdict at the first value that does not pass.
  fileprivate var verdict: Validity {
    if case .upTo(_, let broken, _) = reach { broken.verdict } else { .holds }
  }
}
