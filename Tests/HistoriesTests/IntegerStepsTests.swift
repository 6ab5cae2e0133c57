// Transactions of integers are read in a way of their own. It must give the history, or the error, that the general way gives.

import Testing

@testable import Histories

@Suite struct IntegerStepsTests {
  private static let values = [
    "[[:r 1 nil] [:append 2 3]]", "[[:r 1 [1 2 3]] [:r 2 []] [:r 3 [4]]]",
    "[[:w 70000 0], [:r 70000 0]]", "[]", "nil",
    "[[:r 1 [1 -2]]]", "[[:r 1 [1 :a]]]", "[[:w :x 1]]", "[[:w 1 nil]]", "[[:w 1 [1 2]]]",
    "[[:r 1]]", "[[:w 1]]",
    "[[:r 1 2 3]]", "[[:cas 1 [1 2]]]", "[[:r 1 (1 2)]]", "[[:r 1 \"a\"]]", "[[:w 1 1.5]]",
    "[[:w 1 2N]]", "[[:x 1 2]]",
    "[[\"r\" 1 #_7 2]]", "[ [ :r 1 2 ] ]", "[[:w 9223372036854775807 9223372036854775807]]",
    "[3 [[:r 1 2]]]",
    "[[:w 1 9223372036854775808]]", "[[:r 1 [1 2", "[[:r 1 2]] :value [[:r :y 3]]",
    "[[:r 1 2]] :f :read",
  ]

  /// - Parameter function: Only after `txn` is the quick way tried.
  private func read(_ values: [String], _ function: String) -> String {
    let text = values.enumerated().flatMap { process, value in
      ["invoke", "ok"].map {
        "{:process \(process) :type :\($0) :f :\(function) :value \(value)}\n"
      }
    }.joined()
    do {
      return String(decoding: try History(edn: Array(text.utf8)).jsonLines(), as: UTF8.self)
    } catch { return "\(error)" }
  }

  /// The first thousand events are looked at in the general way before: so also after them.
  @Test(arguments: values)
  func asTheGeneralWay(_ value: String) {
    let long = [0, 2].map { Array(repeating: Self.values[$0], count: 501) }
    for before in Self.values.map({ [$0] }) + long {
      let all = before + [value, Self.values[1]]
      #expect(read(all, "txn") == read(all, "TXN"), "after \(before[0])")
    }
  }
}
