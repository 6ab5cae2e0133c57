// The command line of splitbrain-live.

import Analysis
import ArgumentParser
import Checking
import Foundation
import Recordings
import Reports
import Running
import ScenarioFile
import Simulation
import SplitbrainCommand
import Support

/// The whole command line.
package struct LiveCommand: ParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "splitbrain-live",
    abstract: "Run a scenario or your own program on real PostgreSQL or etcd servers.",
    version: ToolVersion.text,
    subcommands: [LiveRunCommand.self, ExecCommand.self, FaultCommand.self, WaitCommand.self])

  /// The environment with which the tool was started.
  static let environment: [String: String] = ProcessInfo.processInfo.environment

  package init() {}

  package static func start() {
    Janitor.takeRole(CommandLine.arguments)
    // libpq takes defaults from these variables, including the address of a server.
    for name in environment.keys where name.hasPrefix("PG") {
      unsetenv(name)
    }
    CommandSupport.prepare()
    ReplayLine.$tool.withValue("splitbrain-live") { main() }
  }
}

struct LiveRunCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run",
    abstract: "Run a scenario on throwaway servers, and compare the result with the simulation.",
    discussion: """
      The strategy must be one of the presets \(Product.names). The servers run on 127.0.0.1 in a \
      temporary folder, behind a proxy that adds the scenario's delays and partitions. No existing \
      database is contacted.

      Examples:
        splitbrain-live run pglogical --variant beyond
        splitbrain-live run small.yaml --bin-dir /opt/postgresql-18/bin

      Exit status: 3 if the real run differs from the prediction. Otherwise as for `splitbrain run`: \
      0 if all guarantees and expectations hold, 1 if one is violated, 2 if a check is inconclusive. \
      65 if the scenario is refused, 69 if a server or libpq is not installed, 70 if a server fails.
      """)

  enum Format: String, ExpressibleByArgument, CaseIterable { case text, json }

  private static let differs = ExitCode(3)

  @Argument(
    help: "A scenario file, or the name of a built-in scenario.",
    completion: .file(extensions: ["yaml", "yml"]))
  var scenario: String
  @Option(help: "Run only this variant.") var variant: String?
  @Option(help: "The seed of the clients and faults. Default: the scenario's seed.")
  var seed: UInt64?
  @OptionGroup var overrides: OverrideOptions
  @Option(help: "Output format. json prints one line for each variant.") var format = Format.text
  @Flag(help: "Print every check, counterexample and metric instead of the summary.")
  var details = false
  @Option(help: "Write an HTML report.", completion: .file(extensions: ["html"])) var html: String?
  @Option(help: "Write each real run's history, report and JSON to this folder.") var out: String?
  @Option(
    help: "A folder with the servers' programs, instead of PATH. May be repeated.",
    completion: .directory)
  var binDir: [String] = []
  @Option(
    help: """
      Withhold latencies if over 1 % of the timers fire later than this, such as 10ms. Default: 5 % \
      of the shortest round trip between regions, and at least 2ms.
      """,
    transform: { text in
      let setting = Setting(.scalar(text, quoted: false))
      guard let duration = Quantity.duration(setting, "", Problems()) else {
        throw ValidationError("expected a duration such as 10ms")
      }
      return duration
    })
  var maxLateness: Duration?

  func run() throws {
    do {
      try compareAll()
    } catch {
      throw LiveCommand.report(error, scenario: scenario, settings: overrides.settings)
    }
  }

  private func compareAll() throws {
    let scenarios = try CommandSupport.load(
      scenario, settings: overrides.settings, variant: variant,
      edit: { Scenario.keepingDialect(of: $1) })
    let inputs = [scenario] + scenarios.flatMap(\.sqlFiles).map(\.file)
    try CommandSupport.checkOutputs(out: out, html: html, inputs: inputs)
    if let out { try CommandSupport.requireFreeNames(for: scenarios, seed: seed, in: out) }
    let plans = try LivePlan.all(scenarios)
    var results: [LiveComparison] = []
    for plan in plans {
      for warning in plan.scenario.warnings {
        CommandSupport.error("\(plan.scenario.title): \(warning)")
      }
      let result = try compare(plan)
      let separator = results.isEmpty ? "" : "\n"
      CommandSupport.out(
        format == .json ? result.json.line + "\n" : separator + result.text(details: details))
      results.append(result)
    }
    if let out { try CommandSupport.write(results.map(\.real.run), of: scenarios, to: out) }
    if let html {
      let command = ReplayLine.text(typed: Array(CommandLine.arguments.dropFirst()))
      try WholeFile.write(LiveComparison.page(results, command: command), to: html)
    }
    if results.contains(where: { $0.status == .differs }) { throw Self.differs }
    let verdict = results.map(\.real.run.verdict).max() ?? .unknown
    if verdict != .holds { throw CommandSupport.status(of: verdict) }
  }

  private func compare(_ plan: LivePlan) throws -> LiveComparison {
    let scenario = plan.scenario
    var options = RunOptions()
    (options.store, options.checksInvariants, options.predictsLiveRun) = (.memory, false, true)
    let prediction = try SimulatedRun(scenario, seed: seed ?? scenario.seed, options).recording
    let began = Date()
    var live = try LiveRun(plan, like: prediction, programs: Programs(given: binDir))
    let seconds = Date().timeIntervalSince(began)
    let limit = maxLateness ?? plan.tolerableLateness
    let withheld: String? =
      if plan.isLockstep(like: prediction) {
        "the script ran in lockstep, not in real time"
      } else if live.lateness > limit {
        "1 % of the timers fired \(timeText(live.lateness.seconds)) late or more, and the limit is "
          + timeText(limit.seconds)
          + ". Use an idle machine or fewer clients, or raise --max-lateness"
      } else { nil }
    live.recording.clients.withholdsLatencies = withheld != nil
    return LiveComparison(
      scenario, system: live.system,
      real: (
        try Run(analyzing: live.recording, of: scenario, wallSeconds: seconds), live.recording
      ),
      predicted: (try Run(analyzing: prediction, of: scenario), prediction),
      lateness: live.lateness, withheld: withheld, procedure: live.procedure)
  }
}

extension LiveCommand {
  private static let notInstalled: ExitCode = ExitCode(69)

  /// Prints an error, and returns its exit status.
  static func report(_ error: any Error, scenario: String, settings: [String]) -> any Error {
    if ((error as? ExitCode)?.rawValue ?? .max) > 3 { CommandSupport.removeEmptyFolders() }
    if let interruption = CommandSupport.interruption {
      CommandSupport.error("interrupted")
      return interruption
    }
    switch error {
    case is ExitCode, is ValidationError: return error
    case let failure as FileFailure:
      CommandSupport.error(failure.description)
      return CommandSupport.status(of: failure)
    case LiveError.refused(let problems):
      let refusal = ScenarioError(file: scenario, problems: problems, overrides: settings)
      CommandSupport.error(refusal.description)
      return CommandSupport.badInput
    case LiveError.missing(let line):
      CommandSupport.error("splitbrain-live: \(line)")
      return Self.notInstalled
    default: CommandSupport.error("splitbrain-live: \(error)")
    }
    return CommandSupport.internalError
  }
}

extension Scenario {
  /// Keeps a preset from selecting PostgreSQL's dialect. In that dialect the servers get the schema's own text, which can be MySQL's.
  /// SQLite's dialect needs no gap here, because the real servers show the races that it lacks.
  fileprivate static func keepingDialect(of tree: Setting) -> Setting {
    guard let workload = tree["workload"], workload["kind"]?.scalarText == "sql",
      workload["dialect"]?.scalarText != "postgresql", workload["isolation"] == nil
    else { return tree }
    return tree.with("workload", workload.with("isolation", .word("serial")))
  }
}
