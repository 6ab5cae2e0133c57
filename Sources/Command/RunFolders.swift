// What `run` leaves in folders: report, JSON and history of each run, and the regions' databases. No two runs
// share a name, whatever their variants are called.

import Foundation
import Splitbrain

/// Where the files of each run go.
final class RunFolders {
  /// The folder for reports, if they are wanted.
  let out: String?
  let format: HistoryFormat
  /// The name of each variant in paths.
  private let names: [String?: String]
  /// For each variant, the checks that a warning has named already.
  private var warned: [String?: Set<String>] = [:]

  init(out: String?, _ format: HistoryFormat, _ scenarios: [Scenario]) {
    self.out = out
    self.format = format
    var names: [String?: String] = [:]
    var taken: Set<String> = []
    for scenario in scenarios {
      let plain = scenario.variant.map(RunFolders.plain) ?? ""
      var name = plain
      var number = 2
      while !taken.insert(name).inserted {
        name = "\(plain)-\(number)"
        number += 1
      }
      names[scenario.variant] = name
    }
    self.names = names
  }

  /// A name without what means something in a path.
  private static func plain(_ name: String) -> String {
    String(name.map { $0.isLetter || $0.isNumber ? $0 : "-" })
  }

  /// Below a folder, one for each variant and seed of which there are several; nil without the folder.
  func databases(
    below folder: String?, manySeeds: Bool
  ) -> (@Sendable (_ scenario: Scenario, _ seed: UInt64) -> String)? {
    guard let folder else { return nil }
    let names = names
    return { scenario, seed in
      var path = folder
      if names.count > 1 { path += "/" + (names[scenario.variant] ?? "variant") }
      if manySeeds { path += "/\(seed)" }
      return path
    }
  }

  /// Writes what a run leaves, if it is wanted.
  func write(_ run: Run, _ report: TextReport) throws(FileFailure) {
    guard let out else { return }
    let variant = run.variant.map { names[$0] ?? RunFolders.plain($0) }
    let words = [RunFolders.plain(run.scenario)] + [variant].compactMap { $0 } + ["\(run.seed)"]
    let path = "\(out)/\(words.joined(separator: "-"))"
    try WholeFile.write(JSONReport.object(run).text + "\n", to: path + ".json")
    try WholeFile.write(report.text(run), to: path + ".txt")
    if !run.measures.losses.isEmpty {
      try WholeFile.write(LossLedger.text(run), to: path + ".losses.csv")
    }
    if let csv = SQLReport(run).csv { try WholeFile.write(csv, to: path + ".discarded.csv") }
    let (history, historyPath) = (run.history.written(format), "\(path).history.\(format.rawValue)")
    try WholeFile.write(history, to: historyPath)
    // A history has no tables, so it cannot show most violations of a SQL run.
    if run.sql == nil { warnOfHiddenViolations(of: run, exportedAs: history, to: historyPath) }
  }

  /// Checks the exported history as `check` would, and warns of each violation that it does not show. A run also sees the
  /// regions' storage.
  private func warnOfHiddenViolations(of run: Run, exportedAs bytes: [UInt8], to path: String) {
    let violated = run.checks.filter {
      $0.subject == .guarantee && $0.verdict.validity == .violated
        && warned[run.variant]?.contains($0.name) != true
    }
    guard !violated.isEmpty, let history = try? History(bytes, format: format) else { return }
    let guess = WorkloadGuess(history).workload
    let hidden = violated.map(\.name).filter { !Self.shows($0, in: history, guessed: guess) }
    guard !hidden.isEmpty else { return }
    warned[run.variant, default: []].formUnion(hidden)
    Terminal.error(
      "\(path): warning: the run violated \(hidden.joined(separator: ", ")), "
        + "but `check` cannot show that from this history alone")
  }

  /// Returns whether `check --model NAME` finds a violation.
  private static func shows(_ name: String, in history: History, guessed: HistoryWorkload) -> Bool {
    let own = ScenarioInput.catalog.checkers.filter { $0.name == name }
    let workload =
      !own.isEmpty || guessed.model(named: name) != nil
      ? guessed : HistoryWorkload.judged(by: name).first { $0.misfit($0.reading(history)) == nil }
    guard let workload else { return false }
    return HistoryVerdict(
      history, workload, models: [workload.model(named: name) ?? name], Facts(),
      Budget(operations: history.count), checkers: own
    ).validity == .violated
  }

  /// Reads the report that `write` left beside a history. Returns nil if there is none.
  ///
  /// - Returns: The report's path, and the names of the checks that the run violated.
  static func report(besideHistory history: String) -> (path: String, violated: [String])? {
    guard let name = history.wholeMatch(of: /(.+)\.history\.[^\/]+/)?.1 else { return nil }
    let path = "\(name).json"
    guard let data = FileManager.default.contents(atPath: path),
      let report = try? JSONSerialization.jsonObject(with: data) as? [String: Any],
      report["kind"] as? String == "run", let checks = report["checks"] as? [[String: Any]]
    else { return nil }
    // These checks describe the run, and are no claim about the design.
    let remarks = [RunCheck.assumptions, .versions].map(\.rawValue)
    let violated = checks.filter { $0["verdict"] as? String == "violated" }
    return (path, violated.compactMap { $0["name"] as? String }.filter { !remarks.contains($0) })
  }
}
