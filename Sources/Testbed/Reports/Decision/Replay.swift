// The command that repeats one run of a design.

import Analysis
import Experiments
import ScenarioFile
import Support

/// One run of one cell of a design.
package struct Replay: Hashable {
  let file: String
  let words: [String]

  var command: String { ReplayLine.text(file, words) }

  /// Returns "replay: COMMAND" on lines that a shell joins again.
  func lines(indent: String, width: Int?) -> [String] {
    var options: [String] = []
    var takesValue = false
    for word in ReplayLine.arguments(words) {
      if takesValue {
        options[options.count - 1] += " " + Escape.shell(word)
      } else {
        options.append(Escape.shell(word))
      }
      takesValue = !takesValue && !word.contains("=")
    }
    var lines = ["\(indent)replay: \(ReplayLine.text(file, []))"]
    for option in options {
      if lines[lines.count - 1].terminalWidth + option.terminalWidth + 3 > width ?? .max {
        lines[lines.count - 1] += " \\"
        lines.append(indent + " ")
      }
      lines[lines.count - 1] += " " + option
    }
    return lines
  }
}

extension Candidate {
  /// Returns nil without a seed, or if the design came from no file.
  func replay(file: String, cell: CellName?, seed: UInt64?) -> Replay? {
    guard !file.isEmpty, let seed else { return nil }
    return Replay(file: file, words: words(for: cell) + ["--seed", "\(seed)"])
  }

  func replay(file: String, _ run: Sample) -> Replay? {
    replay(file: file, cell: run.evidence.cell, seed: run.seed)
  }
}
