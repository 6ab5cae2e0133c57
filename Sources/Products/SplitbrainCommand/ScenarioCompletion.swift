// Shell completion for an argument that is a scenario file or the name of a built-in scenario.

import ArgumentParser
import Foundation
import Splitbrain

extension CompletionKind {
  static let scenario: CompletionKind = .custom { _, _, prefix in
    let folder = prefix.lastIndex(of: "/").map { String(prefix[...$0]) } ?? ""
    return
      (scenarioFiles(in: folder, depth: 1, startingWith: prefix)
      + ShippedScenario.all.map(\.name).filter { $0.hasPrefix(prefix) }).sorted()
  }

  /// A folder comes with its contents, because a shell ends the word after a single candidate.
  private static func scenarioFiles(in folder: String, depth: Int, startingWith prefix: String)
    -> [String]
  {
    let names =
      (try? FileManager.default.contentsOfDirectory(
        atPath: folder.isEmpty ? "." : (folder as NSString).expandingTildeInPath)) ?? []
    return names.filter { !$0.hasPrefix(".") }.map { folder + $0 }.filter { $0.hasPrefix(prefix) }
      .flatMap { path -> [String] in
        if path.hasSuffix(".yaml") || path.hasSuffix(".yml") { return [path] }
        guard FileManager.default.fileExists(atPath: (path as NSString).expandingTildeInPath + "/.")
        else { return [] }
        return [path + "/"]
          + (depth > 0 ? scenarioFiles(in: path + "/", depth: depth - 1, startingWith: prefix) : [])
      }
  }
}
