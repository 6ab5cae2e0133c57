// The time of the library's calls on the applications in Benchmarks/realistic. realistic.py times the commands that they correspond to.

import Foundation
import Splitbrain

enum RealisticCost {
  /// The variable `scale` for 200 and for 100,000 rows.
  private static let scales: [Int] = [1, 500]
  private static let folder: URL = URL(filePath: #filePath).deletingLastPathComponent()
    .appending(path: "../../realistic")

  static func run() async throws {
    for name in ["clinic", "league"] {
      print("realistic, \(name): CPU seconds on 200 and on 100,000 rows")
      try await measure("loading", on: name) { _, _ in }
      try await measure("run, three designs", on: name) { all, _ in
        for design in all { _ = try await design.run() }
      }
      try await measure("run, one design with its fix", on: name) { _, crdt in
        _ = try await crdt.run().fix()
      }
      try await measure("searchConflicts, one design", on: name) { _, crdt in
        _ = try await crdt.searchConflicts()
      }
      try await measure("sweep, 12 runs", on: name) { all, _ in
        for design in all { _ = try await design.sweep(seeds: 1...4) }
      }
      try await measure("shrink", on: name) { _, crdt in _ = try await crdt.shrink() }
    }
  }

  /// Each time includes the loading of the file, as that of a command does.
  private static func measure(
    _ title: String, on application: String,
    _ job: (_ designs: [Scenario], _ crdt: Scenario) async throws -> Void
  ) async throws {
    var times: [String] = []
    for scale in scales {
      let start: Double = cpuSeconds()
      let designs: [Scenario] = try Scenario.load(
        path: folder.appending(path: "\(application).yaml").path,
        overrides: ["workload.variables.scale=\(scale)"])
      guard let crdt = designs.first(where: { $0.variant == "crdt" }) else {
        preconditionFailure("\(application) has no design named crdt")
      }
      try await job(designs, crdt)
      times.append(fixed(cpuSeconds() - start, 1))
    }
    print("  \(title): \(times.joined(separator: ", "))")
  }
}
