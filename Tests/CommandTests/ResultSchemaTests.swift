// The schema of results, held against what the tool writes: every member is in it, and every member of it is there.

import Foundation
import TestSupport
import Testing

@Suite struct ResultSchemaTests {
  /// What JSON Schema says of a value, as far as our schema goes; nil if nothing is wrong.
  private struct Judge {
    let definitions: [String: Any]

    init() throws {
      let text = try Tool.run("schema", "--results").output
      let schema = try #require(
        try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
      definitions = try #require(schema["$defs"] as? [String: Any])
    }

    func fault(_ value: Any, _ schema: [String: Any], at path: String) -> String? {
      if let reference = schema["$ref"] as? String {
        let name = String(reference.dropFirst("#/$defs/".count))
        guard let found = definitions[name] as? [String: Any] else { return "no part \(name)" }
        return fault(value, found, at: path)
      }
      if let shapes = schema["anyOf"] as? [[String: Any]] {
        let faults = shapes.map { fault(value, $0, at: path) }
        return faults.contains { $0 == nil } ? nil : faults.compactMap { $0 }.first
      }
      if let words = schema["enum"] as? [String] {
        return words.contains(value as? String ?? "")
          ? nil : "\(path): \(value) is none of \(words)"
      }
      guard let type = schema["type"] as? String else { return nil }
      guard Self.isOf(type, value) else { return "\(path): \(value) is no \(type)" }
      if let items = schema["items"] as? [String: Any] {
        for (place, item) in (value as? [Any] ?? []).enumerated() {
          if let fault = fault(item, items, at: "\(path)[\(place)]") { return fault }
        }
      }
      guard let members = value as? [String: Any] else { return nil }
      let known = schema["properties"] as? [String: [String: Any]] ?? [:]
      if let missing = (schema["required"] as? [String])?.first(where: { members[$0] == nil }) {
        return "\(path): \(missing) is missing"
      }
      for (name, member) in members {
        let shape = known[name] ?? schema["additionalProperties"] as? [String: Any]
        guard let shape else { return "\(path): \(name) is not in the schema" }
        if let fault = fault(member, shape, at: "\(path).\(name)") { return fault }
      }
      return nil
    }

    private static func isOf(_ type: String, _ value: Any) -> Bool {
      let number = value as? NSNumber
      // True and false are numbers, too, to Foundation.
      let isFlag = number.map { String(cString: $0.objCType) == "c" } ?? false
      return switch type {
      case "string": value is String
      case "null": value is NSNull
      case "array": value is [Any]
      case "object": value is [String: Any]
      case "boolean": isFlag
      case "integer": !isFlag && number.map { $0.doubleValue.rounded() == $0.doubleValue } ?? false
      default: !isFlag && number != nil
      }
    }
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      optimizedOneIn: 3,
      of: [
        "run scenarios/quickstart.yaml", "run scenarios/guides/failover-runbook.yaml",
        "run scenarios/guides/capacity.yaml", "run scenarios/architectures/gcp.yaml",
        "run scenarios/catalogue/b45-retry-storm-outlives-its-cause.yaml",
        "run scenarios/guides/isolation.yaml --seed 18446744073709551615",
        "compare scenarios/guides/ack-modes.yaml --seeds 6",
        "compare scenarios/architectures/aws.yaml --seeds 1 --set workload.rate=20/s",
        "decide scenarios/architectures/azure.yaml --seeds 1 --flip-seeds 0 --set workload.rate=10/s",
        // At a higher latency, no design is left.
        "decide scenarios/quickstart.yaml --seeds 1 --flip-seeds 1 --set requirements.rpo=0s --set requirements.steady-write-p99=900ms --set requirements.discarded-writes=0",
        "curve scenarios/quickstart.yaml --vary workload.keys=1,2 --seeds 1",
        "presets mongodb-w1 --seeds 1", "catalogue B17 --seeds 1",
        "run scenarios/sql/directory.yaml", "audit scenarios/sql/shop.sql",
        "why stale-reads --set duration=2s --seeds 2 --futures 2",
        "shrink stale-reads --set duration=2s --runs 5", "validate quickstart",
        "explore b28-reads-do-not-write-back --variant unsafe",
        "runbook failover-runbook --seeds 1 --store memory",
      ]))
  func everyReportIsAsTheSchemaSays(_ command: String) throws {
    let words = command.split(separator: " ").map(String.init) + ["--format", "json"]
    let output = try Tool.run(words).output
    try expect(command.hasPrefix("run ") ? output.split(separator: "\n") : [output[...]])
  }

  @Test(.slow) func soAreSweepsAndShards() throws {
    for shard in [[], ["--shard", "1/2"]] {
      let words = [
        "sweep", "stale-reads", "--set", "duration=2s", "--seeds", "2", "--format", "json",
      ]
      try expect([
        try Tool.run(words + shard + ["--out", Scratch.path(".db")]).output[...]
      ])
    }
  }

  @Test(.slow) func soAreVerdictsOnHistories() throws {
    let line =
      #"{"process": 0, "call": 1, "return": 2, "f": "write", "key": "x", "value": 7, "ok": true}"#
    let stale =
      #"{"process": 0, "call": 3, "return": 4, "f": "read", "key": "x", "value": null, "ok": true}"#
    for text in [line, line + "\n" + stale] {
      let file = try Scratch.file(text + "\n")
      for model in ["auto", "linearizable"] {
        try expect([
          try Tool.run("check", file, "--model", model, "--format", "json").output[...]
        ])
      }
    }
  }

  private func expect(_ reports: [Substring]) throws {
    let judge = try Judge()
    #expect(!reports.isEmpty)
    for report in reports {
      let object = try #require(
        try JSONSerialization.jsonObject(with: Data(report.utf8)) as? [String: Any])
      let kind = try #require(object["kind"] as? String)
      let schema = try #require(judge.definitions[kind] as? [String: Any])
      #expect(judge.fault(object, schema, at: kind) == nil)
    }
  }
}
