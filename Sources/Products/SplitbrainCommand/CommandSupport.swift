// The parts of `splitbrain run` that `splitbrain-live run` shares: loading a scenario, output paths, streams and exit statuses.

import Foundation
import ArgumentParser
import Splitbrain

/// The command line's conventions, for another executable of this package.
package enum CommandSupport {
  /// Prepares the streams, and makes Ctrl-C set `interruption` instead of ending the process.
  package static func prepare() {
    Terminal.prepare()
    OutputPaths.protectFiles()
    Terminal.catchInterrupt()
  }

  /// The exit status for a signal that asked the process to end; nil if none did.
  package static var interruption: ExitCode? {
    Terminal.isInterrupted ? Status.ended(by: Terminal.interrupts.load(ordering: .relaxed)) : nil
  }

  package static func out(_ text: String) { Terminal.out(text) }
  package static func error(_ text: String) { Terminal.error(text) }

  /// The columns of stderr, or 80 if it is no terminal.
  package static var errorWidth: Int { Terminal.width(of: STDERR_FILENO) ?? 80 }

  package static let badInput = Status.badInput
  package static let internalError = Status.ourBug
  package static func status(of verdict: Validity) -> ExitCode { Status.of(verdict) }
  package static func status(of failure: FileFailure) -> ExitCode { Status.of(failure) }

  /// Loads a file or a built-in scenario. Prints its errors, and throws their exit status.
  package static func load(
    _ path: String, settings: [String], variant: String?, edit: Scenario.Edit = { $1 }
  ) throws
    -> [Scenario]
  {
    try ScenarioInput.load(path, settings, variant: variant, edit: edit)
  }

  /// Throws if `--out` or `--html` cannot be written, or would overwrite an input.
  package static func checkOutputs(out: String?, html: String?, inputs: [String]) throws {
    var outputs = OutputPaths(reading: inputs)
    try outputs.tryFolders(["--out": out])
    try outputs.tryFiles(["--html": html])
  }

  /// Removes the output folders that this process has created, if they are empty.
  package static func removeEmptyFolders() { NewFiles.removeEmptyFolders() }

  /// Throws if a folder has a file of the user's under one of the names.
  package static func requireFree(_ names: [String], in folder: String) throws {
    try OutputFolder(folder).requireFree(names)
  }

  /// The same for the names of the files of some runs.
  package static func requireFreeNames(for scenarios: [Scenario], seed: UInt64?, in folder: String)
    throws
  {
    try runFolders(scenarios, folder).requireFreeNames(
      for: scenarios.map { Job(scenario: $0, seed: seed ?? $0.seed) })
  }

  /// Writes files that belong together, by name, and lists them as generated.
  package static func write(_ files: [String: String], to path: String) throws {
    let folder: OutputFolder = OutputFolder(path)
    defer { folder.save() }
    try folder.write(files.sorted(by: <).map { ($0.key, Array($0.value.utf8)) })
  }

  private static func runFolders(_ scenarios: [Scenario], _ folder: String) -> RunFolders {
    RunFolders(
      out: folder, .jsonLines, databases: nil, scenarios, among: scenarios, manySeeds: false)
  }

  /// Writes the history, report and JSON of each run, as `run --out` does.
  package static func write(_ runs: [Run], of scenarios: [Scenario], to folder: String) throws {
    let folders: RunFolders = runFolders(scenarios, folder)
    defer { folders.save() }
    for run in runs { try folders.write(run, replay: "") }
  }
}
