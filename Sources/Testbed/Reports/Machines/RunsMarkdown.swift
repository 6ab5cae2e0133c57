// Runs for a pull request, a job's summary or a wiki: Markdown as GitHub and GitLab show it.

import Checking
import Experiments
import Histories
import ScenarioFile

extension SweepReport {
  private static let summarized: [Measure] = [
    .lostAcknowledgedWrites, .discardedWrites, .availability, .rto, .rpo, .readP99, .writeP99,
    .cost,
  ]

  /// What came out, a line a design, and of what did not come out as it should a seed to see it; of a report that keeps
  /// its samples.
  package func markdown(_ source: Provenance) -> String {
    let summarized = Self.summarized + measures.added
    let spreads = groups.map { group in
      summarized.map { measure in (measure, group.samples.spread(measure)) }
    }
    let shown = summarized.indices.filter { place in
      spreads.contains { !$0[place].1.values.isEmpty }
    }
    let head = ["design", "outcome"] + shown.map { summarized[$0].name }
    let rows = zip(groups, spreads).map { group, figures in
      let outcome = group.fullOutcome
      let text = outcome.worst == .holds ? outcome.text : "**\(outcome.text)**"
      return [Escape.markdown(group.title), text]
        + shown.map { Self.text(figures[$0].0, figures[$0].1, group) }
    }
    var parts = ["## \(Escape.markdown(source.name))", lead, Self.table(head, rows)]
    if runs > groups.count {
      parts.append("Values are medians over the seeds, with the minimum and maximum.")
    }
    let notes = groups.flatMap { group in
      group.notes.map { "- \(Escape.markdown(group.title)): \(Escape.markdown($0))" }
    }
    if !notes.isEmpty { parts.append(notes.joined(separator: "\n")) }
    parts += groups.map { failures($0, source) }.filter { !$0.isEmpty }
    parts += ["<details><summary>All checks</summary>\n\n\(checks)\n\n</details>"]
    parts.append("To replay all runs:\n\n\(Self.code([source.command]))")
    return parts.joined(separator: "\n\n") + "\n"
  }

  private static func text(_ measure: Measure, _ spread: Spread, _ group: Group) -> String {
    guard let median = spread.median, let least = spread.values.first,
      let most = spread.values.last
    else { return "-" }
    let range = least == most ? "" : " (\(measure.text(least)) to \(measure.text(most)))"
    let isWhole = measure != .cost || group.samples.areBillsWhole
    return measure.text(median) + range + (isWhole ? "" : ", incomplete")
  }

  private func failures(_ group: Group, _ source: Provenance) -> String {
    let bad = group.rows.filter { $0.badSeed != nil }
    guard !bad.isEmpty else { return "" }
    let items = bad.map { row in
      let why = row.badExplanation.isEmpty ? "" : ": \(Escape.markdown(row.badExplanation))"
      return
        "- \(Escape.markdown(row.name)) (\(Escape.markdown(row.demand))) in \(grouped(row.bad)) of "
        + "\(grouped(group.runs)) runs\(why)"
    }
    let seeds = bad.compactMap(\.badSeed).distinct.sorted()
    let commands = seeds.map { "\(source.replayOf(group.variant)) --seed \($0)" }
    return """
      **\(Escape.markdown(group.title))** did not pass these checks:

      \(items.joined(separator: "\n"))

      \(Self.code(commands))
      """
  }

  private var checks: String {
    Self.table(
      ["design", "check", "holds", "violated", "unknown", "expectation"],
      groups.flatMap { group in
        group.rows.map { row in
          [
            Escape.markdown(group.title), Escape.markdown(row.name), grouped(row.holds),
            grouped(row.violated),
            grouped(row.unknown), Escape.markdown(row.demand),
          ]
        }
      })
  }

  private static func code(_ lines: [String]) -> String {
    Markdown.fenced(lines, "sh").joined(separator: "\n")
  }

  private static func table(_ head: [String], _ rows: [[String]]) -> String {
    ([head, head.map { _ in "---" }] + rows).map { "| \($0.joined(separator: " | ")) |" }
      .joined(separator: "\n")
  }
}
