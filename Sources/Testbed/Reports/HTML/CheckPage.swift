// The page of `check --html`: the verdicts, a drawing of each counterexample, and every operation of the history.

import Checking
import Histories

extension CheckReport {
  /// Returns the whole page.
  ///
  /// - Parameters:
  ///   - history: The history that was checked.
  ///   - command: The command that repeats the check.
  package func html(of history: History, command: String) -> String {
    let examples = Counterexample.all(in: telling.map { ($0.checker, $0) })
    let drawings = examples.map { Markup.subsection($0.title, $0.figure) }
    let chart = OperationsChart(history, witness: examples.flatMap(\.rows))
    let sections: [Markup] = [
      .section("Verdicts", table + notes.map(Markup.paragraph).joined()),
      .section("Counterexamples", drawings.joined()),
      .section("History", chart?.figure ?? ""),
    ]
    return Page(
      title: file.split(separator: "/").last.map(String.init) ?? file, about: subject, lead: lead,
      body: sections.joined(), command: command,
      reproducibility: "The verdicts depend only on the file and these options.",
      footer: "Times in the chart count from the first operation. Other times are the file's own.",
      assets: OperationsChart.assets
    ).text
  }

  private var lead: String {
    func names(_ validity: Validity) -> String {
      telling.filter { $0.validity == validity }.map(\.checker).joined(separator: ", ")
    }
    switch result.validity {
    case .holds: return "Holds: \(names(.holds))."
    case .violated: return "Violated: \(names(.violated))."
    case .unknown: return "Unknown: \(names(.unknown))."
    }
  }

  private var table: Markup {
    .table(
      ["model", "verdict", "meaning", "details"],
      rows: telling.map { verdict -> [Markup] in
        var name = Markup(text: verdict.checker)
        if let definition = definition(of: verdict) { name += "<br><small>\(definition)</small>" }
        return [
          name, .badge(verdict.validity.rawValue, verdict.validity),
          "\(ModelGuide.named(verdict.checker)?.meaning ?? "")", "\(verdict.explanation)",
        ]
      })
  }
}
