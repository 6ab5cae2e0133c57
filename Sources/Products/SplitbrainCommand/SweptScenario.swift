// Compares the scenario in a results file with the files on disk. A replay command names a file, and gives a different run if that
// file was edited after the sweep.

import Foundation
import Splitbrain

/// The state of the files that a sweep's replay commands read.
struct SweptScenario {
  /// The scenario file that replay commands name. If the original was edited, this is the name for a restored copy.
  let path: String
  /// For each edited file, a message with the command that restores it.
  let changes: [String]

  init(of results: ResultsFile) {
    let plan = results.plan
    var changes: [String] = []
    if Self.hasText(of: plan, at: plan.file) == false {
      // The copy is in the same folder, so that paths of SQL files still resolve.
      let stem = plan.file.replacing(/\.ya?ml$/, with: "")
      path = "\(stem).swept-\(Array(plan.text.utf8).checksum).yaml"
      if Self.hasText(of: plan, at: path) != true {
        let command = ReplayLine.text("results", results.path, ["--scenario"])
        changes.append(
          "\(plan.file) has changed since the sweep. To replay a run, first restore the swept version:\n"
            + "  \(command) > \(Escape.shell(path))")
      }
    } else {
      path = plan.file
    }
    for (file, text) in plan.files.sorted(by: <)
    where ScenarioInput.isFile(file)
      && ScenarioInput.catalog.tableWorkload.map({ !$0.file(file, has: text) }) == true
    {
      changes.append(
        "\(file) has changed since the sweep. To replay a run, first restore the swept version, which this prints:\n  "
          + ReplayLine.text(
            "results", results.path, ["--sql", "SELECT * FROM files", "--format", "json"]))
    }
    self.changes = changes
  }

  /// Whether a file or built-in scenario has the plan's text. Returns nil if neither exists.
  private static func hasText(of plan: SweepPlan, at path: String) -> Bool? {
    func matches(_ bytes: [UInt8]) -> Bool { String(decoding: bytes, as: UTF8.self) == plan.text }
    let type = try? FileManager.default.attributesOfItem(
      atPath: URL(fileURLWithPath: path).resolvingSymlinksInPath().path)[.type]
    guard type as? FileAttributeType == .typeRegular, !path.hasPrefix("/dev/") else {
      return ShippedScenario.named(path).map { matches($0.bytes) }
    }
    guard let data = FileManager.default.contents(atPath: path) else { return nil }
    if matches(Array(data)) { return true }
    // The plan has the text after decoding.
    let loaded = try? Scenario.load(path: path, catalog: ScenarioInput.catalog)
    return loaded?.first.map { matches($0.text) } ?? false
  }
}
