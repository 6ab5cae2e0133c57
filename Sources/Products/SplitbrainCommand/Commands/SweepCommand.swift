// splitbrain sweep: many seeds whose results stay in a file, on one machine or on many.

import Storage
import ArgumentParser
import Foundation
import Splitbrain

struct SweepCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "sweep",
    abstract: "Run many seeds or random faults, and shrink the first failure.",
    discussion: """
      --swarm makes it a chaos run. The report shows the first failure in a small form, with the \
      command that replays it.

      With --out, every result is saved in a SQLite file. After an interruption, --resume continues the sweep and \
      produces the same file as an uninterrupted one.

      --shard splits a sweep over machines, and `merge` combines the files. --shard auto reads the \
      shard number from Slurm, AWS Batch, GitLab or CircleCI. --shard auto/8 also works in a \
      Kubernetes job or in part of a job array.

      Examples:
        splitbrain sweep quickstart --seeds 10 --swarm
        splitbrain sweep quickstart --seeds 100 --out results.db
        splitbrain sweep quickstart --seeds 200 --out results.db --resume
        splitbrain results results.db
        splitbrain sweep scenario.yaml --seeds 20 --swarm --checks-only --out swarm.db

      Exit status: as for `run`, over all runs in the file. With --shard it is 0 once the shard is \
      complete, and `merge` reports the outcome.
      """)

  @Argument(
    help: "A scenario file, or the name of a built-in scenario.",
    completion: .scenario)
  var scenario: String
  @Option(help: "The first seed. Default: the scenario's seed.") var seed: UInt64?
  @Option(
    help:
      "Number of seeds over all shards. Default: 1,000, or the file's with --resume."
  )
  var seeds: Int?
  @Option(
    name: [.customShort("o"), .customLong("out")],
    help: .init("Save the results in this SQLite file.", valueName: "out"))
  var file: String?
  private var out: String { file ?? SweepRequest.memory }
  @Flag(help: "Continue the sweep if the file exists.") var resume = false
  @Option(help: "Run one shard, such as 3/8. auto and auto/8 ask the batch system.")
  var shard: String?
  @Flag(
    help: """
      Draw faults for each seed, and check the rules and the strategy's guarantees. With a \
      built-in workload, also draw regions, latencies, clients and tuning.
      """)
  var swarm = false
  @Flag(
    help: """
      Like --swarm, but revisit runs that reached a rare protocol state and add faults there.
      """)
  var guided = false
  @OptionGroup var repetitions: RepetitionOptions
  @Option(help: "Run only this variant.") var variant: String?
  @OptionGroup var overrides: OverrideOptions
  @OptionGroup var nodes: NodeOptions
  @Option(
    help: "Write the HTML report of `results --html` to this file.",
    completion: .file(extensions: ["html"])) var html: String?
  @OptionGroup var depth: DetailOptions
  @OptionGroup var output: ReportOptions
  @OptionGroup var worlds: WorldOptions

  func validate() throws {
    try SeedOptions.validate(seeds ?? 1)
    if file == nil, resume || shard != nil {
      throw ValidationError("\(resume ? "--resume" : "--shard") requires --out")
    }
    if html != nil, shard != nil {
      throw ValidationError("--html needs all shards. Merge them, and use results --html")
    }
    if guided, shard != nil {
      throw ValidationError(
        "--guided cannot be combined with --shard. Give each machine a different --seed"
      )
    }
  }

  func run() throws {
    let part = try shard.map { text throws -> Shard in
      do { return try Shard(text, ProcessInfo.processInfo.environment) } catch {
        throw ValidationError("\(error)")
      }
    }
    var outputs = OutputPaths(reading: [scenario])
    try outputs.tryFiles(["--out": self.file, "--html": html])
    let scenarios = try ScenarioInput.load(scenario, overrides.settings, variant: variant)
    Terminal.warn(of: scenarios)
    Terminal.catchInterrupt()
    let (file, campaign) = try ResultsInput.carryOut(on: out) {
      let file = try open(scenarios)
      return (file, try Campaign(scenarios, into: file, part: part ?? .whole))
    }
    try carryOut(campaign, file)
    if let html { try ResultsCommand.writePage(of: file, to: html) }
    guard let part else {
      return try ResultsCommand.show(
        file, as: output.format, color: output.colors.color, details: depth.details,
        shrunk: output.format == .json ? nil : shrinkFirstFailure(in: file, of: scenarios))
    }
    if output.format == .json {
      let json = ResultsReport.json(of: part, in: file, seedsRun: campaign.seedsLeft)
      return Terminal.out(json.text + "\n")
    }
    Terminal.tell(
      "\(out): shard \(part) is complete, \(grouped(campaign.seedsLeft)) seeds were run now\n")
  }

  /// The report is complete without the small form, so an error only gets a warning.
  private func shrinkFirstFailure(in file: ResultsFile, of designs: [Scenario]) -> ShrunkFailure? {
    do {
      return try ShrunkFailure(firstOf: file, designs, threads: worlds.cores.threads) {
        Terminal.isInterrupted
      }
    } catch {
      Terminal.error("warning: the first failure could not be shrunk: \(error.reasonOfFailure)")
      return nil
    }
  }

  /// The file, with this sweep as its plan.
  private func open(_ scenarios: [Scenario]) throws -> ResultsFile {
    guard try resume || ResultsFile.isEmpty(out) else {
      throw ValidationError("\(out) already exists. Pass --resume to continue it")
    }
    var request = SweepRequest(scenarios, file: scenario, tool: ToolVersion.text)
    request.settings = try ScenarioInput.expanded(overrides.settings, variant: variant)
    request.search = guided ? .guided : swarm ? .swarm : .plain
    (request.firstSeed, request.seeds) = (seed, seeds)
    request.programs = NodeOptions.hashes(of: scenarios)
    do { return try request.open(out) } catch let refusal as SweepRequest.Refusal {
      throw ValidationError(refusal.description)
    }
  }

  private func carryOut(_ campaign: Campaign, _ file: ResultsFile) throws {
    var progress = Progress(total: campaign.seedsLeft * file.plan.designs.count)
    var failure: (any Error)?
    var options = worlds.run
    options.probesRecovery = !repetitions.checksOnly
    options.progress = progress.ofLongRuns
    try ResultsInput.carryOut(on: out) {
      try campaign.run(
        options, threads: worlds.cores.threads, isInterrupted: { Terminal.isInterrupted }
      ) { job, result in
        switch result {
        case .failure(let error):
          failure = failure ?? error
          Terminal.error("\(scenario): \(job.complaint(error))")
        case .success(let run):
          for complaint in run.complaints { Terminal.error(complaint) }
          if !run.complaints.isEmpty { failure = failure ?? Status.ourBug }
        }
        progress.advance(isFailure: (try? result.get().isAsExpected) != true)
      }
    }
    progress.end()
    if Terminal.isInterrupted, self.file != nil {
      Terminal.error("\(out) has the finished runs. Pass --resume to continue")
    }
    try Terminal.endIfInterrupted(after: file.count(), of: file.plan.runs)
    if failure != nil { throw Status.ourBug }
  }
}

/// Files of results as every subcommand reads them.
enum ResultsInput {
  /// Does something with a file; exits with 65 if it does not fit, and with 70 if runs contradict each other.
  static func carryOut<Result>(on path: String, _ body: () throws -> Result) throws -> Result {
    do { return try body() } catch let unfit as ResultsFile.Unfit {
      Terminal.error("\(path):1:1: \(unfit)")
      throw Status.badInput
    } catch let error as SQLiteError {
      Terminal.error("\(path):1:1: \(ResultsFile.Unfit(damage: error.message))")
      throw Status.badInput
    } catch let contradiction as ResultsFile.Contradiction {
      Terminal.error("\(path): \(contradiction)")
      throw Status.ourBug
    }
  }

  static func open(_ path: String) throws -> ResultsFile {
    try carryOut(on: path) { try ResultsFile(path: path) }
  }
}
