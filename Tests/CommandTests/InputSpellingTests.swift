// Percentages and escapes give the same result as the plain form.

import Foundation
import TestSupport
import Testing

@Suite struct InputSpellingTests {
  private static let base = "regions: [a, b]\nstrategy: {kind: async-primary}\nduration: 1s\n"
  /// Each place that takes weights.
  private static let weighted = [
    "workload: {kind: set, think: 50ms, mix: {insert: FIRST, read: SECOND}}",
    "workload: {kind: register, think: 50ms}\n"
      + "traffic: {provider: route53, policy: weighted, ttl: 100ms, weights: {a: FIRST, b: SECOND}}",
    """
    workload:
      kind: sql
      think: 200ms
      schema: CREATE TABLE t (id TEXT PRIMARY KEY)
      transactions:
        - {weight: FIRST, params: {id: uuid}, sql: "INSERT INTO t VALUES (:id)"}
        - {weight: SECOND, sql: "SELECT count(*) FROM t"}
    """,
  ]

  private func run(_ scenario: String, _ command: String = "run --store memory") throws
    -> Tool.Result
  {
    try Workspace(["s.yaml": scenario]).run("splitbrain \(command) s.yaml --format json")
  }

  private func scenario(_ template: String, _ first: String, _ second: String) -> String {
    Self.base + template.replacing("FIRST", with: first).replacing("SECOND", with: second)
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 24, of: weighted))
  func percentagesAreWeights(template: String) throws {
    let spellings = [
      [("80", "20"), ("80%", "20%"), ("'80 %'", "20"), ("0.8", "0.2")],
      [("333", "667"), ("33.3%", "66.7%"), ("33.300000000000004%", "66.7%")],
    ]
    let digests = try spellings.map { pairs in
      Set(try pairs.map { try run(scenario(template, $0, $1)).json("digest") })
    }
    #expect(digests.map(\.count) == [1, 1] && digests[0] != digests[1])
    let warned = try [("80%", "20%"), ("80", "10"), ("80%", "10%")].map {
      try run(scenario(template, $0, $1), "validate").output.contains("add up to 90%")
    }
    #expect(warned == [false, false, true])
  }

  @Test(arguments: ["-5%", "5%%", "'%'", "1.000", "1e9", "0.0000001%", "[1]", "5ms"])
  func invalidWeightsAreRefused(weight: String) throws {
    let result = try run(scenario(Self.weighted[0], weight, "1"), "validate")
    #expect(
      result.status == 65 && result.errors.hasPrefix("s.yaml:4:50: insert: expected a weight"))
  }

  @Test(arguments: [
    (#""\ud83d\ude80 \uD83D\uDE00""#, "🚀 😀"), (#""\\\ud83d\ude80""#, #"\🚀"#),
    (#""\\ud83d\\ude80""#, #"\ud83d\ude80"#), (#"'\ud83d\uDE80'"#, #"\ud83d\uDE80"#),
    (#"\ud83d # \ude80"#, #"\ud83d"#), (#""\u00e9""#, "é"),
  ])
  func surrogatesAreDecodedOnlyInDoubleQuotes(written: String, name: String) throws {
    let result = try run("name: \(written)\n" + scenario(Self.weighted[0], "1", "1"), "validate")
    #expect(result.json("scenario") == name)
  }

  @Test(.slow) func aScenarioInJSONRunsAndHasExactColumns() throws {
    let json =
      #"{"about": "NAME", "regions": ["a", "b"], "strategy": {"kind": "async-primary"}, "#
      + #""workload": {"kind": "register", "think": "50ms"}, "duration": "1s"}"#
    let escaped = json.replacing("NAME", with: #"\ud83d\ude80"#)
    #expect(
      try run(escaped).json("digest") == run(json.replacing("NAME", with: "🚀")).json("digest"))
    let invalid = try run(escaped.replacing("1s", with: "1x"), "validate")
    #expect(invalid.json("errors.0.column") == "\(escaped.count - 4)")
    for lone in [#"\ud83d"#, #"\ude80\ud83d"#, #"\ud83d \ude80"#, #"\ud83d\u0041"#] {
      let errors = try run(json.replacing("NAME", with: lone)).errors
      #expect(errors.hasPrefix("s.yaml:1:11: \(lone.prefix(6)) is half of a UTF-16 surrogate pair"))
    }
  }

  /// Histories with a violation, in each JSON format.
  private static let histories = [
    """
    {"process": 0, "call": 1, "return": 2, "f": "write", "key": "x", "value": 7, "ok": true, "note": 1}
    {"process": 1, "call": 3, "return": 4, "f": "read", "key": "x", "value": null, "ok": true, "note": 1}
    """,
    """
    [{"process": 0, "type": "invoke", "f": "txn", "value": [["append", 1, 7]], "note": 1},
     {"process": 0, "type": "fail", "f": "txn", "value": [["append", 1, 7]], "note": 1},
     {"process": 1, "type": "invoke", "f": "txn", "value": [["r", 1, null]]},
     {"process": 1, "type": "ok", "f": "txn", "value": [["r", 1, [7]]]}]
    """,
    """
    {"data": [[{"events": [{"Write": {"variable": 0, "version": 1}}], "committed": false}],
      [{"events": [{"Read": {"variable": 0, "version": 1}}], "committed": true}]], "note": 1}
    """,
  ]

  @Test(arguments: SampleSize.cases(oneIn: 3, of: histories))
  func escapesInAHistoryChangeNothing(plain: String) throws {
    func check(_ history: String) throws -> String {
      let result = try Workspace(["h": history]).run("splitbrain check h --format json")
      #expect(result.status == 1, "\(history)\n\(result.errors)")
      return result.output.replacing(/"seconds": [\d.]+/, with: "")
    }
    /// Escapes the first letter of every string, from an offset on.
    func escaped(from offset: Int) -> String {
      String(plain.prefix(offset))
        + String(plain.dropFirst(offset)).replacing(/"(\w)/) {
          "\"\\u00" + String($0.1.utf8.first ?? 0, radix: 16)
        }
    }
    let expected = try check(plain)
    for offset in [0, plain.count / 2] { #expect(try check(escaped(from: offset)) == expected) }
    for name in [#""a\"b""#, #""a\\""#, #""\"a longer name\"""#] {
      let result = try check(plain.replacing(#""note""#, with: name))
      #expect(result == expected.replacing(#""note""#, with: name))
    }
  }

  @Test func escapedNamesCanBeMappedAndMustBeValid() throws {
    let history = Self.histories[0].replacing("value", with: #"r\u00e9\"s"#)
    let workspace = try Workspace(["h": history, "bad": history.replacing("u00e9", with: "q")])
    #expect(try workspace.run(#"splitbrain check h --map 'ré"s=value'"#).status == 1)
    #expect(try workspace.run("splitbrain check bad").errors.hasPrefix("bad:1:69: unknown escape"))
  }

  @Test(arguments: ["gzip before.sql postgresql.log", "rm before.sql"])
  func aRecordingKeepsItsLog(after change: String) throws {
    let workspace = try Workspace([
      "schema.sql": "CREATE TABLE t (id int PRIMARY KEY);",
      "before.sql": "INSERT INTO t VALUES (1);",
      "postgresql.log": "2026-03-01 09:00:00 UTC [7] LOG:  statement: DELETE FROM t WHERE id = 1\n",
    ])
    let result = try workspace.run(
      "\(change) && splitbrain audit . --preset pglogical")
    #expect(result.output.contains("1 of 1 committed"))
  }
}
