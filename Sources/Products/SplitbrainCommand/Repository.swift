// Where a file stands in its repository: tools that show findings at their lines take paths from its root, wherever a command
// was typed.

import Foundation
import Splitbrain

enum Repository {
  /// CI systems name it in one of these.
  private static let root = ["GITHUB_WORKSPACE", "CI_PROJECT_DIR", "BUILD_SOURCESDIRECTORY"].lazy
    .compactMap { ProcessInfo.processInfo.environment[$0] }.first

  /// Writes annotations for code scanning, if a file for them is wanted.
  static func write(_ annotations: [Annotation], to path: String?) throws(FileFailure) {
    if let path { try WholeFile.write(SARIF.text(placed(annotations)), to: path) }
  }

  /// The text that GitHub's summary of a step already has. A report is added to it.
  static func summary(before path: String?) -> String {
    guard let path, path == ProcessInfo.processInfo.environment["GITHUB_STEP_SUMMARY"] else {
      return ""
    }
    return (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
  }

  /// Annotations with paths from the root, if that is known and has the file.
  static func placed(_ annotations: [Annotation]) -> [Annotation] {
    guard let root else { return annotations }
    let folder = URL(fileURLWithPath: root).standardizedFileURL.path + "/"
    return annotations.map { annotation in
      var placed = annotation
      placed.file = annotation.file.map { file in
        let path = URL(fileURLWithPath: file).standardizedFileURL.path
        return path.hasPrefix(folder) ? String(path.dropFirst(folder.count)) : file
      }
      return placed
    }
  }
}
