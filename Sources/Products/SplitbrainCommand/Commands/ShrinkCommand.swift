// splitbrain shrink: the smallest scenario that still shows what a run showed.

import ArgumentParser
import Splitbrain

struct ShrinkCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "shrink",
    abstract: "Reduce a failing scenario to a minimal one with the same anomaly.",
    discussion: """
      Cuts the run just after the violation. Then removes faults, operations, idle time, regions and options one at a time, and retains each change that \
      still shows the anomaly. The result is a scenario file that includes its seed. The same \
      command always produces the same file.

      The strategy's options stay unless a swarm draws them, or you pass --simplify-strategy. A \
      violation inside the strategy's fault model stays inside it, and a temporary outage never \
      becomes permanent. A rule that holds under a serial design still does.

      Examples:
        splitbrain shrink quickstart --seed 1 --runs 200 --out small.yaml
        splitbrain run small.yaml

      Exit status: 0 if a scenario was written; 2 if the run has no violation.
      """)

  @Argument(
    help: "A scenario file, or the name of a built-in scenario.",
    completion: .scenario)
  var scenario: String
  @OptionGroup var broken: BrokenRunOptions
  @Option(help: "Output format.") var format: OutputFormat = .text
  @Option(help: "Maximum number of runs.") var runs = 10_000
  @Option(help: "Write the scenario to this file instead of stdout.") var out: String?
  @Flag(help: "Also remove and change the strategy's options.") var simplifyStrategy = false
  @Flag(
    name: .customLong("for-ci"),
    help: "Write a file that fails while the bug exists. By default it expects the violation.")
  var isForCI: Bool = false
  @OptionGroup var cores: CoreOptions

  func validate() throws {
    if runs < 1 { throw ValidationError("--runs must be at least 1") }
  }

  func run() throws {
    var outputs = OutputPaths(reading: [scenario])
    try outputs.tryFiles(["--out": out])
    var shrinker = try broken.first(of: scenario) {
      try Shrinker(
        $0, seed: $1, check: broken.check, threads: cores.threads, store: broken.store ?? .memory)
    }
    shrinker.simplifiesStrategy = simplifyStrategy
    var progress = Progress(total: runs)
    progress.isTotalALimit = true
    shrinker.shrink(runs: runs, isInterrupted: { Terminal.isInterrupted }) { small, count in
      progress.advance(by: count, isFailure: false, "\(small.size): ")
    }
    progress.end()
    let first = shrinker.first
    var report = ShrinkReport(
      shrinker, file: scenario,
      replay: broken.replay(of: scenario, variant: first.scenario.variant, seed: first.seed))
    report.isForCI = isForCI
    let summary = report.summary(
      limit: Terminal.isInterrupted ? "interrupted" : "raise --runs")
    if let out { try WholeFile.write(report.document, to: out, backup: .always) }
    if format == .json {
      Terminal.out(report.json.text + "\n")
    } else if out != nil {
      Terminal.tell(summary + "\n" + report.conclusion.line(TextStyle()) + "\n")
    } else {
      Terminal.out(report.document)
      Terminal.error(summary)
    }
    if Terminal.isInterrupted {
      throw Status.ended(by: Terminal.interrupts.load(ordering: .relaxed))
    }
  }
}
