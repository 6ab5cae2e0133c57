// The summary of a results file as JSON, for `sweep`, `merge` and `results`.

import Analysis
import Checking
import Experiments

extension ResultsReport {
  package func json() throws -> JSON {
    let replay = try file.firstBad().flatMap { try Self.replay(file, $0.variant, $0.seed) }
    return Self.jsonResult.json(of: (self, try violations(), replay))
  }

  /// A shard has no verdict of its own.
  package static func json(of shard: Shard, in file: ResultsFile, seedsRun: Int) -> JSON {
    shardResult.json(of: (shard, file, seedsRun))
  }

  static var jsonResult: JSONResult<(results: Self, violations: [Violation], replay: String?)> {
    JSONResult("sweep") { json in
      json.include({ $0.results }, fields: totals)
      json("violations") { $0.violations }
      json("replay", "Replays the first run that was not as expected.") { $0.replay }
      json("complaints") { $0.results.complaints }
    }
  }

  static var shardResult: JSONResult<(shard: Shard, file: ResultsFile, seedsRun: Int)> {
    JSONResult("shard") { json in
      json("scenario") { $0.file.plan.scenario }
      json("file") { $0.file.path }
      json("shard") { $0.shard.index }
      json("shards") { $0.shard.count }
      json("seedsRun", "The number of seeds that the file did not have before.") { $0.seedsRun }
    }
  }

  private static func totals(_ json: JSONFields<Self>) {
    json("scenario") { $0.file.plan.scenario }
    json("file") { $0.file.path }
    json("outcome", as: .outcome) { $0.verdict.outcome }
    json(
      "requirementsVerdict?",
      "The worst verdict on a requirement. Null in a swarm, or if the scenario has none."
    ) { $0.report.statedRequirementsVerdict }
    json("firstSeed") { $0.file.plan.firstSeed }
    json("seeds") { $0.file.plan.seeds }
    json("isSwarm", "Whether faults were drawn at random, and `expect:` was ignored.") {
      $0.file.plan.isSwarm
    }
    json("runs") { $0.count }
    json("planned") { $0.file.plan.runs }
    json("asExpected") { $0.report.count(.holds) }
    json("notAsExpected") { $0.report.count(.violated) }
    json("unknown") { $0.report.count(.unknown) }
    json.list("missingSeeds", \.missing) { json in
      json("from") { $0.lowerBound }
      json("through") { $0.upperBound }
    }
    json.list("designs", \.report.groups) { json in
      json("variant") { $0.variant }
      json("strategy") { $0.strategy }
      json("runs") { $0.runs }
      json.list("checks", \.rows) { json in
        json("name") { $0.name }
        json("basis", as: .basis) { $0.basis.rawValue }
        json("outcome", as: .outcome) { $0.outcome.outcome }
        json("holds") { $0.holds }
        json("violated") { $0.violated }
        json("unknown") { $0.unknown }
        json("firstBadSeed") { $0.badSeed }
      }
      json("notes") { $0.notes }
    }
  }

  struct Violation: JSONObject {
    let way: Break
    let circumstances: String
    var runs: Int = 0
    var seed: UInt64?
    var replay: String?
    let since: String?

    static func declare(_ json: JSONFields<Self>) {
      json("variant") { $0.way.variant.isEmpty ? nil : $0.way.variant }
      json("check") { $0.way.check }
      json("anomalyName") { $0.way.anomaly }
      json("circumstances") { $0.circumstances }
      json("isExpected", "Whether it is expected, or the guarantee is not promised.") {
        $0.way.isExpected
      }
      json("isOutsideFaultModel") { $0.way.isOutsideFaultModel }
      json("runs") { $0.runs }
      json("seed") { $0.seed }
      json("replay") { $0.replay }
      json(
        "since", "The comparison with the file of `--since`.",
        as: .maybe(.words(["new", "known", "gone"]))
      ) { $0.since }
    }
  }

  private func violations() throws -> [Violation] {
    let all = try file.breaks()
    let present = try all.map { way, runs, seed in
      let replay = try Self.replay(file, way.variant, seed, selectsVariant: true)
      return Violation(
        way: way, circumstances: try circumstances(of: way), runs: runs, seed: seed, replay: replay,
        since: state(of: way))
    }
    let absent = try gone(from: all.map(\.way)).map {
      Violation(way: $0, circumstances: try circumstances(of: $0), since: "gone")
    }
    return present + absent.sorted { $0.json.line < $1.json.line }
  }
}
