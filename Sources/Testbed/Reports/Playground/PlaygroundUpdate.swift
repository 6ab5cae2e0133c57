// What the playground's child process tells the page. Each update is one line of JSON, and the
// scripts in Assets/ have a handler for each kind.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

package enum PlaygroundUpdate {
  private static func update(_ kind: String, _ fields: [(String, JSON)]) -> JSON {
    .object([("kind", .string(kind))] + fields)
  }

  /// Why a task has no result.
  package static func failure(_ message: String) -> JSON {
    update("failure", [("message", .string(message))])
  }

  package static let done: JSON = update("done", [])

  package static func errors(_ error: ScenarioError) -> JSON {
    let errors = error.problems.prefix(ScenarioError.most).map { problem -> JSON in
      let message = (problem.origin.map { "\($0): " } ?? "") + problem.message
      return .object([
        ("line", .count(problem.mark.line)), ("column", .count(problem.mark.column)),
        ("message", .string(message)),
      ])
    }
    return update("errors", [("errors", .array(errors))])
  }

  /// - Parameter file: The scenario's file, for the command that decides it.
  package static func designs(_ scenarios: [Scenario], file: String) -> JSON {
    let warnings = scenarios.flatMap(\.warnings).distinct
    return update(
      "designs",
      [
        ("names", .strings(scenarios.map(name))), ("warnings", .strings(warnings)),
        ("notice", .string(notice(onDecision: scenarios, file: file).text)),
      ])
  }

  /// Says what the page leaves to `decide`. It is empty for a file that is no decision.
  private static func notice(onDecision scenarios: [Scenario], file: String) -> Markup {
    let failures: [String] = scenarios.flatMap(\.failures).map(\.kind.rawValue).distinct
    let required: [String] =
      scenarios.flatMap(\.requirements).filter { $0.failure == nil }.map(\.text).distinct
    guard !failures.isEmpty || !required.isEmpty else { return "" }
    let kinds: String = failures.isEmpty ? "" : " (\(failures.joined(separator: ", ")))"
    let checks: String =
      required.isEmpty ? "" : " and checks the requirements (\(required.joined(separator: ", ")))"
    return """
      <p class="notice"><strong>This is not the decision.</strong> Only \
      <code>\(ReplayLine.text("decide", file, []))</code> runs the failures\(kinds)\(checks). \
      This page shows one run of each design, with only the faults on its timeline.</p>
      """
  }

  /// The name by which the page chooses a design.
  package static func name(of scenario: Scenario) -> String {
    scenario.variant ?? type(of: scenario.strategy.strategy).name
  }

  /// The position of the design that the page opens with.
  package static func featuredDesign(among runs: [Run]) -> Int { ScoreTable(runs).featuredDesign }

  /// - Parameters:
  ///   - runs: Those that have finished.
  ///   - isSearched: Whether the search for conflicts has completed their verdicts.
  package static func scorecard(_ runs: [Run], isSearched: Bool) -> JSON {
    var scorecard = ScoreTable(runs)
    scorecard.isComplete = isSearched
    let conflicts: [(String, ReplayedConflict)] = runs.flatMap { run in
      run.conflicts.map { (run.designName, $0) }
    }
    let scripts: [Markup] = conflicts.prefix(1).map { design, conflict in
      let script: String = ConflictReport.script(of: conflict, width: 100).joined(separator: "\n")
      return """
        <details><summary>Show the conflict of \(design)</summary>\
        <p>\(ConflictReport.sentence(conflict))</p><pre>\(script)</pre></details>
        """
    }
    func problems(isViolated: Bool) -> [String] {
      runs.filter { ($0.verdict == .violated) == isViolated }.flatMap { run in
        DesignScore(run).unmetLimits.map(\.sentence)
          + run.obstacles.map { "\(run.designName): \($0)" }
      }
    }
    let doubts: [Markup] = problems(isViolated: false).map { Document.Cell($0, .unknown).lead }
    return update(
      "scorecard",
      [
        ("table", .string(scorecard.table.text)), ("setting", .string(scorecard.setting)),
        (
          "findings", .string((scorecard.sentencesMarkup + scripts.joined() + doubts.joined()).text)
        ),
        ("finished", .count(runs.count)), ("failures", .strings(problems(isViolated: true))),
      ])
  }

  /// Repeats one of the runs for its map, its timeline and its rows.
  package static func view(
    of run: Run, _ scenario: Scenario, among runs: [Run], in text: ScenarioText
  ) throws -> JSON {
    let step: Duration = RunFigures.step(for: [(run, scenario)])
    let view = try DesignView(run, scenario, in: ScoreTable(runs), step: step)
    return update("view", view.fields(in: text))
  }

  /// Repeats a run for its messages.
  package static func messages(of scenario: Scenario, seed: UInt64) throws -> JSON {
    update("messages", try MessageFlow(scenario, seed: seed).fields)
  }

  /// The conflicts of a design, and the fixes to choose from.
  ///
  /// - Parameter search: Nil unless the workload is SQL.
  package static func advice(
    _ search: ConflictSearch?, _ fixes: [OfferedFix], from fixSearch: FixSearch, after run: Run
  ) -> JSON {
    let notes: Markup = FixSearch.notes(for: [(run, fixSearch)]).map(Markup.paragraph).joined()
    let conflicts: Markup =
      search.map { ConflictReport($0, file: "", words: []).markup }
      ?? .paragraph("Only a workload of kind sql has transactions to coordinate.")
    let rows: [DesignScore] =
      [DesignScore("before", [run.findings])]
      + fixes.map { DesignScore("with \($0.title.lowercased())", [$0.run.findings]) }
    return update(
      "advice",
      [
        ("html", .string((conflicts + notes).text)),
        ("table", .string(fixes.isEmpty ? "" : ScoreTable("", rows).table.text)),
        ("fixes", .array(fixes.map(\.json))),
      ])
  }

  package static func page(_ html: String) -> JSON { update("page", [("html", .string(html))]) }
}
