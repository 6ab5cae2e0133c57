// splitbrain check: a verdict on a history from anywhere.

import ArgumentParser
import Foundation
import Splitbrain

struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Check a recorded history for consistency anomalies.",
    discussion: """
      Reads JSON Lines and CSV; Jepsen's EDN, JSON and history.txt; etcd test logs; and the \
      formats of AWDIT, Plume, PolySI and dbcop. The format and the workload are detected. \
      Override them with --input and --workload. The workload decides how the file is read: with \
      --workload set, `add` is an insert. If a detected workload does not fit the values that \
      reads returned, the result is inconclusive and names the option to pass.

      By default the history is checked against the strongest model that its data supports. \
      Without timestamps that is a session model (strong-session-serializable for transactions). \
      --model auto checks every applicable model and prints the strongest that is not ruled out. \
      The command `list models` describes them. If the default model is violated, the report \
      lists the weaker models that hold.

      If the unit of time is known, the report includes latency, availability and recovery time. \
      It is known for ISO 8601 times, for Jepsen's histories and for those of `run --out`.

      Model names mean the same in every format. `read-atomic` follows Cerone, Bernardi and \
      Gotsman. `session-read-atomic` follows Biswas and Enea. `causal` is short for session-causal.

      A history shows only what clients saw. If `run --out` wrote it and the run's report is in \
      the same folder, a warning lists the run's violations that the history does not show.

      Exit status: 0 the model holds, 1 violated, 2 inconclusive.
      """)

  @Argument(
    help: "A history file (may be gzipped), a Jepsen store folder, or - for standard input.",
    completion: .file()) var history: String
  @Option(
    help: """
      register, cas-register, set, set-full, counter, stock, bank, list-append, rw-register, \
      transactions, multi-register, mutex, owner-aware-mutex, reentrant-mutex, acquired-permits, \
      semaphore, lock, queue, fifo-queue, unique-ids, uniqueness, orders, index, \
      ledger, long-fork, causal-reverse, monotonic, g2 or kv.
      """) var workload: String?
  @Option(help: "Comma-separated models that must all hold, or auto for every applicable model.")
  var model: String?
  @Option(help: "Wall-clock limit in seconds, including parsing.")
  var timeLimit: Double?
  @OptionGroup var output: ReportOptions
  @Option(help: "With svg, print a drawing of the first counterexample instead of the report.")
  var explain = Explanation.text
  @Option(
    help: "Write the result and drawings of the counterexamples to this HTML file.",
    completion: .file(extensions: ["html"]))
  var html: String?
  @Option(
    help: "Write the violations and their line numbers to this SARIF file.",
    completion: .file(extensions: ["sarif"]))
  var sarif: String?
  @Option(help: "Input format: \(Self.formats.joined(separator: ", ")).") var input: String?
  @Option(help: "Comma-separated functions or fields to skip, such as start-node,id.")
  var ignore: String?
  @Option(
    help: ArgumentHelp(
      "Translate the file's names of functions or fields, such as publish=enqueue,start=call.",
      valueName: "from=to,..."))
  var map: [String] = []
  @Option(help: "Unit of numeric timestamps: ns, us, ms or s.") var timeUnit: String?
  @Option(
    help:
      "Initial value of registers and counters (0, :free or a string). Nil reads return it."
  )
  var initial: String?
  @Flag(help: "Treat a failed compare-and-set as proof that the expected value was absent.")
  var failedCasObserves = false
  @Flag(
    help: "Treat nil reads as unconstrained, as Knossos does (default: nil means never written).")
  var emptyReadsSayNothing = false

  @Option(help: "Sum of all balances (bank). Default: the total that most reads returned.")
  var total: Int64?
  @Flag(help: "Allow negative balances (bank).")
  var allowNegative = false
  @Option(help: "Number of permits in the semaphore (acquired-permits).") var permits = 2
  @Option(help: "Maximum staleness of reads (bounded-staleness): 5s, 250ms or '10 versions'.")
  var maxStaleness: String?

  @Flag(help: "Assume that writes follow reads of a key within a transaction (rw-register).")
  var wfrKeys = false
  @Flag(help: "Assume that each process sees the versions of a key in order (rw-register).")
  var sequentialKeys = false
  @Flag(help: "Assume that each key is linearizable (rw-register).")
  var linearizableKeys = false
  @Option(help: "Operation numbers in the order that the database executed them, such as 2,0,1.")
  var transactionOrder: String?
  @Flag(help: "Ignore the version order recorded in the history.")
  var blackBox = false

  private static var formats: [String] { HistoryCheck(catalog: ScenarioInput.catalog).formats }

  func validate() throws {
    if model?.split(separator: ",").isEmpty == true {
      throw ValidationError("--model needs at least one model name")
    }
  }

  func run() throws {
    var outputs = OutputPaths(reading: [history])
    try outputs.tryFiles(["--html": html, "--sarif": sarif])
    do {
      try run(check())
    } catch HistoryCheckError.option(let message) {
      throw ValidationError(message)
    } catch HistoryCheckError.input(let lines) {
      for line in lines { Terminal.error(Escape.terminal(line)) }
      throw Status.badInput
    }
  }

  private func run(_ unlimited: HistoryCheck) throws {
    let limit = timeLimit.map { TimeLimit(seconds: $0) }
    let file = self.history
    let named = unlimited.workload
    let asked = model ?? named?.defaultModel(for: History()) ?? "auto"
    limit?.enforce {
      let late = HistoryVerdict(tooLateFor: [asked], named ?? .register)
      tellLate(
        CheckReport(
          file: file, models: [asked], operations: 0, result: late, seconds: timeLimit ?? 0,
          isGuessed: named == nil), of: History())
    }
    var check = unlimited
    check.deadline = limit?.deadline
    let run = RunFolders.report(besideHistory: file)
    // Histories of earlier releases do not name their unit.
    if run != nil, input == nil { check.timeUnit = check.timeUnit ?? .nanoseconds }
    let history = try check.prepared(check.read(file), name: file)
    var report = try check.run(history, name: file) { late in
      limit?.enforce { tellLate(late(), of: history) }
    }
    if let run {
      report.warnings += CheckReport.differences(
        of: report.result, fromRunThatViolated: run.violated, report: run.path)
    }
    TimeLimit.speakOnce { tell(report, of: history) }
    try writePages(report, of: history)
    Terminal.annotate(report.annotations)
    if report.result.validity != .holds { throw Status.of(report.result.validity) }
  }

  /// The options as the library takes them.
  private func check() throws -> HistoryCheck {
    var check = HistoryCheck(catalog: ScenarioInput.catalog)
    check.workload = try workload.map { name in
      guard let workload = HistoryWorkload(rawValue: name) else {
        throw ValidationError(
          unknownName(name, "workload", among: HistoryWorkload.allCases.map(\.rawValue)))
      }
      return workload
    }
    check.models = Self.list(model)
    check.format = input
    // A function may be named with EDN's colon.
    check.ignoredFunctions = Set(Self.list(ignore, trimming: " :").filter { !$0.isEmpty })
    for pair in map.flatMap({ Self.list($0) }) {
      let names = pair.split(separator: "=").flatMap { Self.list(String($0), trimming: " :") }
      guard names.count == 2 else {
        throw ValidationError("--map: expected FROM=TO, such as publish=enqueue, found '\(pair)'")
      }
      check.names[names[0]] = names[1].lowercased()
    }
    check.timeUnit = try timeUnit.map { name in
      guard let unit = TimeUnit(named: name) else {
        throw ValidationError("--time-unit: expected ns, us, ms or s, found '\(name)'")
      }
      return unit
    }
    check.initial = initial
    check.maxStaleness = maxStaleness
    if transactionOrder != nil {
      check.transactionOrder = try Self.list(transactionOrder).map { word in
        guard let number = Int(word) else {
          throw ValidationError("--transaction-order: expected operation numbers, found '\(word)'")
        }
        return number
      }
    }
    check.isBlackBox = blackBox
    check.facts.failedCompareAndSetObserves = failedCasObserves
    check.facts.emptyReadsSayNothing = emptyReadsSayNothing
    check.facts.permits = permits
    check.facts.total = total
    check.facts.allowsNegative = allowNegative
    if wfrKeys { check.facts.versionAssumptions.insert(.writesFollowReads) }
    if sequentialKeys { check.facts.versionAssumptions.insert(.sequential) }
    if linearizableKeys { check.facts.versionAssumptions.insert(.linearizable) }
    return check
  }

  /// The parts of an option with commas.
  private static func list(_ text: String?, trimming padding: String = " \t") -> [String] {
    (text ?? "").split(separator: ",").map {
      $0.trimmingCharacters(in: CharacterSet(charactersIn: padding))
    }
  }

  enum Explanation: String, ExpressibleByArgument, CaseIterable { case text, svg }

  private func tell(_ report: CheckReport, of history: History) {
    switch explain {
    case .text: output.print(json: report.json.text) { $0.highlighted(report.plain) }
    case .svg:
      if let drawing = report.drawing {
        Terminal.out(drawing.svg)
      } else {
        Terminal.error("no counterexample to draw. Result: \(report.result.validity.rawValue)")
      }
    }
  }

  private func writePages(_ report: CheckReport, of history: History) throws(FileFailure) {
    try Repository.write(report.annotations, to: sarif)
    guard let html else { return }
    let command = ReplayLine.text(typed: Array(CommandLine.arguments.dropFirst()))
    try WholeFile.write(report.html(of: history, command: command), to: html)
  }

  /// What is told in place of a verdict when time is up; the process ends with that.
  private func tellLate(_ report: CheckReport, of history: History) {
    tell(report, of: history)
    do { try writePages(report, of: history) } catch { Terminal.error("\(error)") }
    let validity = report.result.validity
    if validity != .unknown { _exit(Status.of(validity).rawValue) }
  }
}
