// Every scenario of a folder with the same seeds: what the catalogue and the presets have in common.

import ArgumentParser
import Foundation
import Splitbrain

/// Which seeds, and how their worlds run.
struct SeedOptions: ParsableArguments {
  @Option(help: "The first seed.") var seed: UInt64 = 1
  @Option(help: "Number of seeds for each scenario.") var seeds = 200
  @Option(
    name: .customLong("set"), help: "Override a key in every scenario: path=value. May be repeated."
  )
  var settings: [String] = []
  @OptionGroup var worlds: WorldOptions

  func validate() throws { try Self.validate(seeds) }

  /// As many as can wait in memory.
  static func validate(_ seeds: Int) throws {
    guard (1...SweepRequest.mostSeeds).contains(seeds) else {
      throw ValidationError("--seeds must be from 1 to \(SweepRequest.mostSeeds)")
    }
  }
}

/// The scenarios of a folder, and the seeds to run each of them with.
struct FolderSweep {
  /// One file.
  struct Entry {
    let path: String
    /// Its variants.
    let scenarios: [Scenario]
  }

  /// Every preset that the tool has, by name; of a folder, if there is one.
  static func presets(in folder: String?) throws -> [Entry] {
    if let folder { return try entries(in: folder) }
    return try entries(of: ShippedScenario.all.filter { $0.group == "presets" })
  }

  /// Loads built-in scenarios under the names that commands accept for them.
  static func entries(of shipped: [ShippedScenario]) throws -> [Entry] {
    try shipped.compactMap {
      // A file with the short name takes precedence over the built-in scenario.
      let name = ScenarioInput.isFile($0.name) ? $0.path : $0.name
      return try entry(name, text: $0.bytes)
    }
  }

  /// Every scenario file below a folder, by name.
  static func entries(in folder: String) throws -> [Entry] {
    let files = (FileManager.default.subpaths(atPath: folder) ?? [])
      .filter { $0.hasSuffix(".yaml") }.sorted()
    return try files.compactMap { file in
      let path = "\(folder)/\(file)"
      return try entry(path, text: (try? Scenario.contents(ofFile: path)) ?? [])
    }
  }

  /// Returns nil for a SQL scenario in a program without SQL, which can still list and run the others.
  private static func entry(_ path: String, text: @autoclosure () -> [UInt8]) throws -> Entry? {
    guard
      ScenarioInput.catalog.tableWorkload != nil || text().firstRange(of: "kind: sql".utf8) == nil
    else {
      Terminal.error("warning: \(path) is left out, because it needs the package trait SQL")
      return nil
    }
    return Entry(path: path, scenarios: try ScenarioInput.load(path, []))
  }

  private let entries: [Entry]
  private let options: SeedOptions

  /// The entries that are of some kind: those asked for, or all, by name.
  ///
  /// - Parameters:
  ///   - folder: Where they are from, for messages.
  ///   - kind: The kind, for messages: "preset".
  ///   - variant: The only variant to run.
  ///   - name: What a scenario of the kind is called by; nil for others.
  init(
    _ wanted: [String], of entries: [Entry], in folder: String, kind: String,
    _ options: SeedOptions, variant: String? = nil,
    name: (Scenario) -> String?
  ) throws {
    let all = entries.compactMap { entry in
      name(entry.scenarios[0]).map { (name: $0, entry: entry) }
    }
    if all.isEmpty {
      throw ValidationError("found no \(kind) in \(folder). Pass the right folder with --directory")
    }
    for word in wanted where !all.contains(where: { $0.name == word }) {
      throw ValidationError(unknownName(word, kind, among: all.map(\.name)))
    }
    let chosen = all.filter { wanted.isEmpty || wanted.contains($0.name) }
    // Overrides need to fit only the chosen scenarios.
    self.entries = try chosen.sorted { $0.name < $1.name }.map { _, entry in
      let scenarios =
        options.settings.isEmpty && variant == nil
        ? entry.scenarios : try ScenarioInput.load(entry.path, options.settings, variant: variant)
      return Entry(path: entry.path, scenarios: scenarios)
    }
    self.options = options
  }

  /// Runs all, each file's variants in the order of the seeds, and prints the table that they make.
  ///
  /// - Throws: The status to exit with: interrupted, a bug of ours, or not all as it should be.
  func run<Table: RunTable>(into table: Table, print: (Table) -> Void) throws {
    Terminal.catchInterrupt()
    var table = table
    table.flags = TableFlags(settings: options.settings, store: options.worlds.chosenStore)
    var done = 0
    var failed = false
    let work = entries.flatMap { entry in
      entry.scenarios.flatMap { scenario in
        (0..<UInt64(options.seeds)).map {
          (entry.path, Job(scenario: scenario, seed: options.seed &+ $0))
        }
      }
    }
    var progress = Progress(total: work.count)
    var run = options.worlds.run
    // These tables show verdicts only.
    run.probesRecovery = false
    Sweep(work.map(\.1), run).run(
      threads: options.worlds.cores.threads, isInterrupted: { Terminal.isInterrupted }
    ) { job, result in
      let path = work[done].0
      done += 1
      switch result {
      case .failure(let error):
        failed = true
        Terminal.error("\(path): \(job.complaint(error))")
      case .success(let result): table.add(result.run, of: job.scenario, path: path)
      }
      progress.advance(isFailure: (try? result.get()) == nil, "\(job.scenario.name): ")
    }
    progress.end()
    if done > 0 { print(table) }
    try Terminal.endIfInterrupted(after: done, of: work.count)
    for complaint in table.complaints { Terminal.error(complaint) }
    if failed || !table.complaints.isEmpty { throw Status.ourBug }
    if table.verdict != .holds { throw Status.of(table.verdict) }
  }
}
