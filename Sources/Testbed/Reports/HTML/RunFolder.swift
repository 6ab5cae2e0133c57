// A folder that `run --out` fills, as a browser asks for it: what runs there are, and their files. Nothing outside the folder can
// be named: a request names one of the files that are found in it, or nothing.

import Experiments
import Analysis
import Checking
import Foundation
import Histories
import Synchronization

/// The results in a folder, read anew whenever somebody asks.
package final class RunFolder: Sendable {
  /// The folder's path.
  package let path: String
  /// What was read of a file, and when it had been written; nothing of one that is no report on a run.
  private let known = Mutex<[String: (written: Date?, summary: Summary?)]>([:])

  /// Repeats a saved run, and returns the page of `run --html` with more sections. Nil if it cannot be repeated.
  package typealias Replayer = @Sendable (SavedRun, _ more: [Document.Section]) -> String?
  private let replay: Replayer

  /// The index has a scorecard for at most this many scenarios.
  private static let mostScorecards: Int = 10

  /// A run's row in the index.
  private struct Summary: Sendable {
    let name: String
    let design: String
    let findings: RunFindings
    let fields: [(String, JSON)]
    /// Failed runs first, then inconclusive runs. Within each group by scenario, variant and seed.
    let order: (Int, String, String, UInt64, String)
  }

  package init(path: String, replay: @escaping Replayer = { _, _ in nil }) {
    self.path = path
    self.replay = replay
  }

  /// What is there for an address, with its type; nil if nothing is.
  package func answer(to address: String) -> (type: String, body: Data)? {
    switch address {
    case "/":
      return ("text/html; charset=utf-8", Data(RunFolderPage.text(scorecards).utf8))
    case "/favicon.ico":
      return ("image/svg+xml", Data("<svg xmlns=\"http://www.w3.org/2000/svg\"/>".utf8))
    case "/runs.json": return ("application/json", Data(runs.line.utf8))
    case _ where address.hasPrefix("/runs/"):
      let name = String(address.dropFirst("/runs/".count))
      let own = files.filter { $0.key.hasPrefix(name + ".") }
      guard let run = own[name + ".json"].flatMap(SavedRun.read) else { return nil }
      return ("text/html; charset=utf-8", Data(page(of: run, named: name, files: own).utf8))
    case _ where address.hasPrefix("/files/"):
      let name = String(address.dropFirst("/files/".count))
      guard let file = files[name], let data = try? Data(contentsOf: file) else { return nil }
      // What is shown as a page may have been made by anybody.
      let type = name.hasSuffix(".json") ? "application/json" : "text/plain; charset=utf-8"
      return (type, data)
    default: return nil
    }
  }

  private func page(of run: SavedRun, named name: String, files: [String: URL]) -> String {
    let links = files.keys.sorted().map { file -> Markup in
      "<a href=\"/files/\(Self.escaped(file))\">\(file)</a>"
    }
    let more = [
      Document.Section("Files", .main, [.html(.list(links) + "<p><a href=\"/\">All runs</a></p>")])
    ]
    if let page = replay(run, more) { return page }
    let report = files["\(name).txt"].flatMap { try? String(contentsOf: $0, encoding: .utf8) }
    return run.page(named: name, report: report ?? "", more: more)
  }

  /// Percent-encodes a name for a URL path.
  private static func escaped(_ name: String) -> String {
    let plain = CharacterSet.alphanumerics.union(CharacterSet(charactersIn: "-._"))
    return name.addingPercentEncoding(withAllowedCharacters: plain) ?? ""
  }

  private func summaries(in files: [String: URL]) -> [Summary] {
    files.filter { $0.key.hasSuffix(".json") }.compactMap { summary(of: $1, named: $0) }
  }

  /// A scorecard for each scenario, with its designs in the order of their names.
  private var scorecards: [ScoreTable] {
    let runs = summaries(in: files).sorted { ($0.order.3, $0.name) < ($1.order.3, $1.name) }
    let scenarios = Dictionary(grouping: runs, by: \.order.1).sorted { $0.key < $1.key }
    return scenarios.prefix(Self.mostScorecards).map { scenario, runs in
      let designs = Dictionary(grouping: runs, by: \.design).sorted { $0.key < $1.key }
      return ScoreTable(
        scenario, designs.map { DesignScore($0, $1.map(\.findings)) })
    }
  }

  /// Regular files by name, without those that lead elsewhere.
  private var files: [String: URL] {
    let folder = URL(fileURLWithPath: path, isDirectory: true)
    let keys: Set<URLResourceKey> = [.isRegularFileKey, .isSymbolicLinkKey]
    let found = try? FileManager.default.contentsOfDirectory(
      at: folder, includingPropertiesForKeys: Array(keys), options: .skipsHiddenFiles)
    let regular = (found ?? []).filter { file in
      let values = try? file.resourceValues(forKeys: keys)
      return values?.isRegularFile == true && values?.isSymbolicLink != true
    }
    return Dictionary(regular.map { ($0.lastPathComponent, $0) }) { first, _ in first }
  }

  /// A line a run, of the reports among the files. Other files of a run may come after its report.
  private var runs: JSON {
    let files = self.files
    // `run --out` has no dots in the names of runs.
    let byRun = Dictionary(grouping: files.keys.sorted()) { $0.prefix { $0 != "." } }
    return .array(
      summaries(in: files).sorted { $0.order < $1.order }.map { summary in
        let own = byRun[summary.name.prefix { $0 != "." }] ?? []
        return .object(summary.fields + [("files", .array(own.map { .string($0) }))])
      })
  }

  private func summary(of file: URL, named name: String) -> Summary? {
    let written = try? file.resourceValues(forKeys: [.contentModificationDateKey])
      .contentModificationDate
    return known.withLock { known in
      if let found = known[name], found.written == written { return found.summary }
      let summary = Self.summary(of: file, named: name)
      known[name] = (written, summary)
      return summary
    }
  }

  /// Returns nil if the file is not the report of a run.
  private static func summary(of file: URL, named fileName: String) -> Summary? {
    guard let run = SavedRun.read(file) else { return nil }
    func text(_ value: String?) -> JSON { value.map { .string($0) } ?? .null }
    func number(_ value: Double?) -> JSON { value.map { .number($0) } ?? .null }
    let name = String(fileName.dropLast(".json".count))
    let outcome: DesignScore = run.score
    let findings: RunFindings = run.findings
    let fields: [(String, JSON)] = [
      ("name", .string(name)), ("scenario", text(run.scenario)), ("variant", text(run.variant)),
      ("strategy", text(run.strategy)), ("outcome", text(run.outcome)),
      ("requirementsVerdict", .string(outcome.requirementsVerdict.rawValue)),
      ("harm", text(outcome.harms.worst?.rawValue)), ("tone", .string(outcome.severity.rawValue)),
      ("seed", run.seed.map(JSON.seed) ?? .null),
      ("broken", .array(run.violatedChecks.map { .string($0.name) })),
      ("lost", number(findings[.lostAcknowledgedWrites])),
      ("availability", number(findings[.availability])),
      ("rto", number(findings[.rto].flatMap { $0.isFinite ? $0 : nil })),
      // JavaScript numbers cannot hold every seed.
      ("seedText", text(run.seed.map { String($0) })),
      ("page", .string("/runs/" + escaped(name))),
    ]
    let rank = [Validity.violated, .unknown].firstIndex(of: outcome.overallVerdict) ?? 2
    return Summary(
      name: name, design: run.designName, findings: run.findings, fields: fields,
      order: (rank, run.scenario ?? "", run.variant ?? "", run.seed ?? 0, name))
  }
}
