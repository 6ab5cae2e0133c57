// The smallest history for each mutant that all other tests let live, or found only after many seconds.

import Checking
import Histories
import Testing

@Suite struct SurvivorTests {
  private func check(_ checker: String, _ history: History) throws -> Verdict {
    try #require(Checkers.named(checker)).init().check(history)
  }

  private func anomalies(_ model: String, _ history: History, _ facts: Facts = Facts()) throws
    -> [String]
  {
    IsolationAnalysis(history, facts).verdict(try #require(IsolationModel.named(model))).anomalies
      .map(\.name)
  }

  @Test(arguments: [
    // What covers the moment of an empty dequeue is neither the first element nor the last.
    (
      "linearizable-queue",
      "enqueue 1; enqueue 2; enqueue 3; dequeue 1; dequeue 3; dequeue nil; dequeue 2", "violated"
    ),
    ("total-queue", "enqueue 1; dequeue 1; insert 5 :key 1; .read [5] :key 1", "holds"),
    ("fencing", "acquire 1; write 1; read :a", "unknown"),
    ("fencing", "acquire 2; read :a; acquire 1", "violated"),
    ("linearizable", #"append ""; append "a"; read "a""#, "holds"),
    ("linearizable", #"append ""; append "a"; read """#, "violated"),
    ("linearizable", "txn []; txn [[:w 1 1] [:w 2 1]]; txn [[:r 1 1] [:r 2 1]]", "holds"),
    (
      "session-read-atomic", "txn [[:w 1 1] [:w 2 1]]; txn [[:r 2 nil] [:r 1 1]] :process 1",
      "violated"
    ),
  ])
  func judged(_ checker: String, _ history: String, _ validity: String) throws {
    let verdict = try check(checker, History(serial: history))
    #expect(verdict.validity.rawValue == validity, "\(verdict)")
  }

  /// An operation that failed in no time does not part those before and after it.
  @Test(arguments: [("linearizable", Function.write), ("linearizable-set", .insert)])
  func aProcessKeepsItsOrderAcrossAFailure(_ checker: String, _ change: Function) throws {
    let history = History([
      Entry(process: 0, function: change, key: 0, value: 1, call: 0, return: 5),
      Entry(process: 0, function: change, key: 0, value: 2, completion: .fail, call: 5, return: 5),
      Entry(process: 0, function: .read, key: 0, shape: .none, value: 0, call: 5, return: 9),
    ])
    #expect(try check(checker, history).validity == .violated)
  }

  @Test func anIntermediateReadOfALaterTransaction() throws {
    let history = try History(
      serial: "txn [[:append 2 1]]; txn [[:append 1 1] [:append 1 2]]; txn [[:r 1 [1]]]")
    #expect(try anomalies("read-committed", history) == ["G1b"])
  }

  @Test func linearizableKeysOrderBlindWrites() throws {
    let history = try History(serial: "txn [[:w 1 1]]; txn [[:w 1 2]]; txn [[:r 1 1]]")
    #expect(try anomalies("serializable", history) == [])
    #expect(
      try anomalies("serializable", history, Facts(versionAssumptions: .linearizable)) == [
        "cyclic-versions"
      ])
  }

  @Test func withoutSessionsProcessesHaveNoOrder() throws {
    var history = try History(serial: "txn [[:append 1 1]]; txn [[:r 1 []]]; txn [[:r 1 [1]]]")
    #expect(try anomalies("strong-session-serializable", history) != [])
    history.evidence = []
    #expect(try anomalies("strong-session-serializable", history) == [])
  }

  @Test func figures() throws {
    #expect(
      try check("no-lost-writes", History(serial: "insert 1; ?insert 2 :process 1; .read [1]"))
        .judged == 1)
    #expect(
      try check("linearizable-set", History(serial: "insert 1; read [1 1 1]")).explanation
        .hasSuffix("1 is there 3 times"))
    let stale = History([
      Entry(
        process: 0, function: .write, key: 0, value: 1, call: 0, return: 1, version: Version(1, 0)),
      Entry(
        process: 0, function: .write, key: 0, value: 2, call: 2, return: 3, version: Version(2, 0)),
      Entry(
        process: 0, function: .read, key: 0, value: 1, call: 10, return: 11, version: Version(1, 0)),
    ])
    #expect(try check("read-your-writes", stale).counts.contains(Count("worst-time", 7)))
  }
}
