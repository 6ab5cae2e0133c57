// A small history with what checkers must say of it, written as text, so that a new one needs no compiler:
//
//     # Why, if that is not plain.
//     check linearizable initial=0
//       0 0 5 write x 1
//       1 6 9 read x 0
//     violated
//     found: stale-read 0 1
//
// The first line asks: `check CHECKER`, `isolation MODEL`, or, as the command does, `as WORKLOAD [MODEL,MODEL]`, where the
// workload may be `guessed`. Facts and a budget follow (`Case.set`).
// An operation is its process, call, return (`?` if nobody heard), function, key (`-` for none) and value, as in JSON Lines
// but without blanks; then perhaps `failed`, `final`, `version=[1,0]`, `client=1`, `region=1`.
// The other lines must be among those of `CaseOutput`. The first is the verdict; of the rest a case has only what it is about.

import Checking
import Histories
import Synchronization

struct Case: Sendable {
  struct Malformed: Error { let line: Substring }

  private enum Question {
    case checker(any Checker.Type)
    case isolation(IsolationModel)
    /// Nil for what is guessed, and for all its models.
    case workload(HistoryWorkload?, models: [String]?)
  }

  private let question: Question
  private(set) var history: History
  private(set) var facts = Facts()
  private var budget = Budget()
  /// How often a search may ask for the time before it is too late.
  private var patience: Int?
  let expected: [String]

  /// The text of each case of a file: they are parted by empty lines.
  static func texts(in file: String) -> [String] {
    file.utf8.split(separator: 0x0A, omittingEmptySubsequences: false)
      .filter { $0.first != UInt8(ascii: "#") }.split(whereSeparator: \.isEmpty)
      .map { String(decoding: Array($0.joined(separator: [0x0A])), as: UTF8.self) }
  }

  init(_ text: String) throws {
    let lines = text.utf8.split(separator: 0x0A).map(Substring.init)
    let operations = lines.dropFirst().prefix { $0.hasPrefix(" ") }
    expected = lines.dropFirst(1 + operations.count).map(String.init)
    history = try History(jsonLines: Array(operations.map(Self.json).joined(separator: "\n").utf8))
    var words = lines[0].split(separator: " ").map(String.init)[...]
    let (verb, name) = (words.popFirst(), words.popFirst() ?? "")
    let workload = HistoryWorkload(rawValue: name)
    if verb == "check", let checker = Checkers.named(name) {
      question = .checker(checker)
    } else if verb == "isolation", let model = IsolationModel.named(name) {
      question = .isolation(model)
    } else if verb == "as", workload != nil || name == "guessed" {
      let models = words.first?.contains("=") == false ? words.popFirst() : nil
      question = .workload(workload, models: models?.split(separator: ",").map(String.init))
    } else {
      throw Malformed(line: lines[0])
    }
    for word in words {
      let parts = word.split(separator: "=")
      guard parts.count == 2, let number = Int(parts[1]), set(parts[0], to: number) else {
        throw Malformed(line: lines[0])
      }
    }
  }

  /// False if nothing has that name. What is yes or no is 1 or 0.
  private mutating func set(_ name: Substring, to number: Int) -> Bool {
    switch name {
    case "accounts": facts.accounts = number
    case "total": facts.total = Int64(number)
    case "negative": facts.allowsNegative = number == 1
    case "initial": facts.initial = ValueID(number)
    case "start": facts.counterStart = Int64(number)
    case "counters": facts.areCounters = number == 1
    case "failed-cas-observes": facts.failedCompareAndSetObserves = number == 1
    case "empty-reads-say-nothing": facts.emptyReadsSayNothing = number == 1
    case "assume": facts.versionAssumptions = VersionAssumptions(rawValue: number)
    case "ticks": facts.maxStaleness = .ticks(Int64(number))
    case "versions": facts.maxStaleness = .versions(Int64(number))
    case "permits": facts.permits = number
    case "steps": budget.steps = number
    case "bytes": budget.bytes = number
    case "late": patience = number
    case "times" where number == 0: history = history.withoutTimes
    case "sessions" where number == 0:
      history = history.withoutSessions
      history.evidence.remove(.sessions)
    default: return false
    }
    return true
  }

  /// An operation as a line of a history file.
  private static func json(_ line: Substring) throws -> String {
    let words = line.utf8.split(separator: 0x20).map(Substring.init)
    guard words.count >= 6 else { throw Malformed(line: line) }
    let isHeard = words[2] != "?"
    let isOK = !isHeard ? "null" : words.contains("failed") ? "false" : "true"
    var fields = [
      #""process":\#(words[0]),"call":\#(words[1]),"return":\#(isHeard ? words[2] : "null")"#,
      #""f":"\#(words[3])","value":\#(words[5]),"ok":\#(isOK)"#,
    ]
    if words[4] != "-" {
      fields.append(#""key":"# + (Int(words[4]) == nil ? "\"\(words[4])\"" : "\(words[4])"))
    }
    for word in words.dropFirst(6) where word != "failed" {
      let parts = word.split(separator: "=")
      guard word == "final" || parts.count == 2 else { throw Malformed(line: line) }
      fields.append("\"\(parts[0])\":\(parts.count == 2 ? parts[1] : "true")")
    }
    return "{\(fields.joined(separator: ","))}"
  }

  /// What the checkers say.
  func output() -> CaseOutput {
    var budget = budget
    if let patience {
      let asked = Atomic(0)
      budget.deadline = { asked.add(1, ordering: .relaxed).oldValue >= patience }
    }
    switch question {
    case .checker(let checker): return CaseOutput(checker.init().judge(history, facts, budget))
    case .isolation(let model):
      let analysis = IsolationAnalysis(history, facts, budget)
      return CaseOutput(analysis.verdict(model, on: history, facts, budget), by: analysis)
    case .workload(let named, let models):
      let guess = named == nil ? WorkloadGuess(history) : nil
      let workload = named ?? guess?.workload ?? .register
      let models = models ?? workload.models(for: history)
      let all = HistoryVerdict(
        history, workload, models: models, facts, budget, doubt: guess?.doubt)
      return CaseOutput(all, guess)
    }
  }
}
