// Small files as people write them, each with the verdict that the definition of the model gives. All of them were once
// judged otherwise.

import Foundation
import Histories
import Testing

@testable import Checking

@Suite struct FileVerdictTests {
  struct Case: CustomTestStringConvertible {
    let testDescription: String
    /// Operations one after another: process, function and value, and what it was told if that differs.
    let operations: [String]
    let model: String
    let validity: Validity
    var initial: ValueID?

    init(
      _ description: String, _ operations: [String], _ model: String, _ validity: Validity,
      initial: ValueID? = nil
    ) {
      testDescription = description
      (self.operations, self.model, self.validity) = (operations, model, validity)
      self.initial = initial
    }
  }

  /// "0 txn [[:w :x 1]]", or "0 read nil -> 3".
  private func history(_ operations: [String]) throws -> History {
    var lines: [String] = []
    for operation in operations {
      let parts = operation.split(separator: " ", maxSplits: 2).map(String.init)
      let values = parts[2].components(separatedBy: " -> ")
      for (type, value) in [("invoke", values[0]), ("ok", values[values.count - 1])] {
        lines.append("{:process \(parts[0]) :type :\(type) :f :\(parts[1]) :value \(value)}")
      }
    }
    return try History(edn: Array(lines.joined(separator: "\n").utf8))
  }

  private func judge(_ history: History, _ model: String, initial: ValueID? = nil) throws -> Verdict
  {
    var facts = Facts()
    if let initial { facts.initial = initial }
    let workload = WorkloadGuess(history).workload
    let name = try #require(workload.model(named: model))
    return HistoryVerdict(history, workload, models: [name], facts, Budget()).verdicts[0]
  }

  static let transactions: [Case] = [
    Case(
      "a compare-and-set in a transaction is a read and a write",
      ["0 txn [[:w :x 1]]", "0 txn [[:cas :x [1 2]]]", "0 txn [[:r :x nil]] -> [[:r :x 2]]"],
      "strong-serializable", .holds),
    Case(
      "and must have found what it expected",
      ["0 txn [[:w :x 1]]", "0 txn [[:w :x 3]]", "0 txn [[:cas :x [1 2]]]"],
      "strong-serializable", .violated),
    Case(
      "a vector that nobody wrote",
      ["0 txn [[:w :x 1]]", "1 txn [[:r :x 1] [:r :y [7 8]]]"], "read-committed", .violated),
    Case(
      "a read that is not repeatable",
      ["1 txn [[:w :x 1]]", "0 txn [[:r :x nil] [:r :x 1]]"], "repeatable-read", .violated),
    Case(
      "what was seen of a register is gone again",
      ["1 txn [[:w :x 2]]", "0 txn [[:r :x 2] [:r :x nil]]"], "monotonic-atomic-view", .violated),
    Case(
      "write skew is a cycle of updates",
      ["0 txn [[:r :x nil] [:w :y 1]]", "1 txn [[:r :y nil] [:w :x 2]]"], "update-serializable",
      .violated),
    Case(
      "two readers who see two orders are none",
      [
        "0 txn [[:w :x 1]]", "1 txn [[:w :y 1]]", "2 txn [[:r :x 1] [:r :y nil]]",
        "3 txn [[:r :x nil] [:r :y 1]]",
      ], "update-serializable", .holds),
    Case(
      "a transaction goes back",
      ["0 txn [[:append :x 1] [:append :y 1]]", "1 txn [[:r :x [1]] [:r :y []]]"],
      "monotonic-view", .violated),
    Case(
      "so does its snapshot",
      ["0 txn [[:append :x 1] [:append :y 1]]", "1 txn [[:r :x [1]] [:r :y []]]"],
      "monotonic-snapshot-read", .violated),
    Case(
      "an update of what a blind append had changed meanwhile is lost",
      ["0 txn [[:append :x 1]]", "1 txn [[:r :x []] [:append :x 2]]", "2 txn [[:r :x [1 2]]]"],
      "cursor-stability", .violated),
    Case(
      "an update of what was there is not",
      ["0 txn [[:append :x 1]]", "1 txn [[:r :x [1]] [:append :x 2]]", "2 txn [[:r :x [1 2]]]"],
      "cursor-stability", .holds),
  ]

  static let objects: [Case] = [
    Case(
      "a vector read from a key that nobody wrote", ["0 write [:x 1]", "1 read [:y [3 4]]"],
      "linearizable", .violated),
    Case(
      "a vector of a value is not the value", ["0 write 1", "1 read [1]", "1 read 1"],
      "linearizable", .violated),
    Case("`:x` is not \"x\"", ["0 write [:x 1]", "1 read [\"x\" nil]"], "linearizable", .holds),
    Case(
      "nil is what registers start at", ["1 read nil", "0 write 1", "0 write 0", "1 read nil"],
      "linearizable", .holds,
      initial: 0),
  ]

  @Test(arguments: transactions + objects)
  func judged(item: Case) throws {
    let verdict = try judge(try history(item.operations), item.model, initial: item.initial)
    #expect(verdict.validity == item.validity, "\(verdict)")
  }

  @Test("the default is the strongest model: a read that lacks an acknowledged addition breaks it")
  func strongest() throws {
    let counter = try history(["0 add 1", "0 add 2", "1 read nil -> 1", "1 read nil -> 3"])
    let set = try history(["0 add 1", "0 add 2", "1 read nil -> #{2}", "1 read nil -> #{1 2}"])
    for (history, name) in [(counter, "linearizable-counter"), (set, "linearizable-set")] {
      let workload = WorkloadGuess(history).workload
      #expect(workload.strongestModel(for: history) == name)
      #expect(try judge(history, name).validity == .violated)
    }
  }

  @Test("events that stand in another order than their times or indexes happened as these say")
  func order() throws {
    func events(_ fields: (Int) -> String) throws -> History {
      let lines = [
        "{:process 1 :type :invoke :f :read :value nil \(fields(3))}",
        "{:process 1 :type :ok :f :read :value nil \(fields(4))}",
        "{:process 0 :type :invoke :f :write :value 1 \(fields(1))}",
        "{:process 0 :type :ok :f :write :value 1 \(fields(2))}",
      ]
      return try History(edn: Array(lines.joined(separator: "\n").utf8))
    }
    #expect(Linearizable().check(try events { ":time \($0)0" }).validity == .violated)
    #expect(Linearizable().check(try events { ":index \($0)" }).validity == .violated)
    #expect(Linearizable().check(try events { _ in "" }).validity == .holds)
    // Indexes in the order of the file are believed; times may be taken a moment before.
    let places = [3: 0, 4: 1, 1: 2, 2: 3]
    let both = try events { ":time \($0)0 :index \(places[$0] ?? 0)" }
    #expect(Linearizable().check(both).validity == .holds)
  }

  @Test("a drain is as many dequeues as it took elements")
  func drain() throws {
    let whole = ["0 enqueue 1", "0 enqueue 2", "1 dequeue nil -> 2", "1 drain nil -> [1]"]
    for (operations, isWhole) in [
      (whole, true), (Array(whole.dropLast()) + ["1 drain nil -> []"], false),
    ] {
      let history = try history(operations)
      #expect(history.defects().isEmpty)
      for model in ["total-queue", "linearizable-queue"] {
        let verdict = HistoryVerdict(history, .queue, models: [model], Facts(), Budget())
        #expect(verdict.validity == (isWhole ? .holds : .violated), "\(verdict)")
      }
    }
  }

  @Test("values as a shell leaves them")
  func named() throws {
    var history = try history(["0 write \"boo\"", "0 write :boo", "0 write 1.5"])
    let values = (0..<3).map { history.values[$0] }
    #expect(
      history.value(named: "boo") == values[0] && history.value(named: "\"boo\"") == values[0])
    #expect(history.value(named: ":boo") == values[1] && history.value(named: "1.50") == values[2])
    #expect(history.value(named: "7") == 7 && history.value(named: "[1") == nil)
  }
}
