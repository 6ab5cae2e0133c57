// Uses Splitbrain in one file with the libraries whose names it shares, from Swift Testing and from XCTest.

import Foundation
import GRDB
import Hummingbird
import Splitbrain
import Storage
import Testing
import XCTest

import class GRDB.Row
import struct Hummingbird.Request

private func shop() throws -> Scenario {
  try Scenario(
    regions: ["us", "eu", "ap"], strategy: .crdt(deltaColumns: ["stock.units"]),
    duration: .seconds(10),
    faults: [.isolate("us", at: .zero, for: .seconds(5))],
    invariants: [.init(name: "not oversold", sql: "SELECT units FROM stock", expect: ">= 0")],
    workload: .sql(
      schema: stockSchema, data: "INSERT INTO stock VALUES (1, 20)",
      transactions: [.init(sql: "UPDATE stock SET units = units - 1 WHERE units > 0")]))
}

@Test func grdbReadsARegion() async throws {
  let run = try await shop().run()
  let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
  defer { try? FileManager.default.removeItem(at: file) }
  try await run.exportDatabase(of: "eu", to: file.path)
  let units: Int64? = try await DatabaseQueue(path: file.path).read {
    try Row.fetchOne($0, sql: "SELECT units FROM stock")?["units"]
  }
  #expect(try await run.query("SELECT units FROM stock", in: "eu")[0][0].integer == units)
  #expect(String(reflecting: Request.self).hasPrefix("Hummingbird"))
}

/// Prints the time of a sweep, which shows the effect of the trait `Optimized`.
@Test func sweep() async throws {
  let scenario = try shop()
  let start = ContinuousClock.now
  #expect(try await scenario.sweep(seeds: 1...20).failures.count == 20)
  let time: Swift.Duration = start.duration(to: .now)
  print("20 seeds took", time)
}

final class FailureTests: XCTestCase {
  func testAFailureHasTheScorecard() async throws {
    let scorecard = try await shop().run().scorecard
    XCTAssertThrowsError(try scorecard.require()) {
      XCTAssertTrue("\($0)".contains("See seed 1.") && "\($0)".hasSuffix("\(scorecard)"))
    }
  }
}
