// A file with a key of an earlier release runs as the same file with today's key does.

import Analysis
import Experiments
import Foundation
import ScenarioFile
import Scenarios
import Testing

@Suite struct ScenarioMigrationTests {
  private static func fixture(_ name: String, _ overrides: [String] = []) throws -> Scenario {
    let folder = URL(fileURLWithPath: #filePath).appendingPathComponent("../../Fixtures/old-keys")
    return try Scenario.load(
      path: "\(folder.standardized.path)/\(name).yaml", overrides: overrides)[0]
  }

  @Test(
    .slow,
    arguments: [
      "scale", "durability", "one-continent", "places-rows", "write-size-share", "request-units",
    ])
  func anOldKeyHasTheEffectOfTheNewOne(name: String) throws {
    let (old, today) = (try Self.fixture(name), try Self.fixture(name + ".today"))
    #expect(old.warnings.contains { $0.contains("is an old key") })
    #expect(old.warnings.filter { !$0.contains("is an old key") }.count == today.warnings.count)
    #expect(old.source["preset"]?.flow == today.source["preset"]?.flow)
    #expect(old.machine.durability == today.machine.durability)
    let runs = try [old, today].map { try Runner.run($0, seed: 1).run }
    #expect(runs[0].digest == runs[1].digest && runs[0].bill?.monthly == runs[1].bill?.monthly)
  }

  @Test func anOldKeyCanComeFromSet() throws {
    #expect(try Self.fixture("durability.today", ["cost.scale=7"]).sampleFactor == 7)
  }

  @Test func durabilityGoesWithItsStrategy() throws {
    let old = try Self.fixture("durability")
    #expect(try old.changed(by: ["duration=3s"]).machine.durability == .beforeSync)
    #expect(try old.changed(by: ["strategy={kind: raft}"]).machine.durability == .afterSync)
    #expect(
      try Self.fixture("durability", ["strategy={kind: raft}"]).machine.durability == .afterSync)
  }
}
