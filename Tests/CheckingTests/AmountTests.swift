// Counters with what cannot be added up: names, and sums that leave 64 bits.

import Checking
import Histories
import Testing

@Suite struct AmountTests {
  private static let checkers = [
    "counter", "counter-bounds", "linearizable-counter", "exactly-once", "monotonic", "stock",
  ]

  /// Increments one after another, and two final reads.
  private func check(_ name: String, adds: [String], read: String, refused: String? = nil) throws
    -> Verdict
  {
    let operations =
      (refused.map { [("add", $0)] } ?? []) + adds.map { ("add", $0) } + [
        ("read", read), ("read", read),
      ]
    let lines = operations.enumerated().map { place, operation in
      """
      {"process": 0, "call": \(2 * place), "return": \(2 * place + 1), "f": "\(operation.0)", \
      "value": \(operation.1), "ok": \(refused == nil || place > 0), "final": \(operation.0 == "read")}
      """
    }
    let history = try History(jsonLines: Array(lines.joined(separator: "\n").utf8))
    return try #require(Checkers.named(name)).init().check(history)
  }

  @Test(
    arguments: checkers,
    [
      (["9223372036854775807", "9223372036854775807", "7"], "5"),
      (["9223372036854775807", "1"], "-9223372036854775808"),
      (["-9223372036854775807", "-9223372036854775807"], "2"),
    ])
  func aCounterThatCameRoundDoesNotPass(name: String, sum: ([String], String)) throws {
    #expect(try check(name, adds: sum.0, read: sum.1).validity != .holds)
  }

  /// The id of the first name is the least integer plus one.
  @Test(arguments: checkers)
  func aNameIsNoSum(name: String) throws {
    let adds = ["-9223372032559808512", "-4294967295"]
    #expect(try check(name, adds: adds, read: "\"many\"").validity != .holds)
  }

  @Test(arguments: checkers.prefix(3))
  func whatWasRefusedIsNotAddedUp(name: String) throws {
    #expect(try check(name, adds: ["1"], read: "1", refused: "\(Int64.max)").validity == .holds)
    #expect(try check(name, adds: ["1"], read: "7", refused: "\(Int64.max)").validity == .violated)
  }

  /// Integers that low have ids of their own, as names do.
  @Test(arguments: checkers.prefix(3))
  func theLowestIntegersAreCounted(name: String) throws {
    let adds = ["-9223372036854775800", "-5"]
    #expect(try check(name, adds: adds, read: "-9223372036854775805").validity == .holds)
    #expect(try check(name, adds: adds, read: "-9223372036854775800").validity == .violated)
  }
}
