// Any value of a file is a value: nothing, names, strings, collections and the most extreme integers are compared by
// equality, and told as themselves.

import Checking
import Histories
import Testing

@Suite("Values of any kind")
struct AnyValueTests {
  private func judge(_ history: History, _ model: String? = nil) -> HistoryVerdict {
    let guess = WorkloadGuess(history)
    return HistoryVerdict(
      history, guess.workload, models: [model ?? guess.workload.models[0]], Facts(), Budget(),
      doubt: guess.doubt)
  }

  /// Operations of one process, one after another: ":f value", or ":f asked -> told".
  private func history(_ operations: [String]) throws -> History {
    var lines: [String] = []
    for operation in operations {
      let space = operation.firstIndex(of: " ") ?? operation.endIndex
      let name = operation[..<space]
      let value = String(operation[space...].dropFirst())
      let isRead = name == ":read" || name == ":dequeue"
      let asked = isRead ? "nil" : value.replacing(" -> ", with: "|").split(separator: "|")[0]
      let told = value.replacing(" -> ", with: "|").split(separator: "|").last ?? ""
      lines.append("{:process 0, :type :invoke, :f \(name), :value \(asked)}")
      lines.append("{:process 0, :type :ok, :f \(name), :value \(told)}")
    }
    return try History(edn: Array(lines.joined(separator: "\n").utf8))
  }

  /// Nobody adds up names, or says which is less: where numbers are needed, what is none tells nothing.
  @Test(arguments: [
    ("bank", [":read {0 50, 1 50}", ":read {0 50, 1 nil}"], "nil-balance"),
    ("bank", [":read {0 50, 1 50}", ":read {0 50, 1 50.5}"], nil),
    ("bank", [":read {0 50, 1 50}", ":read {0 50, 1 \"50\"}"], nil),
    ("index", [":insert [nil]", ":read [nil]"], nil),
    (
      "index", [":insert [-9223372036854775808]", ":read [-9223372036854775808]"], "dangling-entry"
    ),
    ("stock", [":increment 5", ":increment -1", ":read \"sold out\""], nil),
    ("monotonic", [":increment 1", ":read 1", ":read \"one\""], nil),
    ("fencing", [":acquire \"f\"", ":acquire \"e\""], nil),
  ])
  func namesAreNoNumbers(checker: String, operations: [String], anomaly: String?) throws {
    let checker = try #require(Checkers.named(checker)).init()
    let verdict = checker.check(try history(operations))
    #expect(verdict.validity == (anomaly == nil ? .unknown : .violated), "\(verdict)")
    #expect(verdict.anomalies.first?.name == anomaly, "\(verdict)")
  }

  private static let cases: [(operations: [String], validity: Validity)] = [
    // Nothing: create if absent, delete.
    ([":cas [nil 1]", ":read 1"], .holds),
    ([":cas [nil 1]", ":cas [nil 2]"], .violated),
    ([":write 1", ":write nil", ":read nil", ":cas [nil 2]", ":read 2"], .holds),
    ([":write 1", ":write nil", ":read 1"], .violated),
    ([":write 1", ":read nil"], .violated),
    // Collections in a register.
    ([":write [1]", ":read [1]"], .holds),
    ([":write [1]", ":write [2]", ":read [1]"], .violated),
    ([":write {:b 2, :a #{1 2}}", ":read {:a #{2 1}, :b 2}"], .holds),
    ([":cas [nil [1 2]]", ":read [1 2]"], .holds),
    ([":write []", ":read []"], .holds),
    ([":write []", ":read nil"], .violated),
    // What only looks the same.
    ([":write 5", ":read 5"], .holds),
    ([":write 5", ":read \"5\""], .violated),
    ([":write :5", ":read \"5\""], .violated),
    ([":write :nil", ":read nil"], .violated),
    ([":write :a", ":cas [:a \"a\"]", ":read \"a\""], .holds),
    ([":write \"a\"", ":cas [\"a\" 7]", ":read 7"], .holds),
    ([":write true", ":read true"], .holds),
    ([":write :a", ":read -9223372036854775807"], .violated),
    ([":write -9223372036854775808", ":read -9223372036854775808"], .holds),
    ([":write -9223372036854775808", ":read nil"], .violated),
    // Numbers with a fraction are compared as numbers.
    ([":write 7.5", ":read 7.50"], .holds),
    ([":write 7.5M", ":read 75e-1"], .holds),
    ([":write 7.0", ":read 7"], .holds),
    ([":write 7.5", ":read 7.6"], .violated),
    ([":write 0.12345678901234567891", ":read 0.12345678901234567892"], .violated),
    // Sets and queues.
    ([":insert \"a\"", ":insert -9223372036854775807", ":read #{\"a\"}"], .violated),
    ([":insert [1 2]", ":insert [1 3]", ":read #{[1 2] [1 3]}"], .holds),
    ([":insert nil", ":read #{nil}"], .holds),
    ([":enqueue [1 2]", ":dequeue [1 2]"], .holds),
    ([":enqueue [1 2]", ":dequeue [1 3]"], .violated),
    // Transactions.
    ([":txn [[:append :x nil]]", ":txn [[:r :x nil]] -> [[:r :x [nil]]]"], .holds),
    ([":txn [[:append :x [1 2]]]", ":txn [[:r :x nil]] -> [[:r :x [[1 2]]]]"], .holds),
    ([":txn [[:w :x 1]]", ":txn [[:w :x nil]]", ":txn [[:r :x nil]]"], .holds),
    ([":txn [[:w :x 1]]", ":txn [[:r :x nil]]"], .violated),
    ([":txn [[:w :x [1 2]]]", ":txn [[:r :x nil]] -> [[:r :x [1 2]]]"], .holds),
    ([":txn [[:w :x 1] [:w :x nil] [:r :x nil]]"], .holds),
  ]

  @Test("is judged by equality, and the same in every format", arguments: cases)
  func judged(operations: [String], validity: Validity) throws {
    let history = try history(operations)
    let verdict = judge(history)
    #expect(verdict.validity == validity, "\(verdict.verdicts)")
    for format in HistoryFormat.written {
      let text = history.written(format)
      let again = try History(text, format: format)
      #expect(judge(again).validity == validity, "\(String(decoding: text, as: UTF8.self))")
      #expect(again.written(format) == text)
      #expect(again.events(.edn) == history.events(.edn))
    }
  }

  @Test(
    "registers of any value are judged by every model of registers",
    arguments: [":cas [nil 1]", ":write \"a\"", ":write [1 2]", ":write nil"])
  func registers(operation: String) throws {
    let told = ["[nil 1]": "1"][operation.split(separator: " ", maxSplits: 1)[1]]
    let read = ":read \(told ?? String(operation.split(separator: " ", maxSplits: 1)[1]))"
    for model in RegisterModel.all.map(\.name) {
      let verdict = judge(try history([operation, read]), model)
      #expect(verdict.validity != .violated, "\(verdict.verdicts)")
      // Whether a read of nothing saw the write of it or the start, a session alone does not tell.
      if ["linearizable", "sequential"].contains(model), operation != ":write nil" {
        #expect(verdict.validity == .holds, "\(verdict.verdicts)")
      }
    }
  }

  @Test("and told by its name")
  func names() throws {
    func told(_ operations: String...) throws -> String {
      judge(try history(operations)).verdicts.flatMap { $0.anomalies.flatMap(\.explanation) }
        .joined(separator: "\n")
    }
    let texts = [
      try told(":write :red", ":write [1 2]", ":read :red"),
      try told(":write nil", ":write 14", ":read nil"),
      try told(":insert \"a\"", ":insert :b", ":read #{\"a\"}"),
      try told(":txn [[:w :x :red]]", ":txn [[:w :x nil]]", ":txn [[:r :x :red]]"),
      try told(":write 14", ":read nil"),
    ]
    for text in texts { #expect(!text.contains("-92233720368547") && !text.isEmpty, "\(text)") }
    #expect(texts[0].contains("wrote :red to") && texts[0].contains("wrote [1 2] to"))
    #expect(texts[2].contains("inserted :b into"))
    #expect(texts[4].contains("the initial value nil must precede 14"))
  }

  @Test("a list that is written as a whole beside appends is refused where it stands")
  func ambiguous() {
    #expect {
      try history([":txn [[:append :x 1]]", ":txn [[:w :x [1 2]]]"])
    } throws: { error in
      String(describing: error).hasPrefix("3:53: the history both writes whole lists")
    }
  }
}
