// The summary of a results file as JSON, for `sweep`, `merge` and `results`.

import Analysis
import Checking
import Experiments

extension ResultsReport {
  package func json() throws -> JSON {
    let plan = file.plan
    let gaps: [JSON] = missing.map {
      .object([("from", .seed($0.lowerBound)), ("through", .seed($0.upperBound))])
    }
    let replay = try file.firstBad().flatMap { try Self.replay(file, $0.variant, $0.seed) }
    return ToolVersion.object(
      "sweep",
      [
        ("scenario", .string(plan.scenario)), ("file", .string(file.path)),
        ("outcome", .string(verdict.outcome)), ("firstSeed", .seed(plan.firstSeed)),
        ("seeds", .count(plan.seeds)), ("isSwarm", .bool(plan.isSwarm)),
        ("runs", .count(count)), ("planned", .count(plan.runs)),
        ("asExpected", .count(report.count(.holds))),
        ("notAsExpected", .count(report.count(.violated))),
        ("unknown", .count(report.count(.unknown))), ("missingSeeds", .array(gaps)),
        ("designs", .array(report.groups.map(Self.json(of:)))),
        ("violations", .array(try violations())), ("replay", .optional(replay)),
        ("complaints", .strings(complaints)),
      ])
  }

  /// The result of `sweep --shard`. It has no outcome, because `merge` reports that.
  package static func json(of shard: Shard, in file: ResultsFile, seedsRun: Int) -> JSON {
    ToolVersion.object(
      "shard",
      [
        ("scenario", .string(file.plan.scenario)), ("file", .string(file.path)),
        ("shard", .count(shard.index)), ("shards", .count(shard.count)),
        ("seedsRun", .count(seedsRun)),
      ])
  }

  private static func json(of group: SweepReport.Group) -> JSON {
    let checks: [JSON] = group.rows.map { row in
      .object([
        ("name", .string(row.name)), ("basis", .string(row.basis.rawValue)),
        ("outcome", .string(row.outcome.outcome)), ("holds", .count(row.holds)),
        ("violated", .count(row.violated)), ("unknown", .count(row.unknown)),
        ("firstBadSeed", row.badSeed.map(JSON.seed) ?? .null),
      ])
    }
    return .object([
      ("variant", .optional(group.variant)), ("strategy", .string(group.strategy)),
      ("runs", .count(group.runs)), ("checks", .array(checks)), ("notes", .strings(group.notes)),
    ])
  }

  /// Each kind of violation, followed by those that only the older file has.
  private func violations() throws -> [JSON] {
    func entry(_ way: Break, runs: Int, seed: UInt64?, since: String?) throws -> JSON {
      let replay = try seed.flatMap { try Self.replay(file, way.variant, $0, selectsVariant: true) }
      return .object([
        ("variant", .optional(way.variant.isEmpty ? nil : way.variant)),
        ("check", .string(way.check)), ("anomalyName", .string(way.anomaly)),
        ("circumstances", .string(way.circumstances)), ("isExpected", .bool(way.isExpected)),
        ("isOutsideFaultModel", .bool(way.isOutsideFaultModel)), ("runs", .count(runs)),
        ("seed", seed.map(JSON.seed) ?? .null), ("replay", .optional(replay)),
        ("since", .optional(since)),
      ])
    }
    let all = try file.breaks()
    let present = try all.map { way, runs, seed in
      try entry(way, runs: runs, seed: seed, since: state(of: way))
    }
    let absent = try gone(from: all.map(\.way)).map {
      try entry($0, runs: 0, seed: nil, since: "gone")
    }
    return present + absent.sorted { $0.line < $1.line }
  }
}
