// The report of `explore` for a SQL workload: a table of the pairs of transactions, and a script for each conflict.

import Checking
import Experiments
import ScenarioFile
import Simulation
import Support

/// A search for conflicts, as text and as JSON.
package struct ConflictReport {
  private let search: ConflictSearch
  private let file: String
  /// The flags that select the design.
  private let words: [String]

  /// A longer script loses its middle.
  private static let mostLines: Int = 14

  package init(_ search: ConflictSearch, file: String, words: [String]) {
    self.search = search
    self.file = file
    self.words = words
  }

  package func text(_ style: TextStyle) -> String {
    let width = style.width ?? 80
    func paragraph(_ text: String, _ verdict: Validity? = nil) -> [String] {
      TextTable.broken(text.oneLine, width: width, indent: 2).map { style.painted($0, verdict) }
    }
    let count = search.conflicts.map(\.transactions).distinct.count
    let found = count == 0 ? "no conflict found" : Phrase.count(count, "conflict")
    let title =
      "\(search.scenario.title): \(found) among \(Phrase.count(search.transactions.count, "transaction"))"
    // Rules that one script breaks share it.
    let examples = search.conflicts.map(\.script.flow).distinct.map { flow -> [String] in
      let own = search.conflicts.filter { $0.script.flow == flow }
      return own.flatMap { paragraph(Self.sentence($0), .violated) }
        + script(of: own[0], width: width)
    }
    let parts =
      [paragraph(title).map(style.bold), table(style, width: width)] + examples + [
        closing(hint: " --format json has a replay command for each conflict.").flatMap {
          paragraph($0)
        }
      ]
    return parts.filter { !$0.isEmpty }.joined(separator: [""]).joined(separator: "\n") + "\n"
  }

  /// The sentences, without the table and the scripts.
  var markup: Markup {
    search.conflicts.map { Document.Cell(Self.sentence($0), .violated).lead }.joined()
      + .paragraph(closing(hint: "").joined(separator: " "))
  }

  private static func sentence(_ conflict: ConflictSearch.Conflict) -> String {
    "\"\(conflict.check)\" breaks \(conflict.condition): \(conflict.message.oneLine.cut(to: 300))."
  }

  private func table(_ style: TextStyle, width: Int) -> [String] {
    let names = search.transactions
    let rows = names.map { row in
      [row.oneLine.cut(to: 24)]
        + names.map { column in
          let checks = search.pairs.filter { Set($0.transactions) == [row, column] }.map(\.check)
          let isIdle = search.idle.contains(row) || search.idle.contains(column)
          return checks.isEmpty
            ? (isIdle ? "?" : "none")
            : "✗ " + (checks.count > 1 ? "\(checks.count) rules" : checks[0].oneLine.cut(to: 24))
        }
    }
    guard !rows.isEmpty else { return [] }
    return TextTable.lines([[""] + rows.map { $0[0] }] + rows, width: width - 2) {
      row, column, text in
      style.painted(text, row > 0 && column > 0 && text.hasPrefix("✗") ? .violated : nil)
    }.map { $0.isEmpty ? "" : "  " + $0 }
  }

  /// YAML that can replace the same keys of the scenario.
  private func script(of conflict: ConflictSearch.Conflict, width: Int) -> [String] {
    let others = conflict.script.entries.filter { $0.name != "script" }.map {
      "  \($0.name): \($0.value.flow)"
    }
    let steps = (conflict.script["script"]?.elements ?? []).map { step -> [String] in
      let line = "    - \(step.flow)"
      guard line.terminalWidth > width, let last = step.entries.last else { return [line] }
      return [
        "    - \(step.without([last.name]).flow.dropLast()),",
        "       \(last.name): \(last.value.flow)}",
      ]
    }
    let cut = steps.count > Self.mostLines ? steps.count - Self.mostLines + 1 : 0
    let shown =
      cut == 0
      ? steps
      : steps.prefix(Self.mostLines / 2) + [["    # \(cut) more calls"]]
        + steps.dropFirst(Self.mostLines / 2 + cut)
    return others + ["  script:"] + shown.joined()
  }

  /// - Parameter hint: Follows the last sentence if there is a conflict.
  private func closing(hint: String) -> [String] {
    func quoted(_ names: [String]) -> String { Phrase.list(names.map { "\"\($0)\"" }) }
    func sentence(_ names: [String], _ text: String) -> String? { names.isEmpty ? nil : text }
    let concurrent = search.pairs.filter(\.isConcurrent).flatMap(\.transactions)
    let named = search.transactions.filter(concurrent.contains)
    return [
      sentence(named, "To coordinate: \(Phrase.list(named))."),
      sentence(search.free, "No conflict was found for \(Phrase.list(search.free))."),
      sentence(
        search.idle,
        "Not tested: \(Phrase.list(search.idle)) never changed a row. Check the parameters and the data."
      ),
      sentence(search.undecided, "Not tested: no trial could check \(quoted(search.undecided))."),
      sentence(
        search.goals, "Not searched: the initial data does not meet \(quoted(search.goals))."),
      search.isInterrupted ? "The search was interrupted." : nil,
      "This is a search of \(Phrase.count(search.runs, "run")) for \(quoted(search.checks)), and not a proof."
        + (search.pairs.isEmpty ? "" : hint),
    ].compactMap(\.self) + search.scenario.gaps.notes
  }

  package var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("conflict-search") { json in
      func conflict(_ fields: JSONFields<ConflictSearch.Conflict>) {
        fields("check") { $0.check }
        fields("transactions") { $0.transactions }
        fields("concurrent", "False if the rule breaks although no two transactions overlap.") {
          $0.isConcurrent
        }
        fields("explanation") { $0.message }
        fields("script", "The duration, faults and script that show it, as YAML.") {
          $0.script.document
        }
        fields("replay") {
          let overrides = $0.overrides.flatMap { ["--set", $0] }
          return ReplayLine.text(
            json.subject.file, json.subject.words + overrides,
            seed: json.subject.search.scenario.seed)
        }
      }
      json("scenario") { $0.search.scenario.name }
      json("variant") { $0.search.scenario.variant }
      json("seed") { $0.search.scenario.seed }
      json("outcome", as: .outcome) { $0.search.verdict.outcome }
      json("checks") { $0.search.checks }
      json("transactions") { $0.search.transactions }
      json.list(
        "conflicts", \.search.conflicts, "The smallest sets of transactions that break each check.",
        fields: conflict)
      json.list(
        "pairs", \.search.pairs,
        "The same, with the pairs of which one transaction breaks the check alone.",
        fields: conflict)
      json("withoutConflict") { $0.search.free }
      json("idleTransactions", "Those that never changed a row.") { $0.search.idle }
      json("undecidedChecks") { $0.search.undecided }
      json("unsearchedChecks", "The invariants that the initial data does not meet.") {
        $0.search.goals
      }
      json.list(
        "gaps?", \.search.scenario.gaps, JSONReport.gapsDefinition, fields: JSONReport.gap)
      json("runs") { $0.search.runs }
    }
  }
}
