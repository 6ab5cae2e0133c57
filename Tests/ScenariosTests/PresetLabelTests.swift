// Reports say whether a preset was measured or follows its documentation.

import Foundation
import ScenarioFile
import Scenarios
import TestSupport
import Testing

@Suite("Labels of presets") struct PresetLabelTests {
  private static let designs = """
    regions: [a, b]
    workload: {kind: register, keys: 2, clients-per-region: 1, think: 200ms}
    duration: 2s
    requirements: {availability: 50%}
    variants:
      - {name: redis, strategy: {preset: redis-active-active}}
      - {name: plain, strategy: {kind: crdt}}
    """

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 5,
      of: [
        "run FILE", "run FILE --details", "run FILE --seeds 2", "run FILE --format json",
        "run FILE --html PAGE", "compare FILE --seeds 2", "compare FILE --seeds 2 --format json",
        "compare FILE --seeds 2 --html PAGE", "decide FILE --seeds 2",
        "decide FILE --seeds 2 --format json", "decide FILE --seeds 2 --html PAGE",
        "explain redis-active-active", "presets cr-sqlite --seeds 1",
      ]))
  func appearsInReports(line: String) throws {
    let (file, page) = (Scratch.path() + ".yaml", Scratch.path() + ".html")
    try Self.designs.write(toFile: file, atomically: true, encoding: .utf8)
    let words = line.split(separator: " ").map { ["FILE": file, "PAGE": page][$0] ?? String($0) }
    let result = try Tool.run(words)
    let text =
      line.contains("PAGE") ? try String(contentsOfFile: page, encoding: .utf8) : result.output
    let unwrapped = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(unwrapped.contains("from documentation"), "\(result.errors)")
  }

  @Test(
    arguments: [
      ([], "mongodb-w1, from documentation"),
      (["strategy.lease=4s"], "mongodb-w1, from documentation, with changes to lease"),
      (
        ["strategy={preset: mongodb-majority, reads: log}"],
        "mongodb-majority, from documentation, with changes to reads"
      ),
      (["strategy={kind: raft}"], nil),
    ] as [([String], String?)])
  func followsTheStrategy(overrides: [String], label: String?) throws {
    let file = try #require(EmbeddedPreset.named("mongodb-w1"))
    let scenario = try Scenario.load(file.bytes, file: file.name)[0].changed(by: overrides)
    #expect(scenario.presetUse?.label == label)
  }
}
