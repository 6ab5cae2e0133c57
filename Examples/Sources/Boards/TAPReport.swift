// A report of one's own: runs as tests of the Test Anything Protocol, version 14.

import Splitbrain

/// `run --format tap`.
public struct TAPReport: Report {
  public static let name = "tap"

  private var lines: [String] = []

  public init() {}

  public mutating func add(_ run: Run) {
    let outcome = run.verdict == .holds ? "ok" : "not ok"
    lines.append(
      "\(outcome) \(lines.count + 1) - \(run.variant ?? run.scenario), seed \(run.seed)\n")
  }

  public var text: String { "TAP version 14\n1..\(lines.count)\n" + lines.joined() }
}
