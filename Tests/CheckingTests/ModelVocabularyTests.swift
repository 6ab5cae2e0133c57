// One vocabulary of models for all transactions, and no verdict by a model of something else.

import Histories
import Testing

@testable import Checking

@Suite("Vocabulary of models")
struct ModelVocabularyTests {
  private func edn(_ lines: String...) throws -> History {
    try History(edn: Array(lines.joined(separator: "\n").utf8))
  }

  private func judged(
    _ history: History, _ kind: HistoryWorkload, _ model: String, _ facts: Facts = Facts()
  ) throws -> Verdict {
    let name = try #require(kind.model(named: model), "\(model) of \(kind)")
    let result = HistoryVerdict(history, kind, models: [name], facts, Budget())
    return try #require(result.verdicts.first)
  }

  private static let transactional: [HistoryWorkload] = [
    .listAppend, .readWriteRegister, .transactions, .multiRegister,
  ]

  @Test("every transactional workload is judged by every model of transactions")
  func whole() {
    for kind in HistoryWorkload.allCases where kind.isTransactional {
      #expect(Self.transactional.contains(kind))
      for model in IsolationModel.all {
        for name in [model.name] + model.aliases { #expect(kind.model(named: name) == model.name) }
      }
    }
    #expect(HistoryWorkload.listAppend.model(named: "linearizable") == "strong-serializable")
  }

  @Test("a model of something else is not one of this workload's")
  func foreign() {
    #expect(HistoryWorkload.register.model(named: "linearizable-queue") == nil)
    #expect(HistoryWorkload.judged(by: "linearizable-queue") == [.queue, .fifoQueue])
    #expect(HistoryWorkload.set.model(named: "linearizable") == "linearizable-set")
    // What a strategy can promise is judged of some workload; other checkers judge any, when asked.
    #expect(
      Checkers.unassigned.allSatisfy { !Guarantee.all.contains(Guarantee(rawValue: $0.name)) })
  }

  @Test("every model has a guide: what it says, needs and forbids")
  func guides() throws {
    let assigned = Checkers.all.map { $0.name }.filter { !HistoryWorkload.judged(by: $0).isEmpty }
    for name in assigned + IsolationModel.all.map(\.name) {
      let guide = try #require(ModelGuide.named(name), "\(name)")
      #expect(guide.name == name && !guide.meaning.isEmpty && !guide.breaks.isEmpty)
    }
    for model in IsolationModel.all {
      let source = try #require(ModelGuide.named(model.name)?.source)
      #expect(source.hasSuffix(": uses session order") == (model.needs == .sessions), "\(source)")
    }
  }

  /// A process reads its own write's past: with sessions a violation, without them none.
  private static let forms: [(String, HistoryWorkload)] = [
    ("[:append :x 1]|[:r :x nil]", .listAppend), ("[:w :x 1]|[:r :x nil]", .readWriteRegister),
  ]

  @Test("sessions count by name, whatever the objects", arguments: forms)
  func sessions(text: String, kind: HistoryWorkload) throws {
    let lines = text.split(separator: "|").map {
      "{:type :ok, :process 0, :f :txn, :value [\($0)]}"
    }
    let history = try History(edn: Array(lines.joined(separator: "\n").utf8))
    for workload in [kind, .transactions] {
      #expect(try judged(history, workload, "session-read-atomic").validity == .violated)
      #expect(try judged(history, workload, "causal").validity == .violated)
      #expect(try judged(history, workload, "read-atomic").validity == .holds)
      #expect(try judged(history, workload, "causal-cerone").validity == .holds)
    }
  }

  @Test("values that repeat change no definition: a search decides what it can")
  func repeated() throws {
    let text = """
      {:type :invoke, :process 0, :f :txn, :value [[:w :x 1]]}
      {:type :ok, :process 0, :f :txn, :value [[:w :x 1]]}
      {:type :invoke, :process 1, :f :txn, :value [[:w :x 1] [:w :y 2]]}
      {:type :ok, :process 1, :f :txn, :value [[:w :x 1] [:w :y 2]]}
      {:type :invoke, :process 0, :f :txn, :value [[:r :x 1] [:r :y nil]]}
      {:type :ok, :process 0, :f :txn, :value [[:r :x 1] [:r :y nil]]}
      """
    let history = try History(edn: Array(text.utf8))
    #expect(WorkloadGuess(history).workload == .multiRegister)
    for kind in [HistoryWorkload.multiRegister, .readWriteRegister, .transactions] {
      #expect(try judged(history, kind, "strict-serializable").validity == .violated)
      #expect(try judged(history, kind, "linearizable").validity == .violated)
      #expect(try judged(history, kind, "serializable").validity == .holds)
      #expect(try judged(history, kind, "snapshot-isolation").validity == .holds)
      #expect(try judged(history, kind, "causal").validity == .unknown)
    }
    let auto = HistoryVerdict(
      history, .multiRegister, models: HistoryWorkload.multiRegister.models, Facts(), Budget())
    #expect(auto.boundary?.not == ["strong-serializable"])
  }

  @Test("plain reads and writes are transactions of one step")
  func plain() throws {
    let history = try edn(
      "{:type :ok, :process 0, :f :txn, :value [[:w :x 1] [:w :y 1]]}",
      "{:type :ok, :process 1, :f :write, :value 5}",
      "{:type :ok, :process 1, :f :read, :value nil}")
    #expect(try judged(history, .readWriteRegister, "serializable").validity == .holds)
    #expect(
      try judged(history, .readWriteRegister, "strong-session-serializable").validity == .violated)
  }

  @Test("the workload that is given decides what `add` means")
  func given() throws {
    let add = try edn(
      "{:type :invoke, :process 0, :f :add, :value 1}",
      "{:type :ok, :process 0, :f :add, :value 1}",
      "{:type :invoke, :process 0, :f :read, :value nil}",
      "{:type :ok, :process 0, :f :read, :value #{1}}")
    #expect(try judged(add, .set, "linearizable-set").validity == .holds)
    let lines = """
      {"process": 0, "call": 0, "return": 1, "f": "add", "key": "s", "value": 7, "ok": true}
      {"process": 0, "call": 2, "return": 3, "f": "read", "key": "s", "value": [7], "ok": true}
      """
    let set = try History(jsonLines: Array(lines.utf8))
    #expect(try judged(set, .set, "set").validity == .holds)
    #expect(try judged(set, .ledger, "linearizable").validity == .holds)
    #expect(WorkloadGuess(set).ambiguity?.contains("--workload set or ") == true)
  }

  /// jepsen.tests.causal-reverse, and the like of it.
  private static let reverse = """
    {:type :invoke, :process 0, :f :write, :value 1}
    {:type :ok, :process 0, :f :write, :value 1}
    {:type :invoke, :process 0, :f :write, :value 2}
    {:type :ok, :process 0, :f :write, :value 2}
    {:type :invoke, :process 1, :f :read, :value nil}
    {:type :ok, :process 1, :f :read, :value ANSWER}
    """

  @Test(
    "a guess that does not fit what reads hold does not answer",
    arguments: [("[1 2]", Validity.holds), ("[2]", .violated), ("#{2}", .violated)])
  func guess(answer: String, expected: Validity) throws {
    let text = Self.reverse.replacing("ANSWER", with: answer)
    let history = try History(edn: Array(text.utf8))
    #expect(
      WorkloadGuess(history).ambiguity?.contains("--workload causal-reverse or register") == true)
    #expect(try judged(history, .causalReverse, "causal-reverse").validity == expected)
  }

  @Test(
    "linearizable over lists",
    arguments: [
      ("[]", Validity.violated), ("[2]", .violated), ("[1,1]", .violated), ("[1]", .holds),
      ("\"1\"", .unknown),
    ])
  func lists(answer: String, expected: Validity) throws {
    let lines = """
      {"process": 0, "call": 0, "return": 1, "f": "append", "key": "x", "value": 1, "ok": true}
      {"process": 1, "call": 2, "return": 3, "f": "read", "key": "x", "value": \(answer), "ok": true}
      """
    let history = try History(jsonLines: Array(lines.utf8))
    #expect(Linearizable().check(history).validity == expected)
    #expect(try judged(history, .ledger, "linearizable").validity == expected)
  }

  @Test("a model that cannot read a value says nothing", arguments: Checkers.all.map { $0.name })
  func shapes(name: String) throws {
    let checker = try #require(Checkers.named(name)).init()
    // Reads that returned a list where a number was written, a number where a set was, a text, a map.
    for (function, shape) in [
      (Function.write, Shape.map), (.increment, .list), (.insert, .scalar), (.append, .scalar),
      (.enqueue, .map), (.increment, .map),
    ] {
      var history = History()
      history.append(Entry(process: 0, function: function, key: 0, value: 1, call: 0, return: 1))
      let stored = history.store([0, 5])
      history.append(
        Entry(
          process: 1, function: .read, key: 0, shape: shape,
          value: shape == .scalar ? 9 : stored.value, extra: shape == .scalar ? 0 : stored.extra,
          call: 2, return: 3))
      let facts = Facts(maxStaleness: .ticks(1))
      let verdict = checker.check(history, facts, Budget())
      // Banks read maps, and nothing is transferred. What is added and read in lists is a set.
      let isReadable =
        name == "bank" && shape == .map || name == "causal-reverse" && shape == .list
      #expect(verdict.validity != .holds || isReadable, "\(function) \(shape): \(verdict)")
    }
  }

  @Test("a bank's wrong first read is no truth, and options tell the rest")
  func bank() throws {
    func history(_ totals: [ValueID]) -> History {
      var history = History()
      for (place, total) in totals.enumerated() {
        let stored = history.store([0, total + 5, 1, -5])
        history.append(
          Entry(
            process: 0, function: .read, key: 0, shape: .map, value: stored.value,
            extra: stored.extra, call: Int64(2 * place), return: Int64(2 * place + 1)))
      }
      return history
    }
    let wrong = BankChecker().check(
      history([7, 10, 10, 10]), allowNegative(), Budget())
    #expect(wrong.anomalyCount == 1)
    #expect(wrong.anomalies.first?.rows == [0, 1])
    #expect(wrong.explanation.contains("7 in operation 0 and 10 in operation 1"), "\(wrong)")
    #expect(BankChecker().check(history([10]), Facts(), Budget()).validity == .violated)
    var facts = allowNegative()
    #expect(BankChecker().check(history([10, 10]), facts, Budget()).validity == .holds)
    // One read agrees with itself, whatever it holds.
    #expect(BankChecker().check(history([10]), facts, Budget()).validity == .unknown)
    facts.total = 11
    #expect(BankChecker().check(history([10]), facts, Budget()).validity == .violated)
  }

  private func allowNegative() -> Facts { Facts(allowsNegative: true) }

  @Test("registers that start at a value: what to pass is said")
  func initial() throws {
    let history = try History(
      diagram: """
        C0: |-r x 0-| |-w x 1-|
        C1:                    |-w x 0-|!
        """.replacing("!", with: ""))
    let verdict = Linearizable().check(history)
    #expect(verdict.validity == .violated && verdict.explanation.contains("--initial 0"))
  }
}
