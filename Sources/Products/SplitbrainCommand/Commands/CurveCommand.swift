// splitbrain curve: figures over a setting, a line a design.

import ArgumentParser
import Splitbrain

struct CurveCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "curve",
    abstract: "Plot metrics against a setting, or find the highest request rate.",
    discussion: """
      splitbrain curve scenarios/quickstart.yaml --vary network.scale=1,2 --seeds 2
      splitbrain curve scenarios/bank.yaml --vary network.scale=1,4 --html curve.html

      The designs are the scenario's variants. The first --vary is the x axis. Each further --vary \
      adds a line for each of its values. The report says up to which value each design meets the \
      requirements and its strategy's guarantees, and what fails first. The scenario's expect \
      section decides nothing, because it describes the unchanged scenario.

      --max-rate finds the highest request rate at which each design meets the scenario's latency \
      requirements (default: a p99 of 1 s), with all regions and after the worst loss of one. The scenario's own rate, \
      number of clients and duration are not used. It uses one seed by default, \
      and otherwise reports the lowest rate over the seeds.

      Servers take simulated time (see the machine section), so the results do not depend on the \
      speed of your computer.

      Exit status: 0 if all runs finished, even if designs fail. 65 if a value is invalid.
      """)

  private static let defaultPoints = 8

  @OptionGroup var options: CandidateOptions
  @Option(help: "The setting to vary: PATH=FROM..TO or PATH=VALUE,VALUE,... Repeatable.")
  var vary: [String] = []
  @Flag(help: "Find each design's highest request rate, instead of varying a setting.")
  var maxRate = false
  @Flag(
    help: "Also print every metric and finding. With --max-rate, print each state and the method.")
  var details: Bool = false
  @Option(help: "Number of points in a range, including both ends.") var points = defaultPoints
  @Flag(
    help: "Space points linearly (default: geometrically).")
  var linear = false
  @Option(help: "Metrics to show, such as p99,throughput (default: the main ones that change).")
  var figures: String?
  @Option(
    help: "Write a self-contained HTML page with charts to this file.",
    completion: .file(extensions: ["html"]))
  var html: String?
  @Option(
    help: "Write all metrics to this CSV file.", completion: .file(extensions: ["csv"]))
  var csv: String?

  mutating func validate() throws {
    if maxRate { options.givenSeeds = options.givenSeeds ?? 1 }
    if maxRate, !vary.isEmpty || figures != nil || linear || points != Self.defaultPoints {
      throw ValidationError(
        "--max-rate cannot be combined with --vary, --points, --linear or --figures")
    }
    if vary.isEmpty, !maxRate {
      throw ValidationError(
        "--vary is required, such as --vary workload.rate=100/s..3000/s, or else --max-rate")
    }
    if points < 2 || points > 1_000 { throw ValidationError("--points must be between 2 and 1000") }
    _ = try measures()
    _ = try axes()
  }

  private func measures() throws -> [Measure] {
    try (figures ?? "").split(separator: ",").map { name in
      guard let measure = ScenarioInput.catalog.figure(named: String(name)) else {
        let names = ScenarioInput.catalog.figures.map(\.name)
        throw ValidationError("--figures: " + unknownName(String(name), "metric", among: names))
      }
      return measure
    }
  }

  private func axes() throws -> [Axis] {
    let axes: [Axis]
    do {
      axes = try vary.map { try Axis($0, count: points, isLinear: linear) }
    } catch {
      throw ValidationError("--vary: \(error)")
    }
    for (place, axis) in axes.enumerated()
    where axes[..<place].contains(where: { $0.path == axis.path }) {
      throw ValidationError("--vary lists \(axis.path) twice. Put all its values in one --vary")
    }
    if axes.contains(where: { $0.path == "seed" }) {
      throw ValidationError("--vary cannot vary the seed. Use --seeds")
    }
    return axes
  }

  /// What to type for the same again.
  private var command: String {
    var words = vary.flatMap { ["--vary", $0] } + ["--points", "\(points)"]
    if linear { words.append("--linear") }
    if let figures { words += ["--figures", figures] }
    return options.command("curve", words)
  }

  /// Still without runs.
  private func curve(_ base: Comparison) throws -> Curve {
    let axes = try axes()
    do {
      return try Curve(base, along: axes[0], more: Array(axes.dropFirst()))
    } catch {
      Terminal.error(error.lines(overrideFlag: "--vary").joined(separator: "\n"))
      throw Status.badInput
    }
  }

  func run() throws {
    Terminal.catchInterrupt()
    var outputs = OutputPaths(reading: [options.scenario])
    try outputs.tryFiles(["--html": html, "--csv": csv])
    let base = try options.comparison()
    if maxRate { return try findMaxRates(of: base) }
    var curve = try curve(base)
    try options.carryOut(&curve.comparison, .forDecisions, isTable: false)
    let report = CurveReport(curve, file: options.scenario, figures: try measures())
    try write(
      report.document(command: command, about: base.about, hasCharts: html != nil), csv: report.csv,
      json: report.json)
  }

  private func findMaxRates(of base: Comparison) throws {
    let report = MaxRateReport(name: base.name, try maxRates(of: base), seeds: base.seeds)
    let command = options.command("curve", ["--max-rate"])
    try write(
      report.document(command: command, about: base.about, hasCharts: html != nil), csv: report.csv,
      json: report.json)
  }

  private func write(_ document: Document, csv table: String, json: JSON) throws {
    if let html { try WholeFile.write(document.html, to: html) }
    if let csv { try WholeFile.write(table, to: csv) }
    options.output.print(json: json.text, markdown: document.markdown) {
      document.text(
        TextStyle(width: $0.width ?? 80, isColored: $0.isColored, showsDetails: details)
      )
    }
  }

  private func maxRates(of base: Comparison) throws -> [MaxRate] {
    var progress = Progress(total: MaxRate.searches(for: base.candidates))
    progress.noun = "searches"
    do {
      defer { progress.end() }
      var effort: MaxRate.Effort = MaxRate.Effort()
      effort.drawsCurve = html != nil
      effort.findsEachLoss = details || csv != nil || options.output.format != .text
      return try MaxRate.search(
        base.candidates, seeds: base.seeds, threads: options.cores.threads, effort: effort,
        isInterrupted: { Terminal.isInterrupted }, progress: { progress.advance(isFailure: false) })
    } catch let error as ScenarioError {
      Terminal.error(error.description)
      throw Status.badInput
    } catch {
      let interruption = CommandSupport.interruption
      Terminal.error(interruption == nil ? "\(error)" : "interrupted before the search finished")
      throw interruption ?? Status.ourBug
    }
  }
}
