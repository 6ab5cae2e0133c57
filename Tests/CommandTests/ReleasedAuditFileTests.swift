// Audit plans and baselines of earlier releases still work.
//
// The files in Tests/Fixtures were written by released builds. Never regenerate them.

import Foundation
import TestSupport
import Testing

@Suite struct ReleasedAuditFileTests {
  private static let fixtures = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .deletingLastPathComponent().appending(path: "Fixtures").path
  private static let log = "--data data.sql --log postgresql.log"

  /// Every release audited the schema and the log in the folder of cc92fd0f.
  private func audit(_ options: String, release: String) throws -> Tool.Result {
    try Workspace().run(
      """
      cp '\(Self.fixtures)'/audit-cc92fd0f/*.sql '\(Self.fixtures)'/audit-cc92fd0f/*.log . &&
      cp '\(Self.fixtures)'/audit-\(release)/* . && splitbrain audit schema.sql \(options)
      """)
  }

  private static let releases: [String] = [
    "cc92fd0f", "1122397b", "3eb503cf", "a7ca9727", "90e0973e", "65076d6e",
  ]

  @Test(.slow, arguments: SampleSize.cases(oneIn: 5, of: releases))
  func aPlanPasses(release: String) throws {
    let result = try audit("\(Self.log) --plan plan.yaml", release: release)
    #expect(result.status == 0, "\(result.output)\(result.errors)")
    #expect(result.output.hasPrefix("Ready under the stated assumptions"))
  }

  private static let baselines = [
    ("cc92fd0f", "\(log) --baseline baseline.json"),
    ("cc92fd0f", "\(log) --baseline baseline-redacted.json"),
    ("cc92fd0f", "--baseline baseline-without-log.json"),
    ("1122397b", "\(log) --baseline baseline.json"),
    ("1122397b", "\(log) --baseline baseline-redacted.json"),
    ("3eb503cf", "\(log) --baseline baseline.json"),
    ("a7ca9727", "\(log) --baseline baseline.json"),
    ("90e0973e", "\(log) --baseline baseline.json"),
    ("65076d6e", "\(log) --baseline baseline.json"),
  ]

  @Test(.slow, arguments: SampleSize.cases(oneIn: 8, of: baselines))
  func aBaselineHasEveryHazard(release: String, options: String) throws {
    let result = try audit("--preset pglogical \(options)", release: release)
    #expect(result.status == 0, "\(result.output)\(result.errors)")
    #expect(result.output.hasPrefix("Not ready"))
  }
}
