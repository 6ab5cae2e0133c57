// splitbrain run: one scenario, one or many seeds.

import ArgumentParser
import Foundation
import Splitbrain

struct RunCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run",
    abstract: "Run a scenario and report violations, lost writes and metrics.",
    discussion: """
      Runs every design of the scenario with the same clients and faults. The examples use the \
      built-in quickstart scenario and the file that `init` writes.

      Examples:
        splitbrain run quickstart
        splitbrain run quickstart --seeds 20
        splitbrain run quickstart --html report.html
        splitbrain run scenario.yaml --set duration=20s --set network.scale=2

      Exit status: 0 if all rules, guarantees and expectations hold; 1 if one is violated, if a \
      short search finds a conflict, or if no design meets the requirements; 2 if a check is \
      inconclusive.
      """)

  @Argument(
    help: "A scenario file, or the name of a built-in scenario.",
    completion: .scenario)
  var scenario: String
  @Option(help: "The seed. Default: the scenario's seed.") var seed: UInt64?
  @Option(help: "Number of seeds, starting at --seed.") var seeds: Int?
  @OptionGroup var worlds: WorldOptions
  @Option(help: "Output format. json prints one line for each run, then a summary line.")
  var format = RunFormat.text
  @Flag(
    help:
      "Also print every check, counterexample and metric. With json and one seed, add a line for each design's fixes."
  )
  var details = false
  @Flag(
    name: .shortAndLong,
    help: "Print only failures, and no progress.")
  var quiet = false
  @OptionGroup var colors: ColorOptions
  @Option(
    help: "Write each run's history, report, JSON, lost writes and nodes' inputs to this folder.")
  var out: String?
  @Option(
    help: "Format of the histories in --out. Elle and Knossos read edn. Default: jsonl."
  )
  var historyFormat: HistoryFormat?
  @Option(
    help: """
      Write each region's SQLite database to this folder, with a subfolder for each variant \
      and seed if there are several.
      """)
  var keepDatabases: String?
  @OptionGroup var overrides: OverrideOptions
  @OptionGroup var nodes: NodeOptions
  @OptionGroup var workers: WorkerOptions
  @Option(help: "Run only this variant.") var variant: String?
  @Flag(help: "Run in two processes and compare every event and message.")
  var verifyDeterminism = false
  @Option(
    help:
      "Number of messages that --verify-determinism compares. Default: 100,000."
  )
  var messages: Int?
  @Flag(help: "Check only what clients saw, without the true version order.")
  var blackBox = false
  @OptionGroup var repetitions: RepetitionOptions
  @Flag(help: "Exit with status 1 if any design misses a requirement, and 2 if one is unknown.")
  var enforceRequirements = false
  @OptionGroup(title: "Report files") var files: ReportFiles
  @Option(
    help: .init(
      "Write the digest after every event to this file, and the messages beside it.",
      visibility: .hidden))
  var trail: String?
  @Option(help: .init("Print what happened at event N and before.", visibility: .hidden))
  var describeEvent: Int?
  @Flag(help: .init("Print only each run's digest, and check nothing.", visibility: .hidden))
  var digests: Bool = false

  func validate() throws {
    try SeedOptions.validate(seeds ?? 1)
    if let historyFormat, !HistoryFormat.written.contains(historyFormat) {
      let names = HistoryFormat.allValueStrings.joined(separator: ", ")
      throw ValidationError("--history-format must be one of \(names)")
    }
    if historyFormat != nil, out == nil {
      throw ValidationError("--history-format requires --out")
    }
    for (option, path) in files.ofOneSeed where path != nil && (seeds ?? 1) > 1 {
      throw ValidationError("\(option) works with only one seed")
    }
    if (seeds ?? 1) > 1, verifyDeterminism || trail != nil {
      throw ValidationError("--verify-determinism works with only one seed")
    }
    if let messages {
      guard messages >= 0 else { throw ValidationError("--messages must not be negative") }
      guard verifyDeterminism || trail != nil else {
        throw ValidationError("--messages requires --verify-determinism")
      }
    }
    if verifyDeterminism, enforceRequirements {
      throw ValidationError("--verify-determinism cannot be combined with --enforce-requirements")
    }
    if verifyDeterminism,
      !format.isText || !files.isEmpty || out != nil || keepDatabases != nil
    {
      throw ValidationError("--verify-determinism cannot be combined with --format or output files")
    }
  }

  private var options: RunOptions {
    var options = worlds.run
    options.blackBox = blackBox
    // With --quiet, the text of several seeds is only about failures.
    let showsMetrics = !quiet || (seeds ?? 1) == 1 || !format.isText || out != nil || !files.isEmpty
    options.probesRecovery = showsMetrics && !repetitions.checksOnly
    options.recordsProcessInputs = out != nil
    options.keepsTrail = trail != nil || verifyDeterminism
    options.describe = describeEvent.map(Determinism.described)
    return options
  }

  /// How to run this again, but for the seed.
  private var replay: String { replay(variant) }

  private func replay(_ variant: String?) -> String {
    ReplayLine.text(
      scenario,
      overrides.settings.flatMap { ["--set", $0] } + (variant.map { ["--variant", $0] } ?? [])
        + (blackBox ? ["--black-box"] : []) + (repetitions.checksOnly ? ["--checks-only"] : []))
  }

  func run() throws { try workers.attaching { _ in try runScenarios() } }

  private func runScenarios() throws {
    var outputs = OutputPaths(reading: [scenario])
    try outputs.tryFolders(["--out": out, "--keep-databases": keepDatabases])
    try outputs.tryFiles(files.named)
    let (scenarios, all) = try ScenarioInput.read(
      scenario, overrides.settings, variants: variant.map { [$0] } ?? []
    ) {
      try Repository.write($0.annotations, to: files.sarif)
    }
    if enforceRequirements, scenarios.allSatisfy(\.requirements.isEmpty) {
      throw ValidationError("--enforce-requirements needs a scenario with requirements:")
    }
    Terminal.warn(of: scenarios)
    let folders = RunFolders(
      out: out, historyFormat ?? .jsonLines, databases: keepDatabases, scenarios, among: all,
      manySeeds: (seeds ?? 1) > 1)
    defer { folders.save() }
    var options = self.options
    options.keepDatabases = folders.databaseFolder
    let first = seed ?? scenarios[0].seed
    if verifyDeterminism {
      try Determinism.verify(
        scenarios, file: scenario, overrides.settings, seed: first, messages: messages ?? 100_000,
        options)
      return
    }
    let jobList: [Job] = Job.searched(
      scenarios, seeds: (0..<UInt64(seeds ?? 1)).map { first &+ $0 }
    ) {
      Terminal.isInterrupted
    }
    if digests {
      return try Determinism.printDigests(of: jobList, options, threads: worlds.cores.threads)
    }
    let source = Provenance(
      file: scenario, isFile: ScenarioInput.isFile(scenario), settings: overrides.settings,
      scenarios, seed: first, seeds: seeds ?? 1, replayOf: { replay($0) })
    try folders.requireFreeNames(for: jobList)
    try carryOut(jobList, options, folders, source)
  }

  private func carryOut(
    _ jobList: [Job], _ options: RunOptions, _ folders: RunFolders, _ source: Provenance
  ) throws {
    Terminal.catchInterrupt()
    var report = SweepReport(keepsSamples: files.needsSamples || format.needsSamples)
    report.enforcesRequirements = enforceRequirements
    var pages = ReportWriter(files, source)
    var own = format.ownReport
    var trails: [UInt64] = []
    var options = options
    let sent = WireRecord(most: messages ?? .max)
    if trail != nil { options.objectionToMessage = { sent.keep($0) } }
    var designs: [(scenario: Scenario, run: Run)] = []
    let manySeeds = (seeds ?? 1) > 1
    var progress = Progress(total: quiet ? 0 : jobList.count)
    if !quiet { options.progress = progress.ofLongRuns }
    var failure: (any Error)?
    try Sweep(jobList, options).run(
      threads: worlds.cores.threads,
      isInterrupted: { Terminal.isInterrupted }
    ) { job, result in
      switch result {
      case .failure(let error as FileFailure): throw error
      case .failure(is CancellationError): return
      case .failure(let error):
        failure = failure ?? error
        Terminal.error("\(scenario): \(job.complaint(error))")
      case .success(let result):
        report.add(result.run)
        pages.add(result.run)
        own?.add(result.run)
        trails += result.trail
        for line in result.described { Terminal.out(line + "\n") }
        let isOnlyDesign: Bool = source.scenarios.count == 1
        try show(isOnlyDesign ? result.run.asOnlyDesign : result.run, result.processInputs, folders)
        if !manySeeds { designs.append((job.scenario, result.run)) }
      }
      progress.advance(isFailure: (try? result.get().run.verdict) != .holds)
    }
    progress.end()
    let showsFixes: Bool = format.isText || files.html != nil || files.writeFix != nil || details
    var isLong: Bool = false
    /// Tells the verdict before a long search for fixes, and then its progress.
    func whenLong(tried: Int) {
      guard !quiet else { return }
      if !isLong {
        Progress.tellOnce(self.report(of: designs.map { ($0.run, nil) }, source).conclusion)
      }
      isLong = true
      Progress.tell("Searching for a fix: \(Phrase.count(tried, "change")) tried")
    }
    let searches: [FixSearch?] =
      showsFixes && !Terminal.isInterrupted
      ? FixSearch.all(
        for: designs, threads: worlds.cores.threads,
        whenLong: format.isText ? whenLong : nil
      ) { Terminal.isInterrupted }
      : designs.map { _ in nil }
    if isLong { Progress.tell("") }
    let shown = zip(designs, searches).map { (run: $0.run, search: $1) }
    // A file of half the runs would look like one of all.
    let single: RunReport = self.report(of: shown, source)
    if !Terminal.isInterrupted { try pages.write(report, single, shown) }
    switch format {
    case .text: conclude(report, manySeeds ? nil : single)
    case .json:
      for (run, search) in shown where details {
        guard let search, let fixes = FixReport(search, after: run) else { continue }
        Terminal.out(fixes.json.line + "\n")
      }
      Terminal.out(report.json(planned: jobList.count).line + "\n")
    case .whole(let format) where format.name == "markdown":
      if !Terminal.isInterrupted { Terminal.document(pages.markdown(report, single)) }
    case .whole(let format):
      if !Terminal.isInterrupted { Terminal.document(format.text(report, source)) }
    case .own:
      if let own, !Terminal.isInterrupted { Terminal.document(own.text) }
    }
    Terminal.annotate(report.annotations(source))
    if let trail { try Determinism.write(trails, sent, to: trail) }
    try Terminal.endIfInterrupted(after: report.runs, of: jobList.count)
    for complaint in report.complaints { Terminal.error(complaint) }
    if !report.complaints.isEmpty || failure != nil { throw Status.ourBug }
    if report.status != .holds { throw Status.of(report.status) }
  }

  private func report(of designs: [(run: Run, search: FixSearch?)], _ source: Provenance)
    -> RunReport
  {
    var report = RunReport(designs, replay: replay, about: source.about)
    (report.enforcesRequirements, report.omitsPassed) = (enforceRequirements, quiet)
    return report
  }

  /// Prints the report of the one seed, or else that of all runs.
  private func conclude(_ all: SweepReport, _ single: RunReport?) {
    if quiet, all.verdict == .holds, all.requirementsVerdict == .holds { return }
    Terminal.out(colors.color) {
      let style: TextStyle = .report(width: Terminal.width, isColored: $0, showsDetails: details)
      return single?.text(style) ?? all.text(replay: replay, style)
    }
  }

  private func show(_ run: Run, _ inputs: [ProcessInput], _ folders: RunFolders) throws {
    if case .json = format { Terminal.out(JSONReport.object(run).line + "\n") }
    var saved = run
    saved.source = RunSource(file: scenario, settings: overrides.settings, blackBox: blackBox)
    try folders.write(saved, replay: replay, inputs)
  }
}
