// splitbrain curve: figures over a setting, a line a design.

import ArgumentParser
import Splitbrain

struct CurveCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "curve",
    abstract: "Figures over any setting: where latency bends, what distance or lag costs.",
    discussion: """
      splitbrain curve scenarios/quickstart.yaml --vary workload.rate=100/s..3000/s
      splitbrain curve my.yaml --vary network.scale=0.5..4 --vary strategy.r=1,2 --html curve.html

      The designs are the file's variants. The first --vary is the way along; each further one makes a line \
      of each of its values. What the file expects does not count, since it was written for the file as it \
      is; what designs promise does, and so do requirements:, if there are any: the report says up to which \
      value each design meets them, and what breaks first.

      Simulated servers take simulated time (machine:), so curves do not depend on this one's speed.

      Exit status: 0 if all runs were made, whatever designs break on the way; 65 if a value does not fit.
      """)

  @OptionGroup var options: CandidateOptions
  @Option(help: "PATH=FROM..TO, or PATH=VALUE,VALUE,... as --set has them. May be repeated.")
  var vary: [String] = []
  @Option(help: "How many values a range has, its ends included.") var points = 8
  @Flag(
    help: "Values of a range as far apart everywhere; otherwise each is so many times the last.")
  var linear = false
  @Option(help: "Figures to show, such as p99,throughput; otherwise the usual ones that change.")
  var figures: String?
  @Option(help: "Write charts to this file, as one page.", completion: .file(extensions: ["html"]))
  var html: String?
  @Option(
    help: "Write all figures to this file, as a table.", completion: .file(extensions: ["csv"]))
  var csv: String?

  func validate() throws {
    if vary.isEmpty {
      throw ValidationError("--vary is missing, such as workload.rate=100/s..3000/s")
    }
    if points < 2 || points > 1_000 { throw ValidationError("--points must be 2 to 1000") }
    _ = try measures()
    _ = try axes()
  }

  private func measures() throws -> [Measure] {
    try (figures ?? "").split(separator: ",").map { name in
      guard let measure = ScenarioInput.catalog.figure(named: String(name)) else {
        let names = ScenarioInput.catalog.figures.map(\.name)
        throw ValidationError("--figures: " + unknownName(String(name), "figure", among: names))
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
      throw ValidationError("--vary names \(axis.path) twice; give its values in one")
    }
    if axes.contains(where: { $0.path == "seed" }) {
      throw ValidationError("--vary seed: every point has the same seeds; see --seeds")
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
