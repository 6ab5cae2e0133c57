// What `run` leaves in folders: report, JSON and history of each run, and the regions' databases. No two runs
// share a name, whatever their variants are called.

import Foundation
import Splitbrain

/// Where the files of each run go.
final class RunFolders {
  /// The folder for reports, if they are wanted.
  let out: String?
  let format: HistoryFormat
  private let reports: OutputFolder?
  private let databases: (path: String, folder: OutputFolder)?
  private let manySeeds: Bool
  /// The name of each variant in paths.
  private let names: [String?: String]
  /// For each variant, the checks that a warning has named already.
  private var warned: [String?: Set<String>] = [:]
  /// The databases of the runs that have not finished, by their subfolder.
  private var expectedDatabases: [String: [String]] = [:]

  /// - Parameter all: Every variant of the file, so that a variant's name does not depend on `--variant`.
  init(
    out: String?, _ format: HistoryFormat, databases: String?, _ scenarios: [Scenario],
    among all: [Scenario],
    manySeeds: Bool
  ) {
    (self.out, self.format, self.manySeeds) = (out, format, manySeeds)
    reports = out.map(OutputFolder.init)
    self.databases = databases.map { ($0, OutputFolder($0)) }
    var names: [String?: String] = [:]
    var taken: Set<String> = []
    for scenario in all {
      let plain = scenario.variant.map(RunFolders.plain) ?? ""
      var name = plain
      var number = 2
      // Some file systems ignore case.
      while !taken.insert(name.lowercased()).inserted {
        name = "\(plain)-\(number)"
        number += 1
      }
      names[scenario.variant] = name
    }
    self.names = names.filter { entry in scenarios.contains { $0.variant == entry.key } }
  }

  /// A name without what means something in a path.
  private static func plain(_ name: String) -> String {
    // One `Character` can be a letter followed by a slash.
    String(
      name.prefix(60).map {
        ($0.isLetter || $0.isNumber) && !$0.unicodeScalars.contains("/") ? $0 : "-"
      })
  }

  /// Returns the folder for a run's databases. Nil if they are not wanted.
  var databaseFolder: (@Sendable (_ scenario: Scenario, _ seed: UInt64) -> String)? {
    guard let path = databases?.path else { return nil }
    return { [names, manySeeds] scenario, seed in
      ([path] + RunFolders.subfolders(scenario.variant, names, manySeeds ? seed : nil)).joined(
        separator: "/")
    }
  }

  /// A subfolder for the variant if there are several, and one for the seed.
  private static func subfolders(_ variant: String?, _ names: [String?: String], _ seed: UInt64?)
    -> [String]
  {
    (names.count > 1 ? [names[variant] ?? "variant"] : []) + (seed.map { ["\($0)"] } ?? [])
  }

  /// Throws if a file that every run writes would replace one of the user's. It comes before the first run, so that nothing is written then.
  func requireFreeNames(for jobs: [Job]) throws(FileFailure) {
    guard reports != nil || databases != nil else { return }
    var expected: [String: [String]] = [:]
    for job in jobs {
      let scenario: Scenario = job.scenario
      if let reports {
        let name: String = fileName(scenario.name, scenario.variant, job.seed)
        let history: String = "\(name).history.\(format.rawValue)"
        // The manifests of 0.8.0 list a run's history, but not its reports. Those get a backup.
        let hasHistory: Bool = histories(of: name).contains(where: reports.lists)
        let own: [String] = ["\(name).json", "\(name).txt"].filter {
          !hasHistory || reports.lists($0)
        }
        try reports.requireFree(own + [history])
      }
      if let folder = databases?.folder {
        let prefix: String = databasePrefix(scenario.variant, job.seed)
        let names: [String] = scenario.topology.regions.map { "\(prefix)\($0).sqlite" }
        try folder.requireFree(names)
        expected[prefix] = names
      }
    }
    expectedDatabases = expected
  }

  /// Records which files were written, and removes the databases of the runs that did not finish.
  func save() {
    for names in expectedDatabases.values { databases?.folder.discard(names) }
    reports?.save()
    databases?.folder.save()
  }

  private func fileName(_ scenario: String, _ variant: String?, _ seed: UInt64) -> String {
    let variant: String? = variant.map { names[$0] ?? Self.plain($0) }
    return [Self.plain(scenario), variant, "\(seed)"].compactMap(\.self).joined(separator: "-")
  }

  private func histories(of name: String) -> [String] {
    HistoryFormat.written.map { "\(name).history.\($0.rawValue)" }
  }

  private func databasePrefix(_ variant: String?, _ seed: UInt64) -> String {
    Self.subfolders(variant, names, manySeeds ? seed : nil).map { $0 + "/" }.joined()
  }

  /// Lists a run's databases, and removes those of regions that an earlier run had, and this one has not.
  private func recordDatabases(of run: Run) {
    guard let folder = databases?.folder else { return }
    let prefix: String = databasePrefix(run.variant, run.seed)
    folder.adopt(expectedDatabases.removeValue(forKey: prefix) ?? [])
    folder.removeOutdated(
      among: folder.earlierNames(withPrefix: prefix).filter { $0.hasSuffix(".sqlite") })
  }

  /// Writes a run's files, and removes those that only an earlier run of the same name had.
  func write(_ run: Run, replay: String, _ inputs: [ProcessInput] = []) throws(FileFailure) {
    recordDatabases(of: run)
    guard let out, let reports else { return }
    let name: String = fileName(run.scenario, run.variant, run.seed)
    let tables = [
      ("\(name).losses.csv", run.measures.data.losses.isEmpty ? nil : LossLedger.text(run)),
      ("\(name).discarded.csv", SQLReport(run).csv),
    ]
    var texts: [(name: String, text: String)] = tables.compactMap { file, csv in
      csv.map { (file, $0) }
    }
    var starts: [Region.ID: Int] = [:]
    for input in inputs {
      starts[input.region, default: 0] += 1
      let process = "\(run.topology.name(of: input.region))-\(starts[input.region, default: 0])"
      texts.append(("\(name).\(process).input.jsonl", input.lines))
    }
    try reports.requireFree(texts.map(\.name))
    texts += [
      (
        "\(name).txt", Escape.terminal(RunReport.details(of: run, replay: replay), keepsLines: true)
      ),
      ("\(name).json", JSONReport.object(run).text + "\n"),
    ]
    let (history, historyName) = (run.history.written(format), "\(name).history.\(format.rawValue)")
    try reports.write([(historyName, history)] + texts.map { ($0.name, Array($0.text.utf8)) })
    reports.removeOutdated(
      among: tables.map(\.0) + histories(of: name)
        + reports.earlierNames().filter { $0.hasPrefix("\(name).") && $0.hasSuffix(".input.jsonl") }
    )
    let historyPath = "\(out)/\(historyName)"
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
    FileGuard.recordInput(path)
    guard let report = SavedRun.read(URL(fileURLWithPath: path)) else { return nil }
    // These checks describe the run, and are no claim about the design.
    let remarks = [RunCheck.assumptions, .versions].map(\.rawValue)
    return (path, report.violatedNames.filter { !remarks.contains($0) })
  }
}
