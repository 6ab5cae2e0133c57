// The scenarios that ship with the tool. Commands accept their names in place of a file.

import EmbeddedFiles
import Support

/// A file of the repository's `scenarios` folder, compiled into the tool.
package struct ShippedScenario: Sendable {
  /// The path in the repository, such as `scenarios/guides/ack-modes.yaml`.
  package let path: String
  /// The subfolder of `scenarios`, such as `guides`. Empty for a file at the top.
  package let group: String
  /// The file's name without its extension, such as `ack-modes`.
  package let name: String
  private let text: String

  /// All shipped scenarios, sorted by path.
  package static let all: [ShippedScenario] = EmbeddedFiles.all.compactMap { path, text in
    let parts = path.split(separator: "/")
    guard parts.first == "scenarios", let file = parts.last, file.hasSuffix(".yaml") else {
      return nil
    }
    return ShippedScenario(
      path: path, group: parts.dropFirst().dropLast().joined(separator: "/"),
      name: String(file.dropLast(".yaml".count)), text: text)
  }

  /// The file's contents.
  package var bytes: [UInt8] { Array(text.utf8) }

  /// Its first variant. Nil if the catalog lacks a part of it.
  package func scenario(in catalog: Catalog) -> Scenario? {
    try? Scenario.decode(
      bytes, file: path, catalog: catalog, overrides: [], to: [], strategies: []
    ).first
  }

  /// Returns the scenario with this name, `group/name` or path, or with this `name:` in its file.
  ///
  /// - Parameter bytes: If given, the contents that it must have.
  package static func named(_ name: String, withBytes bytes: [UInt8]? = nil) -> ShippedScenario? {
    let candidates: [ShippedScenario] = all.filter { scenario in
      bytes.map { $0.count == scenario.text.utf8.count && $0 == scenario.bytes } ?? true
    }
    return candidates.first {
      [$0.name, $0.path].contains(name) || $0.path == "scenarios/\(name).yaml"
    } ?? candidates.first { $0.text.split(separator: "\n").contains("name: \(name)") }
  }

  /// The error for a name that no scenario has.
  package static func missing(_ name: String, _ expected: String) -> ScenarioError {
    let hint: String =
      nearest(name, among: all.map(\.name)).map { "did you mean '\($0)'?" }
      ?? "see `splitbrain list scenarios`"
    return ScenarioError("'\(name)' is not \(expected); \(hint)", file: name)
  }
}
