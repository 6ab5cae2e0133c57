// What the tool tells while it runs.

import Foundation

/// Prints at once, also into a file.
func say(_ text: String) { FileHandle.standardOutput.write(Data((text + "\n").utf8)) }

/// Outcomes as they come, in a file: what became of each mutant, its name, and how long it took. Its last line counts.
final class Log: Sendable {
  private let lock = NSLock()
  private let file: FileHandle
  nonisolated(unsafe) private var outcomes: [String: Outcome] = [:]
  nonisolated(unsafe) private var added = 0

  /// - Parameter goesOn: Whether what is in the file is kept.
  init(_ url: URL, goesOn: Bool) throws {
    if !goesOn { try Data().write(to: url) }
    for line in try String(contentsOf: url, encoding: .utf8).split(separator: "\n") {
      let fields = line.split(separator: "\t").map(String.init)
      if fields.count == 3 { outcomes[fields[1]] = Outcome(rawValue: fields[0]) }
    }
    file = try FileHandle(forWritingTo: url)
    try file.seekToEnd()
  }

  subscript(mutant: Mutant) -> Outcome? { lock.withLock { outcomes[mutant.name] } }

  func add(_ mutant: Mutant, _ outcome: Outcome, _ seconds: Double) {
    let line = "\(outcome.rawValue)\t\(mutant.name)\t\(String(format: "%.2f", seconds)) s\n"
    lock.withLock {
      file.write(Data(line.utf8))
      outcomes[mutant.name] = outcome
      added += 1
      if added % 200 == 0 { say("\(added) done") }
    }
  }
}
