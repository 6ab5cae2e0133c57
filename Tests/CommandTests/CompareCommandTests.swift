// The output and the exit statuses of `compare` and `decide`.

import Foundation
import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct CompareCommandTests {
  private static let outage = SharedScenarios.outage

  /// A figure needs no line in any report.
  @Test(.slow) func whatIsAskedOfAFigureIsShown() throws {
    let path = try Scratch.file(Self.outage + "expect: {p95: '< 1ns'}\n")
    let table = try Tool.run("compare", path, "--seeds", "1", "--details").output
    #expect(table.contains("\n    p95 ") && !table.contains("\n    rto "), "\(table)")
    #expect(
      table.contains(/p95 .*\(!\)/) && table.contains(/consensus, seed 3: .*p95\n +replay/),
      "\(table)")
    let run = try Tool.run(
      "run", path, "--variant", "one primary", "--set", "faults=[{at: 2s, outage: a}]", "--format",
      "json")
    let line = try #require(run.output.split(separator: "\n").first)
    let object = try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any]
    let figures = try #require(object?["figures"] as? [String: Any])
    #expect(Set(figures.keys) == Set(Measure.standard.map(\.name)))
    #expect(figures["availability"] is Double && object?["availability"] == nil)
    #expect(figures["p95"] is Double && figures["shed"] is NSNull)
    #expect(figures["rto"] as? String == "never")
  }

  @Test(.slow) func compareAndDecideSpeakJSON() throws {
    let path = try Scratch.file(Self.outage)
    let compare = try Tool.run("compare", path, "--seeds", "2", "--format", "json")
    #expect(compare.status == 0, "\(compare.errors)")
    let table = try #require(
      try JSONSerialization.jsonObject(with: Data(compare.output.utf8)) as? [String: Any])
    #expect(table["seeds"] as? [Int] == [3, 4])
    let candidates = try #require(table["candidates"] as? [[String: Any]])
    #expect(candidates.map { $0["name"] as? String } == ["consensus", "one primary"])
    let figures = try #require(candidates[0]["figures"] as? [[String: Any]])
    for quantity in Measure.standard {
      #expect(figures.contains { $0["name"] as? String == quantity.name })
    }
    let rto = try #require(figures.first { $0["name"] as? String == "rto" })
    #expect(rto["n"] as? Int ?? 0 >= 1 && rto["interval"] is NSNull)
    let cost = try #require(candidates[0]["cost"] as? [String: Any])
    #expect(cost["isWhole"] as? Bool == false)

    let decide = try Tool.run(
      "decide", path, "--seeds", "2", "--flip-seeds", "0", "--format", "json")
    #expect(decide.status == 1, "\(decide.errors)")
    let decision = try #require(
      try JSONSerialization.jsonObject(with: Data(decide.output.utf8)) as? [String: Any])
    #expect(decision["winner"] is NSNull)
    let entries = try #require(decision["candidates"] as? [[String: Any]])
    let findings = try #require(entries[1]["requirements"] as? [[String: Any]])
    let survive = try #require(findings.first { $0["requirement"] as? String == "survive region" })
    #expect(survive["verdict"] as? String == "fail")
    #expect(
      survive["replay"] as? String
        == "splitbrain run \(path) --variant 'one primary' --set 'cell=region:a@long' --seed 3")
  }

  @Test(.slow) func strategiesByKind() throws {
    let plain = """
      regions: [a, b, c]
      strategy: {kind: raft}
      workload: {kind: register, keys: 2, think: 200ms}
      duration: 2s
      expect: {linearizable: violated}

      """
    let path = try Scratch.file(plain)
    let result = try Tool.run(
      "compare", path, "--strategies", "crdt,raft", "--seeds", "1")
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.output.contains(/seed 1\n[^$]*\n  crdt .*\n  raft\s/))
    let wrong = try Tool.run("compare", path, "--strategies", "crdt,rift")
    #expect(wrong.status == 65)
    #expect(wrong.errors.contains("'rift' is not a strategy; did you mean 'raft'?"))
    let variants = try Scratch.file(plain + "variants: [{name: x}]\n")
    #expect(try Tool.run("compare", variants, "--strategies", "raft").status == 65)
    #expect(try Tool.run("compare", path, "--strategies", ",").status == 64)
    #expect(try Tool.run("compare", path, "--seeds", "0").status == 64)
    #expect(try Tool.run("decide", path, "--strategies", "raft").status == 65)
  }
}
