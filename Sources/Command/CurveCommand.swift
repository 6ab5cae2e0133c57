// splitbrain curve: figures over a setting, a line a design.

import ArgumentParser
import Splitbrain

struct CurveCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "curve",
    abstract: "Plot metrics against a setting, such as load or latency.",
    discussion: """
      splitbrain curve scenarios/quickstart.yaml --vary network.scale=1,2 --seeds 2
      splitbrain curve scenarios/bank.yaml --vary network.scale=1,4 --html curve.html

      The designs are the scenario's variants. The first --vary is the x axis. Each further --vary \
      adds a line for each of its values. The report says up to which value each design meets the \
      requirements and its strategy's guarantees, and what fails first. The scenario's expect \
      section is ignored, because it describes the unchanged scenario.

      Servers take simulated time (see the machine section), so the results do not depend on the \
      speed of your computer.

      Exit status: 0 if all runs finished, even if designs fail. 65 if a value is invalid.
      """)

  @OptionGroup var options: CandidateOptions
  @Option(help: "The setting to vary: PATH=FROM..TO or PATH=VALUE,VALUE,... Repeatable.")
  var vary: [String] = []
  @Option(help: "Number of points in a range, including both ends.") var points = 8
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

  func validate() throws {
    if vary.isEmpty {
      throw ValidationError("--vary is required, such as --vary workload.rate=100/s..3000/s")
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
      // They came by --vary, though the scenario takes them as it takes --set.
      Terminal.error(error.description.replacingOccurrences(of: "--set ", with: "--vary "))
      throw Status.badInput
    }
  }

  func run() throws {
    Terminal.catchInterrupt()
    var outputs = OutputPaths(reading: [options.scenario])
    try outputs.tryFiles(["--html": html, "--csv": csv])
    let base = try options.comparison()
    var curve = try curve(base)
    try options.carryOut(&curve.comparison, .forDecisions, isTable: false)
    var report = CurveReport(curve, file: options.scenario, figures: try measures())
    report.width = Terminal.width
    if let html {
      try WholeFile.write(report.html(command: command, about: base.about), to: html)
    }
    if let csv { try WholeFile.write(report.csv, to: csv) }
    Terminal.out(options.format == .json ? report.json.text + "\n" : report.text)
  }
}
