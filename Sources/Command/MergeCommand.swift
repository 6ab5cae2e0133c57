// splitbrain merge: the parts of a sweep as one file.

import ArgumentParser
import Foundation
import Splitbrain

struct MergeCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "merge",
    abstract: "Merge the results files of a sharded sweep.",
    discussion: """
      The files may overlap, and a merged file can be merged again. All files must come from the \
      same scenario, settings and build of the tool. Missing runs are reported, and \
      `sweep --resume` completes them.

      Examples:
        splitbrain sweep quickstart --seeds 100 --shard 1/2 --out part1.db
        splitbrain sweep quickstart --seeds 100 --shard 2/2 --out part2.db
        splitbrain merge part*.db --out all.db

      Exit status: as for `run`, over all runs; 2 if runs are missing; 70 if two files disagree \
      about the same run.
      """)

  @Argument(
    help: "Results files written by `sweep`.", completion: .file(extensions: ["db"]))
  var parts: [String]
  @Option(name: .shortAndLong, help: "The merged file. Runs that it already has are retained.")
  var out: String

  func run() throws {
    var outputs = OutputPaths(reading: parts)
    try outputs.tryFiles(["--out": out])
    let files = try parts.map(ResultsInput.open)
    let isNew = try ResultsFile.isEmpty(out)
    let existing = isNew ? nil : try ResultsInput.open(out)
    // Validate every part before the first write, so that a refused merge changes nothing.
    var plan = (existing ?? files[0]).plan
    for file in files {
      plan = try ResultsInput.carryOut(on: file.path) { try plan.merging(file.plan) }
    }
    let all = try existing ?? ResultsFile(creating: out, files[0].plan)
    do {
      for file in files {
        try ResultsInput.carryOut(on: file.path) { try all.merge(file) }
      }
    } catch {
      // A file of some parts would look like one of all.
      if isNew { try? FileManager.default.removeItem(atPath: out) }
      throw error
    }
    try ResultsCommand.show(all)
  }
}
