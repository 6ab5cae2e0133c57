// Audit plans and baselines of earlier releases still work.
//
// The files in Tests/Fixtures were written by released builds. Never regenerate them.

import Foundation
import Testing

@Suite struct ReleasedAuditFileTests {
  private static let fixtures = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .deletingLastPathComponent().appending(path: "Fixtures/audit-cc92fd0f").path
  private static let log = "--data data.sql --log postgresql.log"

  private func audit(_ options: String) throws -> Workspace.Result {
    try Workspace().run("cp '\(Self.fixtures)'/* . && splitbrain audit schema.sql \(options)")
  }

  @Test func thePlanOfRelease030Passes() throws {
    let result = try audit("\(Self.log) --plan plan.yaml")
    #expect(result.status == 0, "\(result.output)\(result.errors)")
    #expect(result.output.hasPrefix("Ready under the stated assumptions"))
  }

  @Test(arguments: [
    "\(log) --baseline baseline.json", "\(log) --baseline baseline-redacted.json",
    "--baseline baseline-without-log.json",
  ])
  func aBaselineOfRelease030HasEveryHazard(options: String) throws {
    let result = try audit("--preset pglogical \(options)")
    #expect(result.status == 0, "\(result.output)\(result.errors)")
    #expect(result.output.hasPrefix("Not ready"))
  }
}
