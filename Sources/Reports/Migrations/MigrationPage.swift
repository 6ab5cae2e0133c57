// The page of `splitbrain audit --migration`.

import Auditing
import Checking
import Histories

extension MigrationReport {
  package func page(command: String) -> String {
    func code(_ text: String) -> Markup {
      text.isEmpty ? "" : "<pre class=\"wrapped\">\(text)</pre>"
    }
    let hazards: [Markup] = breaks.map { entries in
      let hazard: MigrationAudit.Hazard = entries[0].hazard
      let scenario: Markup =
        hazard.scenario.map {
          .details(
            "Scenario for "
              + ReplayLine.text(path(ofScenario: hazard.id) ?? hazard.id + ".yaml", []), code($0))
        } ?? ""
      return """
        <div class="regions"><div><h3>The statement in \(Self.place(hazard.statement.position))</h3>\(code(hazard.statement.sql))</div>\
        <div><h3>\(Self.origin(of: hazard))</h3>\(code(hazard.write ?? ""))</div></div>
        \(([hazard.timing] + Self.results(of: entries)).map(Markup.paragraph))\(scenario)
        """
    }
    let steps: [Markup] = procedures.map { title, steps in
      let items: [Markup] = steps.map {
        "<li>\($0.text)\(code($0.commands.joined(separator: "\n")))</li>"
      }
      return .section(title, "<ol>\(items)</ol>")
    }
    let cells: [[Markup]] = ways.map { row in
      [Markup(text: row[0])]
        + row.dropFirst().map {
          $0 == "-"
            ? "not run"
            : .badge($0, $0 == "no hazard" ? .holds : $0.hasSuffix("tested") ? .unknown : .violated)
        }
    }
    let sections: [Markup] = [
      scope.map(Markup.paragraph).joined(), .section("What breaks", hazards.joined()),
      steps.joined(),
      .section(
        "Hazards that stay after the migration",
        .table(
          ["Hazard", "Remedy"], text: lasting.map { [Self.sentence(of: $0), remedy(for: $0[0])] })),
      .section(
        "Not tested",
        .table(
          ["Place", "Part", "Reason"],
          text: audit.gaps.map { [Self.place($0.position), $0.subject.cut(to: 300), $0.reason] })),
      .section(
        "The ways that were run",
        .table(["Rolled out"] + audit.products.map(\.design.name), rows: cells)),
      .section(
        "The model",
        .list(audit.products.map { Markup(text: "\($0.design.name): \($0.design.preset.basis)") })),
    ]
    return Page(
      title: "Audit of the migration \(file)", lead: lead, verdict: audit.validity,
      body: sections.joined(), command: command,
      reproducibility: "The same inputs give the same result on every machine.",
      assets: ["audit.css"]
    ).text
  }
}
