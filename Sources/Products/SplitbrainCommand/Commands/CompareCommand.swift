// splitbrain compare: candidate designs on equal seeds, in one table.

import ArgumentParser
import Splitbrain

/// What compare and decide have in common: which candidates, how many seeds.
struct CandidateOptions: ParsableArguments {
  @Argument(
    help: "The scenario file. Its variants are the designs.",
    completion: .file(extensions: ["yaml", "yml"]))
  var scenario: String
  @Option(
    help: "Use these strategies with their defaults as the designs, such as raft,quorum.")
  var strategies: String?
  @Option(name: .customLong("variant"), help: "Use only this design. Repeatable.")
  var variants: [String] = []
  @Option(help: "The first seed (default: the scenario's seed).") var seed: UInt64?
  @Option(
    name: .customLong("seeds"),
    help:
      "Number of seeds for each design (default: 10, of which decide omits some in clear cells of a design that loses). Confidence intervals need at least 6."
  )
  var givenSeeds: Int?
  var seeds: Int { givenSeeds ?? 10 }
  @OptionGroup var cores: CoreOptions
  @OptionGroup var overrides: OverrideOptions
  @OptionGroup var nodes: NodeOptions
  @Option(help: "Storage engine of the regions. Both give the same results.")
  var store = RunOptions.StoreKind.memory
  @OptionGroup var output: ReportOptions

  func validate() throws {
    try SeedOptions.validate(seeds)
  }

  /// The comparison, still without runs.
  func comparison() throws -> Comparison {
    let kinds = strategies.map { $0.split(separator: ",").map { String($0) } } ?? []
    if strategies != nil, kinds.isEmpty {
      throw ValidationError("--strategies needs at least one strategy")
    }
    let known = ScenarioInput.catalog.strategies.map { $0.name }
    for (place, kind) in kinds.enumerated() {
      if !known.contains(kind) {
        Terminal.error("--strategies: " + unknownName(kind, "strategy", among: known))
        throw Status.badInput
      }
      if kinds[..<place].contains(kind) {
        throw ValidationError("--strategies lists \(kind) twice")
      }
    }
    let all = try ScenarioInput.read(
      scenario, overrides.settings, strategies: kinds, variants: variants
    ).selected
    return Comparison(
      all, seeds: seeds, firstSeed: seed, settings: overrides.settings,
      byStrategy: !kinds.isEmpty)
  }

  /// Returns run options with the chosen store.
  func withStore(_ base: RunOptions) -> RunOptions {
    var options = base
    options.store = store
    return options
  }

  /// Runs everything; shows progress.
  ///
  /// - Parameters:
  ///   - isTable: Whether the runs until an interrupt make a table worth showing.
  ///   - label: Starts the line of progress.
  func carryOut(
    _ comparison: inout Comparison, _ run: RunOptions = RunOptions(), isTable: Bool = true,
    label: String = ""
  ) throws {
    guard comparison.planned <= 1_000_000 else {
      throw ValidationError(
        "this needs \(comparison.planned) runs, and the limit is 1000000. Use fewer seeds")
    }
    var progress = Progress(total: comparison.planned, label)
    comparison.run(
      withStore(run), threads: cores.threads, isInterrupted: { Terminal.isInterrupted },
      progress: { outcome, planned in
        progress.total = planned
        progress.advance(isFailure: outcome != .holds)
      })
    progress.end()
    if Terminal.isInterrupted, isTable, comparison.runs > 0 {
      Terminal.out(
        ComparisonTable(comparison, file: scenario).text(.report(width: Terminal.width)))
    }
    try Terminal.endIfInterrupted(after: comparison.runs, of: progress.total)
    for complaint in comparison.complaints { Terminal.error(complaint) }
    if !comparison.complaints.isEmpty { throw Status.ourBug }
  }

  /// Finds out whether a page can be written, before anything runs.
  func tryPage(_ path: String?) throws {
    var outputs = OutputPaths(reading: [scenario])
    try outputs.tryFiles(["--html": path])
  }

  /// What to type for the same again.
  func command(_ name: String, _ more: [String] = []) -> String {
    var words = more
    if let strategies { words += ["--strategies", strategies] }
    words += variants.flatMap { ["--variant", $0] } + (seed.map { ["--seed", "\($0)"] } ?? [])
    words +=
      overrides.settings.flatMap { ["--set", $0] }
      + (givenSeeds.map { ["--seeds", "\($0)"] } ?? [])
    return ReplayLine.text(name, scenario, words)
  }

}

struct CompareCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compare",
    abstract: "Compare designs side by side on the same seeds.",
    discussion: """
      splitbrain compare scenarios/guides/ack-modes.yaml --seeds 3
      splitbrain compare scenarios/quickstart.yaml --seeds 6 --html compare.html

      The designs are the scenario's variants. Each seed gives all designs the same clients and \
      faults, starting with the scenario's own seed. The report has a row for each design, \
      and recommends one if the scenario has requirements. --details lists each metric's median with its \
      95 % confidence interval, each guarantee, and a seed to replay for each violation. If the \
      scenario has a cost section, it includes the monthly cost. With a failures section, \
      each design also runs through those failures at each of its places.

      Exit status: 0 if all promises and expectations hold, 1 if one fails, 2 if a run is inconclusive.
      """)

  @OptionGroup var options: CandidateOptions
  @Option(
    help: "Write a self-contained HTML report with charts to this file.",
    completion: .file(extensions: ["html"]))
  var html: String?
  @OptionGroup var depth: DetailOptions

  func run() throws {
    Terminal.catchInterrupt()
    try options.tryPage(html)
    var comparison = try options.comparison()
    try options.carryOut(&comparison)
    let table = ComparisonTable(comparison, file: options.scenario)
    if let html {
      let page = table.html(command: options.command("compare"), about: comparison.about)
      try WholeFile.write(page, to: html)
    }
    options.output.print(
      json: table.json.text, markdown: table.markdown(command: options.command("compare"))
    ) { table.text(.report(width: $0.width, isColored: $0.isColored, showsDetails: depth.details)) }
    if comparison.verdict != .holds { throw Status.of(comparison.verdict) }
  }
}
