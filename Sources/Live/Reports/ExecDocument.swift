// The terminal text and the page of `splitbrain-live exec`.

import Reports
import Support

extension ExecReport {
  package var html: String { document(most: 500).html }

  package func text(width: Int, details: Bool) -> String {
    var style = TextStyle(width: width, showsDetails: true)
    style.cutsNames = !details
    return document(most: details ? .max : 8).text(style)
  }

  private var headline: String {
    let counts: [(Int, String)] = [
      (lostCommits.count, "lost commit"), (conflicts.count, "conflict"),
      (stoppedLinks.count, "stopped link"), (divergedTables.count, "diverged table"),
      (Set(violatedForeignKeys.map { [$0.table, $0.constraint] }).count, "violated foreign key"),
    ]
    let found = counts.filter { $0.0 > 0 }.map { Phrase.count($0.0, $0.1) }
    let replication: String =
      if !found.isEmpty {
        "Found \(Phrase.list(found))."
      } else if unknown.isEmpty {
        "Nothing was lost, discarded, stopped or diverged."
      } else { "The checks of replication are inconclusive." }
    guard let commandStatus else { return replication }
    let outcome = commandStatus == 0 ? "succeeded" : "failed with status \(commandStatus)"
    return "The program \(outcome). \(replication)"
  }

  /// - Parameter most: The most entries of each list, and statements of each transaction.
  private func document(most: Int) -> Document {
    func rest(_ count: Int) -> [String] {
      count > 0 ? ["\(count) more: see --details or report.json."] : []
    }
    func code(_ statements: [String]) -> Document.Block {
      // A long transaction is mostly queries, which would hide its writes.
      let writes = statements.filter { $0.prefix(6).uppercased() != "SELECT" }
      let shown = (statements.count > most && !writes.isEmpty ? writes : statements).prefix(most)
      return .list(
        shown.map { $0.oneLine.cut(to: max(400, most)) } + rest(statements.count - shown.count))
    }
    func section<Item>(_ title: String, _ items: [Item], _ block: (Item) -> Document.Block)
      -> Document.Section
    {
      Document.Section(
        title, .main,
        items.prefix(most).map(block) + rest(items.count - most).map { .paragraph($0) })
    }
    let scope =
      "\(preset) on \(system): \(Phrase.count(commits, "acknowledged commit")), "
      + "\(Phrase.count(comparedRegions.count, "region")) at the end"
    let sections: [Document.Section] = [
      Document.Section("", .main, [.html(.paragraph(scope + "."))] + notes.map { .paragraph($0) }),
      section("Unknown", unknown.map(\.reason).distinct) { .paragraph($0) },
      section("Faults", faults) { .paragraph("At \(timeText($0.seconds)), \($0.text)") },
      section("Lost commits", lostCommits) {
        .group(
          "Acknowledged by \($0.region) at \(timeText($0.seconds)), in database \($0.database)",
          [code($0.statements)])
      },
      section("Conflicts", conflicts) {
        .group(
          "\($0.table), from \($0.from) to \($0.to): \($0.kind), \($0.resolution)",
          [code($0.statements), .paragraph($0.detail.oneLine)])
      },
      section("Stopped links", stoppedLinks) { .paragraph("\($0.from) to \($0.to): \($0.error)") },
      section("Diverged tables", divergedTables) { table in
        let counts: [String] = table.rows.map { region, count in
          "\(count.map { Phrase.count($0, "row") } ?? "no such table") in \(region)"
        }
        return .group(
          "\(table.table), in database \(table.database)",
          [
            .paragraph(Phrase.list(counts)),
            code(table.examples.map { "Only in \(Phrase.list($0.regions)): \($0.row)" }),
          ])
      },
      section("Violated foreign keys", violatedForeignKeys) {
        .paragraph(
          "\($0.table), \($0.constraint): \(Phrase.count($0.rows, "row")) without a parent in \($0.region)"
        )
      },
    ]
    return Document(
      title: scenario, headline: headline, verdict: verdict, sections: sections,
      scope: scope)
  }
}
