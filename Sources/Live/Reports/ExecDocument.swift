// The terminal text and the page of `splitbrain-live exec`.

import Checking
import Reports
import Support

extension ExecReport {
  var html: String {
    var page = document(most: 500, timeline: CommitTimeline(self))
    page.assets = CommitTimeline.assets
    return page.html
  }

  func text(width: Int, details: Bool) -> String {
    var style = TextStyle(width: width, showsDetails: true)
    style.cutsNames = !details
    return document(most: details ? .max : 8).text(style)
  }

  private var headline: String {
    let counts: [(Int, String)] = [
      (lostCommits.count, "lost commit"), (conflicts.count, "conflict"),
      (stoppedLinks.count, "stopped link"), (divergedTables.count, "diverged table"),
      (Set(violatedForeignKeys.map { [$0.table, $0.constraint] }).count, "violated foreign key"),
      (Set(violatedConstraints.map { [$0.table, $0.constraint] }).count, "violated constraint"),
      (divergedSchema.count, "schema difference"),
      (lostChanges.count { $0.cause == .schema }, "lost schema change"),
    ]
    var found = counts.filter { $0.0 > 0 }.map { Phrase.count($0.0, $0.1) }
    let tables = Set(lostChanges.filter { $0.cause != .schema }.map { [$0.database, $0.object] })
    if !tables.isEmpty { found.append("lost changes in \(Phrase.count(tables.count, "table"))") }
    let replication: String =
      if !found.isEmpty {
        "Found \(Phrase.list(found))."
      } else if unknown.allSatisfy({ $0.subject == .invariants }) {
        "Nothing was lost, discarded, stopped or diverged."
      } else { "The checks of replication are inconclusive." }
    let program: String? = commandStatus.map {
      $0 == 0 ? "The program succeeded." : "The program failed with status \($0)."
    }
    return [
      program, sentence(on: .violated, "is violated", "are violated"),
      sentence(on: .unknown, "is unknown", "are unknown"), replication,
      sentence(on: .holds, "holds at the end", "hold at the end"),
    ].compactMap(\.self).joined(separator: " ")
  }

  /// Names the invariants with a verdict, if there are any.
  private func sentence(on verdict: Validity, _ singular: String, _ plural: String) -> String? {
    let names: [String] = invariants.filter { $0.verdict == verdict }.map { "\"\($0.name)\"" }
    guard !names.isEmpty else { return nil }
    return names.count == 1
      ? "The invariant \(names[0]) \(singular)." : "The invariants \(Phrase.list(names)) \(plural)."
  }

  /// - Parameter most: The most entries of each list, and statements of each transaction.
  private func document(most: Int, timeline: CommitTimeline? = nil) -> Document {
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
    func differences(_ examples: [Example]) -> Document.Block {
      code(examples.map { "Only in \(Phrase.list($0.regions)): \($0.text)" })
    }
    func title(_ commit: LostCommit) -> String {
      "Acknowledged by \(commit.region) at \(timeText(commit.seconds)), in database \(commit.database)"
    }
    func folded(_ group: (name: String, items: [LostCommit])) -> Document.Block {
      let commits = group.items.prefix(most).map { commit -> Markup in
        "<p>\(title(commit))</p><pre class=\"wrapped\">\(commit.statements.joined(separator: "\n").cut(to: 10_000))</pre>"
      }
      return .html(
        .details(
          "\(Phrase.count(group.items.count, "commit")): \(group.name.cut(to: 400))",
          (commits + rest(group.items.count - most).map(Markup.paragraph)).joined()))
    }
    let scope =
      "\(preset) on \(system): \(Phrase.count(commits, "acknowledged commit")), "
      + "\(Phrase.count(comparedRegions.count, "region")) at the end"
    let sections: [Document.Section] = [
      Document.Section("", .main, [.html(.paragraph(scope + "."))] + notes.map { .paragraph($0) }),
      section("Violated invariants", invariants.filter { $0.verdict == .violated }) {
        .group($0.name, [code($0.messages(of: .violated))])
      },
      section("Unknown", unknown.map(\.reason).distinct) { .paragraph($0) },
      Document.Section("Commits", .main, timeline.map { [.html($0.figure), $0.table] } ?? []),
      section("Faults", faults) { fault in
        let aim = fault.atCommit.map { ", at the commit of '\($0.oneLine)'" } ?? ""
        return .paragraph("At \(timeText(fault.seconds)), \(fault.text)\(aim)")
      },
      timeline == nil
        ? section("Lost commits", lostCommits) { .group(title($0), [code($0.statements)]) }
        : section("Lost commits", CommitTimeline.grouped(lostCommits, by: \.statements), folded),
      section("Lost changes", lostChanges) {
        .group(
          "\($0.object), in database \($0.database)",
          [.paragraph($0.explanation), differences($0.examples)])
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
            differences(table.examples),
          ])
      },
      section("Schema differences", divergedSchema) {
        .group($0.object, [differences($0.definitions)])
      },
      section("Violated constraints", violatedConstraints) {
        .paragraph("\($0.table), \($0.constraint): \($0.rows) rows collide in \($0.region)")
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

extension ExecReport.LostChange {
  fileprivate var explanation: String {
    switch cause {
    case .unlogged:
      "The table is unlogged, and lost the \(Phrase.count(rows ?? 0, "row")) that it had in \(region)."
    case .unreplicated: "\(region) is gone, and some changes to this table were never replicated."
    case .schema: "\(region) is gone, and its DDL was not replicated."
    }
  }
}
