// Opens the results file of a sweep, for the command line and for the library. A file that has runs is continued.

import Recordings
import Running
import ScenarioFile
import Simulation

/// What to sweep. The seeds that it leaves open come from the file, if that exists.
package struct SweepRequest {
  package static let mostSeeds: Int = 1_000_000
  /// The path of results that stay in memory.
  package static let memory: String = ":memory:"

  package let scenarios: [Scenario]
  /// The scenario's file, for replay commands.
  package let file: String
  /// The build of the tool. A file takes only the runs of one build.
  package let tool: String
  /// The overrides with which the scenarios were read.
  package var settings: [String] = []
  package var search: SweepPlan.Search = .plain
  package var firstSeed: UInt64?
  package var seeds: Int?
  package var programs: [(name: String, hash: String)] = []

  /// A request that no file could satisfy.
  package struct Refusal: Error, CustomStringConvertible {
    package let description: String
  }

  package init(_ scenarios: [Scenario], file: String, tool: String) {
    self.scenarios = scenarios
    self.file = file
    self.tool = tool
  }

  /// Returns the file at a path, with this sweep as its plan.
  package func open(_ path: String) throws -> ResultsFile {
    if search != .plain, scenarios.contains(where: { $0.duration < .milliseconds(100) }) {
      throw Refusal(description: "a swarm needs a duration of at least 100ms")
    }
    let old: ResultsFile? = try ResultsFile.isEmpty(path) ? nil : ResultsFile(path: path)
    let first: UInt64 = firstSeed ?? old?.plan.firstSeed ?? scenarios[0].seed
    let seeds: Int =
      seeds ?? old.map { first < $0.plan.last ? Int($0.plan.last - first) + 1 : 1 } ?? 1_000
    guard first <= UInt64(Int64.max) - UInt64(seeds) + 1 else {
      throw Refusal(description: "seeds must be below 2^63, the limit of SQLite integers")
    }
    var plan = SweepPlan(
      scenarios, file: file, settings: settings, search: search, tool: tool,
      sample: try path == Self.memory ? "" : sample(), firstSeed: first, seeds: seeds)
    plan.addPrograms(programs)
    guard let old else { return try ResultsFile(creating: path, plan) }
    try old.extend(to: plan)
    return old
  }

  /// The version does not cover strategies and workloads from other packages. One run of each variant does.
  private func sample() throws -> String {
    try scenarios.map { scenario in
      let notice: TrapNotice = TrapNotice(scenario, seed: scenario.seed)
      defer { notice.withdraw() }
      return try SimulatedRun(
        measuring: scenario, seed: scenario.seed, .forDecisions, notice: notice
      )
      .recording.digest
    }.joined(separator: "\n")
  }
}
