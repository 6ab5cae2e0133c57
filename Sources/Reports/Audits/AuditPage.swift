// The page of `splitbrain audit`: the verdict, the matrix of transaction types, and each hazard with its two regions.

import Auditing
import Checking
import Histories

extension AuditReport {
  /// Returns a self-contained page.
  ///
  /// - Parameter command: The command that reproduces it.
  package func page(command: String) -> String {
    let causes: [Cause] = causes
    let overview: [[Markup]] = causes.enumerated().map { index, cause in
      [
        "<a href=\"#cause-\(index + 1)\">\(index + 1). \(cause.title)</a>",
        Markup(text: Self.ranks[cause.race.rank]),
        "\(cause.tables.count)", .badge(cause.outcome.rawValue, .violated),
      ]
    }
    let stated: [Markup] = conditions.map {
      Markup(text: "\($0.option): \(Phrase.list($0.values))")
    }
    let gaps: [[String]] = audit.gaps.map {
      ["\($0.position.path):\($0.position.line)", $0.subject.cut(to: 300), $0.reason]
    }
    let apart: [Markup] = Self.setApartTitles.map { status, title in
      let items: [String] = setApart(status)
      return .details("\(title): \(items.count)", .list(items.map { Markup(text: $0) }))
    }
    let sections: [Markup] = [
      scope.map(Markup.paragraph).joined(), .list(stated),
      .section(
        "What to change, in this order",
        .table(["Cause", "When", "Tables", "Worst outcome"], rows: overview)),
      .section(
        "Transaction types",
        audit.pairs.isEmpty ? "" : audit.designs.map { matrix(under: $0.name) }.joined() + typeList),
      .section(
        "Hazards",
        causes.isEmpty
          ? "" : filter(causes) + causes.enumerated().map { hazards($1, number: $0 + 1) }.joined()),
      .section("Not tested", .table(["Place", "Part", "Reason"], text: gaps)),
      .section("Set apart", apart.joined()),
      .section(
        "Also check",
        .table(
          ["Advice", "Concerns"],
          text: audit.warnings.map { [$0.advice, Phrase.list($0.subjects, most: 30)] })),
      .section(
        "The model",
        .list(audit.designs.map { Markup(text: "\($0.name): \($0.preset.basis)") })
          + .details(
            "All tests of the schema",
            .table(["Table", "Constraint"] + audit.designs.map(\.name), rows: testRows))
          + .details("Parts of the schema that are left out", omissions)),
    ]
    return Page(
      title: "Audit of \(file)",
      about:
        "Each test runs two transactions at the same time in two regions. Each transaction is valid by itself.",
      lead: lead, verdict: audit.validity, body: sections.joined(), command: command,
      reproducibility: "The same inputs give the same result on every machine.",
      assets: ["audit.css", "audit.js"]
    ).text
  }

  private static func badge(_ trial: AuditTrial) -> Markup {
    let verdict: Validity =
      trial.isBlocking ? .violated : trial.outcome == .preserved ? .holds : .unknown
    return .badge(trial.counts ? trial.outcome.rawValue : trial.status.rawValue, verdict)
  }

  // MARK: Transaction types

  private func matrix(under preset: String) -> Markup {
    let pairs: [[Int]: AuditFinding] = Dictionary(
      audit.pairs.filter { $0.preset == preset }.map { ($0.types, $0) }
    ) { first, _ in first }
    let types: [Int] = audit.transactionTypes.indices.filter { audit.transactionTypes[$0].writes }
    let head: [Markup] = types.indices.map {
      "<th scope=\"col\" title=\"\(audit.transactionTypes[types[$0]].name)\">\($0 + 1)</th>"
    }
    let rows: [Markup] = types.enumerated().map { number, row in
      let cells: [Markup] = types.map { column in
        guard let pair = pairs[[row, column].sorted()], case let trial = pair.worst,
          trial.outcome != .preserved
        else { return "<td>·</td>" }
        let (label, sign): (String, String) = (
          trial.counts ? trial.outcome.rawValue : trial.status.rawValue,
          trial.isBlocking ? "✗" : trial.counts ? "?" : "~"
        )
        guard trial.status == .open, trial.outcome.isHazard else {
          return "<td class=\"open\" title=\"\(label)\">\(sign)</td>"
        }
        return
          "<td class=\"hazard\"><a href=\"#\(Self.anchor(of: pair, trial))\" title=\"\(label)\" aria-label=\"\(pair.subject): \(label)\">\(sign)</a></td>"
      }
      return
        "<tr><th scope=\"row\">\(number + 1). \(audit.transactionTypes[row].name)</th>\(cells)</tr>\n"
    }
    return """
      <div class="wide" tabindex="0" role="region" aria-label="pairs under \(preset)"><table class="pairs">
      <caption>Under \(preset): ✗ hazard, ? not tested, ~ accepted, · no hazard. Types that only read are in no hazard.</caption>
      <thead><tr><th scope="col">Type</th>\(head)</tr></thead><tbody>\(rows)</tbody></table></div>
      """
  }

  private static func anchor(of pair: AuditFinding, _ trial: AuditTrial) -> String {
    "\(pair.id)-\(trial.race)"
  }

  private var typeList: Markup {
    let rows: [[Markup]] = audit.transactionTypes.map { type in
      [
        Markup(text: type.name), Markup(text: grouped(type.lines.count)),
        "<pre class=\"wrapped\">\(type.statements.joined(separator: "\n"))</pre>",
      ]
    }
    return .details(
      "The statements of each type", .table(["Type", "Transactions", "Statements"], rows: rows))
  }

  // MARK: Hazards

  private func filter(_ causes: [Cause]) -> Markup {
    let names: [String] = audit.schema.tableNames
    let tables: [Int] = Set(causes.flatMap(\.entries).flatMap(\.trial.tables)).sorted {
      names[$0] < names[$1]
    }
    let options: [Markup] = tables.map { "<option value=\"\($0)\">\(names[$0])</option>" }
    return
      "<p class=\"tools\"><label>Table <select id=\"table-filter\"><option value=\"\">All tables</option>\(options)</select></label></p>"
  }

  private func hazards(_ cause: Cause, number: Int) -> Markup {
    // Scenarios are long, so the page has those of pairs and one example of each cause. --out writes them all.
    let entries: [Markup] = cause.subjects.enumerated().map {
      hazard($1, showsScenario: $0 == 0 || $1[0].finding.kind == nil)
    }
    return
      "<div class=\"cause\" id=\"cause-\(number)\">\(Markup.subsection("\(number). \(cause.title)", remedies(for: cause).map(Markup.paragraph).joined() + entries.joined()))</div>"
  }

  private func hazard(_ entries: [Entry], showsScenario: Bool) -> Markup {
    let (finding, trial): Entry = entries[0]
    let regions: [Markup] = trial.transactions.enumerated().map {
      "<div><h4>\(Self.origin(of: trial, region: $0))</h4><pre class=\"wrapped\">\($1)</pre></div>"
    }
    let sides: Markup =
      trial.interleaving.isEmpty
      ? "<div class=\"regions\">\(regions)</div>" : InterleavingTable(trial.interleaving).markup
    let results: [Markup] = entries.map { own, trial in
      let anchor: Markup = own.kind == nil ? " id=\"\(Self.anchor(of: own, trial))\"" : ""
      return
        "<p\(anchor)>Under \(own.preset): \(Markup.badge(trial.outcome.rawValue, .violated))</p><pre class=\"wrapped\">\(trial.evidence.joined(separator: "\n"))</pre>"
    }
    let file: String =
      (finding.worst.race == trial.race ? path(of: finding) : nil) ?? finding.id + ".yaml"
    let scenario: Markup =
      (showsScenario ? trial.scenario : nil).map {
        .details("Scenario for " + ReplayLine.text(file, []), "<pre tabindex=\"0\">\($0)</pre>")
      } ?? ""
    return """
      <details class="finding" data-tables="\(entries.flatMap(\.trial.tables).distinct.map(String.init).joined(separator: " "))">\
      <summary>\(Self.name(of: finding).cut(to: 200))\(Self.prevention(of: trial)) \(Markup.badge(entries.map(\.trial.outcome).max()?.rawValue ?? "", .violated))</summary>
      \(sides)\(Markup.paragraph(trial.isAdapted ? Self.adaptation : ""))\(results)\(scenario)</details>

      """
  }

  private var testRows: [[Markup]] {
    audit.findings.grouped { $0.id.prefix(while: \.isNumber) }.map { findings in
      [Markup(text: findings[0].table), Markup(text: findings[0].subject.cut(to: 200))]
        + audit.designs.map { design in
          findings.first { $0.preset == design.name }.map { Self.badge($0.worst) } ?? ""
        }
    }
  }

  private var omissions: Markup {
    let rows: [[String]] = audit.schema.omissions.map { omission in
      let (path, line): (String, Int) = audit.schema.source.position(ofLine: omission.line)
      return ["\(path):\(line)", omission.kind, omission.name, omission.reason]
    }
    return .table(["Place", "Kind", "Name", "Reason"], text: rows)
  }
}
