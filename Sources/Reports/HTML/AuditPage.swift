// The page of `splitbrain audit`: the counts, each hazard with its counterexample and scenario, every
// test, and the parts of the schema that are not modeled.

import Checking
import Experiments
import Relational

extension AuditReport {
  /// Returns a self-contained page.
  ///
  /// - Parameter command: The command that reproduces it.
  package func page(command: String) -> String {
    let presets: [String] = audit.designs.map(\.name)
    let bases: [Markup] = audit.designs.map { Markup(text: "\($0.name): \($0.basis)") }
    let sections: [Markup] = [
      .section("Outcomes", .table(["Outcome"] + presets, text: counts) + .list(bases)),
      .section("Hazards", hazardGroups.map(hazards).joined()),
      .section("All tests", .table(["Table", "Constraint"] + presets, rows: testRows)),
      .section("Left out of the model", omissions(affectingBehavior: true)),
      .section(
        "Ignored",
        .details("Parts of the schema with no effect on rows", omissions(affectingBehavior: false))),
    ]
    return Page(
      title: "Audit of \(file)",
      about:
        "Each test runs two transactions at the same time in two regions. Each transaction is valid by itself.",
      lead: lead, body: sections.joined(), command: command,
      reproducibility: "The same schema and presets give the same result on every machine."
    ).text
  }

  private func hazards(_ group: [Audit.Finding]) -> Markup {
    let entries: [Markup] = group.map { finding in
      let trial: Audit.Trial = finding.worst
      let transactions: String = zip(["a", "b"], trial.transactions).map { "Region \($0): \($1)" }
        .joined(separator: "\n")
      let replay: String = ReplayLine.text(path(of: finding) ?? finding.id + ".yaml", [])
      let scenario: Markup = "<pre>\(trial.scenario ?? "")</pre>"
      let body: Markup = """
        <pre class="wrapped">\(transactions)</pre>
        <pre class="wrapped">\(trial.evidence.joined(separator: "\n"))</pre>
        \(Markup.details("Scenario for " + replay, scenario))
        """
      return .details(
        "\(finding.test.table): \(finding.test.subject), under \(finding.preset)", body)
    }
    return .subsection(
      Self.title(of: group), .paragraph("Remedy: " + (group[0].remedy ?? "")) + entries.joined())
  }

  private var testRows: [[Markup]] {
    audit.tests.enumerated().map { index, test in
      let findings = audit.findings.dropFirst(index * audit.designs.count).prefix(
        audit.designs.count)
      let cells: [Markup] = findings.map { finding in
        guard finding.outcome == .notTested else {
          return .badge(finding.outcome.rawValue, finding.outcome.isHazard ? .violated : .holds)
        }
        return .badge(finding.outcome.rawValue, .unknown)
          + .paragraph(finding.worst.evidence.joined(separator: " "))
      }
      return [Markup(text: test.table), Markup(text: test.subject.cut(to: 200))] + cells
    }
  }

  private func omissions(affectingBehavior: Bool) -> Markup {
    let rows: [[String]] = audit.database.omissions.filter {
      $0.affectsBehavior == affectingBehavior
    }
    .map { ["\($0.line)", $0.kind, $0.name, $0.reason] }
    return .table(["Line", "Kind", "Name", "Reason"], text: rows)
  }
}
