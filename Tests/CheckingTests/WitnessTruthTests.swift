// A verdict can be right and its argument wrong. What a witness says is held against the operations that it shows.

import Histories
import Testing

@testable import Checking

@Suite struct WitnessTruthTests {
  @Test(arguments: Twin.chosen)
  func saysWhatIsSo(twin: Twin) throws {
    try twin.forEach(Twins.part(120), seed: 114) { sample, verdict, _ in
      for anomaly in verdict.anomalies {
        let falsehood = anomaly.falsehood(in: sample.history, sample.facts)
        try #require(falsehood == nil, "\(anomaly)\n\(sample.history.picture)")
      }
    }
  }

  /// Weak models judge lists as registers under keys of their own making, which witnesses once showed.
  @Test func ofListsWitnessesShowLists() throws {
    let lines = [
      #"{"process": 0, "call": 0, "return": 1, "f": "txn", "value": [["append", "x", 1]], "ok": false}"#,
      #"{"process": 1, "call": 2, "return": 3, "f": "txn", "value": [["r", "x", [1]]], "ok": true}"#,
    ]
    let history = try History(jsonLines: Array(lines.joined(separator: "\n").utf8))
    #expect(
      SessionReadAtomic().check(history, Facts(), Budget()).anomalies.first?.explanation == [
        "Let T1 = process 0: append x 1 (line 1), which failed",
        "Let T2 = process 1: read x [1] (line 2)",
        "T2 observed T1's append of 1 to key x, but T1 failed",
      ])
  }

  /// Sentences that were false of their history, or named what the file does not have.
  @Test(arguments: [
    (
      "linearizable", #"append "a"; append "b"; read "ba""#,
      "the values read imply that line 2 must come before line 1, but"
    ),
    ("no-dirty-reads", "!txn [[:append 0 1]]; txn [[:r 0 [1]]]", "line 2 read 1, which line 1"),
    (
      "linearizable-set", "!insert 1; read [1]",
      "line 2 read 1, which line 1 inserted, but line 1 failed"
    ),
    (
      "converged", "write 1; write 2; .read 1; .read 2",
      "line 3 and line 4 disagree on the final value of key 0"
    ),
    ("stock", "add 1; add -2", "2 were sold by time 3,"),
    (
      "total-queue", "enqueue 1; dequeue 1; .read [1]",
      "1 was enqueued once and dequeued once, but line 3 still finds it in the queue once"
    ),
  ])
  func speaksOfItsHistory(_ checker: String, _ history: String, _ words: String) throws {
    let verdict = try #require(Checkers.named(checker)).init().check(History(serial: history))
    #expect(verdict.explanation.contains(words), "\(verdict)")
  }

  @Test func theJudgeTellsWhatIsNotSo() throws {
    let history = try History(
      diagram: """
        C0:  |-w x 1-|
        C1:             |-r x 1-|
        """)
    let (write, read, one) = (Term.row(0), Term.row(1), Term.value(1))
    func step(_ before: Term, _ kind: Dependency.Kind, _ after: Term) -> Dependency {
      Dependency(before: before, after: after, kind: kind)
    }
    func falsehood(_ reason: Reason) -> String? {
      Anomaly("lie", [0, 1], of: history, because: reason).falsehood(in: history, Facts())
    }
    #expect(falsehood(.precedes(dependency: step(write, .wr, read))) == nil)
    let lies: [Reason] = [
      .unwritten(read: read, value: one), .unwritten(read: read, value: .value(2)),
      .aborted(read: read, value: one, write: write),
      .readTooEarly(read: read, value: one, write: write),
      .missing(write: write, value: one, read: read), .nilBalance(read: .row(2)),
      .twoHolders(lock: .key(9), from: .instant(0)),
      .precedes(dependency: step(read, .realtime, write)),
      .precedes(dependency: step(write, .process, read)),
      .precedes(dependency: step(write, .ww, read)),
      .cycle(dependencies: [step(write, .wr, read)]), .stated(words: "take my word"),
    ]
    for lie in lies { #expect(falsehood(lie) != nil, "\(lie)") }
  }
}
