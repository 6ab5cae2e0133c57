// Transactions of integers are read in a way of their own. It must give the history, or the error, that the general way gives.

import TestSupport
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
    "[[:r 1 2]] :f :read", "[[:read 1 [1 22 333 4444 55555 666666 7777777 88888888 9]]]",
    "[[:r 1 [1 2 ]]]",
    "[[:r 1 [1 2, 3  4 5.5 6]]]", "[[:r 1 [10 20 30 40N 50 60]]] :time 1",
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

  @Test func aStepWithoutAListHasAnEmptyOne() throws {
    let text = "{:process 0 :type :ok :f :txn :value [[:append 1 700] [:r 1 [700]]]}"
    let history = try History(edn: Array(text.utf8))
    #expect(history.steps(of: 0).map { Array(history.list(of: $0)) } == [[], [700]])
  }

  /// The first thousand events are looked at in the general way before: so also after them.
  @Test(.slow, arguments: SampleSize.cases(oneIn: 8, of: values))
  func asTheGeneralWay(_ value: String) {
    let long = [0, 2].map { Array(repeating: Self.values[$0], count: 501) }
    for before in Self.values.map({ [$0] }) + long {
      let all = before + [value, Self.values[1]]
      #expect(read(all, "txn") == read(all, "TXN"), "after \(before[0])")
    }
  }

  /// The same of both kinds of JSON, also with what only EDN allows.
  @Test(arguments: values + ["[[:r 1 [1,2,3,4,5,6,7,8]]]", "[[:r 1 [1 2 3 4 \n5]]]"], [", ", ","])
  func inJSON(_ value: String, separator: String) {
    let json = value.replacing(/:(\w+)/) { "\"\($0.1)\"" }.replacing("nil", with: "null")
      .replacing(#/,? /#, with: separator)
    func read(_ function: String, asLines: Bool) -> String {
      let values = ["[[\"append\", 1, 1]]", json]
      let operation = "\"process\": 0, \"f\": \"\(function)\""
      // Before its function a value takes the general way.
      let lines = values.map {
        function == "txn" ? "{\(operation), \"value\": \($0)" : "{\"value\": \($0), \(operation)"
      }.map { $0 + ", \"call\": 1, \"return\": 2, \"ok\": true}\n" }
      let events = values.flatMap { value in
        ["invoke", "ok"].map { "{\(operation), \"type\": \"\($0)\", \"value\": \(value)}\n" }
      }
      let history =
        asLines
        ? try? History(jsonLines: Array(lines.joined().utf8))
        : try? History(Array(events.joined().utf8), format: .json)
      return history.map { String(decoding: $0.jsonLines(), as: UTF8.self) } ?? "refused"
    }
    for asLines in [true, false] {
      #expect(read("txn", asLines: asLines) == read("TXN", asLines: asLines))
    }
  }
}
