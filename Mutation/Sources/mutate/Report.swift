// What became of the mutants, by file and in all, and those that nobody found.

import Foundation

struct Report {
  let outcomes: [(mutant: Mutant, outcome: Outcome)]

  private struct Row {
    var counts: [Outcome: Int] = [:]
    subscript(outcome: Outcome) -> Int { counts[outcome, default: 0] }
    var all: Int { counts.values.reduce(0, +) }

    /// A mutant that no test meets counts against the rate: that fault would not be found either.
    func line(_ name: String) -> String {
      String(
        format: "%6d %6d %6d %8d %10d %7d  %3d%%  ", all, self[.killed], self[.timedOut],
        self[.survived], self[.unfinished],
        self[.notMet], (self[.killed] + self[.timedOut]) * 100 / max(all, 1)) + name
    }
  }

  var text: String {
    var files: [String: Row] = [:]
    var folders: [String: Row] = [:]
    var all = Row()
    for (mutant, outcome) in outcomes {
      let folder = mutant.file.split(separator: "/").dropLast().joined(separator: "/") + "/"
      files[mutant.file, default: Row()].counts[outcome, default: 0] += 1
      folders[folder, default: Row()].counts[outcome, default: 0] += 1
      all.counts[outcome, default: 0] += 1
    }
    let head = "   all killed    out survived unfinished not met  rate"
    return
      (list(.survived, "Survivors")
      + list(.unfinished, "Survivors of the tests that there was time for")
      + list(.notMet, "Not met by any test") + [head]
      + files.sorted { $0.key < $1.key }.map { $1.line($0) } + [head]
      + folders.sorted { $0.key < $1.key }.map { $1.line($0) } + [all.line("in all")])
      .joined(separator: "\n") + "\n"
  }

  private func list(_ outcome: Outcome, _ title: String) -> [String] {
    let names = outcomes.filter { $0.outcome == outcome }.map(\.mutant)
      .sorted { $0.number < $1.number }.map { "  \($0.name)" }
    return names.isEmpty ? [] : ["\(title):"] + names + [""]
  }
}
