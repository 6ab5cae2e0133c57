// A finding is data: whoever has it needs neither the history nor its sentences.

import Histories
import Testing

@testable import Checking

@Suite struct AnomalyTests {
  @Test("the operations of a finding are a history that is a violation by itself")
  func judgedAgain() throws {
    let history = try History(
      diagram: """
        C0:  |-w x 1-| |-w y 5-| |-w x 2-|
        C1:                                 |-r x 1-|
        """)
    let anomaly = try #require(Linearizable().check(history).anomalies.first)
    #expect(anomaly.rows == [0, 2, 3])
    let lines = (0..<anomaly.operations.count).map { anomaly.operations.jsonLine($0) }
    let again = try History(jsonLines: Array(lines.joined(separator: "\n").utf8))
    #expect(Linearizable().check(again).validity == .violated)
  }

  @Test("lists, strings and steps come along, and nothing else of the history")
  func excerpt() throws {
    let texts = [
      #"{"process": "a", "call": 0, "return": 1, "f": "insert", "key": "s", "value": 1, "ok": true}"#,
      #"{"process": "b", "call": 2, "return": 3, "f": "read", "key": "s", "value": [1, 2, 3], "ok": true}"#,
      #"{"process": "a", "call": 4, "return": 5, "f": "txn", "value": [["r", "x", [7, 8]], ["append", "y", 9]], "ok": true}"#,
    ]
    let history = try History(jsonLines: Array(texts.joined(separator: "\n").utf8))
    for row in 0..<history.count {
      let excerpt = history.excerpt([row])
      #expect(excerpt.jsonLine(0) == history.jsonLine(row))
      #expect(excerpt.pool.count == [0, 3, 2][row])
      #expect(excerpt.origin(of: 0) == row)
    }
  }

  @Test("of very many operations the first and the last are told")
  func many() {
    var history = History()
    for row in 0..<100 {
      history.append(
        Entry(
          process: 0, function: .write, key: 0, value: ValueID(row), call: Int64(2 * row),
          return: Int64(2 * row + 1)))
    }
    let anomaly = Anomaly("too-many", Array(0..<100), of: history, because: "they are too many")
    #expect(anomaly.rows.count == 100 && anomaly.told == Array(0..<23) + [99])
    #expect(anomaly.explanation.count == 26)
    #expect(anomaly.explanation[23] == "... and 76 more")
    #expect(anomaly.explanation.last == "they are too many")
  }

  @Test("transactions have names, and reasons call them by these")
  func names() throws {
    let text =
      #"{"process": 0, "call": 0, "return": 1, "f": "txn", "value": [["w", "x", 1]], "ok": false}"#
    let history = try History(jsonLines: Array(text.utf8))
    let anomaly = Anomaly("dirty", [0], of: history, because: "T1 failed")
    #expect(
      anomaly.explanation == [
        "Let T1 = process 0: write x 1 (line 1), which failed", "T1 failed",
      ])
  }
}
