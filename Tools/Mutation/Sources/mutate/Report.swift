// What became of the mutants, by file and in all, and those that nobody found or explained.

import Foundation

struct Report {
  let outcomes: [(mutant: Mutant, outcome: Outcome)]
  let explanations: Explanations
  /// Explanations of mutants that there are no longer.
  let stale: [String]

  private struct Row {
    /// Of those that are found or not explained.
    var counts: [Outcome: Int] = [:]
    var explained = 0
    subscript(outcome: Outcome) -> Int { counts[outcome, default: 0] }
    var all: Int { counts.values.reduce(explained, +) }

    static let head =
      "   all killed    out explained survived unfinished not met   found  or explained"

    /// A mutant that no test meets counts against the rates: that fault would not be found either.
    func line(_ name: String) -> String {
      let found = self[.killed] + self[.timedOut]
      func percent(_ count: Int) -> Double { Double(count * 1_000 / max(all, 1)) / 10 }
      return String(
        format: "%6d %6d %6d %9d %8d %10d %7d  %5.1f%%  %5.1f%%  ", all, self[.killed],
        self[.timedOut], explained, self[.survived], self[.unfinished], self[.notMet],
        percent(found), percent(found + explained)) + name
    }
  }

  var text: String {
    var files: [String: Row] = [:]
    var folders: [String: Row] = [:]
    var all = Row()
    for (mutant, outcome) in outcomes {
      func count(in row: inout Row) {
        if !outcome.isFound, explanations.explains(mutant) {
          row.explained += 1
        } else {
          row.counts[outcome, default: 0] += 1
        }
      }
      let folder = mutant.file.split(separator: "/").dropLast().joined(separator: "/") + "/"
      count(in: &files[mutant.file, default: Row()])
      count(in: &folders[folder, default: Row()])
      count(in: &all)
    }
    let parts = [
      list("Survivors", unexplained(.survived)),
      list("Survivors of the tests that there was time for", unexplained(.unfinished)),
      list("Not met by any test", unexplained(.notMet)),
      // One that is only slower may run out of time.
      list("Explained, yet killed", names { $1 == .killed && explanations.explains($0) }),
      list("Explained, but there is no such mutant", stale),
      table(files), table(folders), [all.line("in all")],
    ]
    return parts.joined().joined(separator: "\n") + "\n"
  }

  private func table(_ rows: [String: Row]) -> [String] {
    [Row.head] + rows.sorted { $0.key < $1.key }.map { $1.line($0) }
  }

  private func unexplained(_ outcome: Outcome) -> [String] {
    names { $1 == outcome && !explanations.explains($0) }
  }

  private func names(where isListed: (Mutant, Outcome) -> Bool) -> [String] {
    outcomes.filter(isListed).map(\.mutant).sorted { $0.number < $1.number }
      .map { "\($0.place): \($0.name)" }
  }

  private func list(_ title: String, _ names: [String]) -> [String] {
    names.isEmpty ? [] : ["\(title):"] + names.map { "  \($0)" } + [""]
  }
}
