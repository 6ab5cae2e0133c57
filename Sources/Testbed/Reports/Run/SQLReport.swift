// The findings of a SQL run as text, JSON, CSV and HTML.

import Analysis
import Histories
import Relational
import SQLSyntax
import ScenarioFile
import Simulation

/// The transactions, stopped links and discarded changes of a run.
package struct SQLReport {
  private let transactions: [TransactionCount]
  private let links: [StoppedLink]
  private let discarded: [DiscardedChange]
  private let schemaDifferences: [String]
  /// The name of the isolation level, and a sentence on it.
  private let isolation: (name: String, text: String)?

  /// Empty unless the workload is SQL.
  package init(_ run: Run) {
    (transactions, links) = (run.sql?.transactions ?? [], run.sql?.stoppedLinks ?? [])
    (discarded, schemaDifferences) = (run.sql?.discarded ?? [], run.sql?.schemaDifferences ?? [])
    isolation = run.sql.map { sql in
      guard let level = sql.isolation else {
        return (
          "serial",
          run.isSimulated
            ? "Assumes serial execution: each region runs one transaction at a time."
            : "The servers ran at read committed."
        )
      }
      let figures: [String] = Measure.ofIsolation.compactMap { measure in
        run.measures.amount(of: measure).flatMap {
          $0 == 0 ? nil : "\(measure.name) \(measure.text($0))"
        }
      }
      // The model of the same name forbids write skew.
      let meaning: String =
        level == .repeatableRead ? " (PostgreSQL's allows write skew)" : ""
      return (
        level.rawValue,
        (["Isolation: \(sql.levels.map(\.words).joined(separator: " and "))\(meaning)"] + figures)
          .joined(separator: ", ")
      )
    }
  }

  private func outcomes(_ count: TransactionCount) -> String {
    let failures = count.failures.map { "\(grouped($0.count)) failed (\($0.reason))" }
    let unknown = count.unknown > 0 ? ["\(grouped(count.unknown)) timed out"] : []
    return (["\(grouped(count.committed)) committed"] + failures + unknown).joined(separator: ", ")
  }

  /// - Parameter listsAll: Whether to list every discarded change, instead of counting them by table and conflict.
  func lines(listsAll: Bool) -> [String] {
    var lines =
      (isolation.map { ["  " + $0.text] } ?? [])
      + transactions.map { "  \($0.name): \(outcomes($0))" }
    lines += links.map(\.reason).distinct.map { reason in
      let names = links.filter { $0.reason == reason }.map { "\($0.from) to \($0.to)" }
      return "  Blocked: \(Phrase.list(names, most: listsAll ? .max : 2)). \(reason)"
    }
    lines += schemaDifferences.map { "  The schemas differ: \($0)" }
    if listsAll, !discarded.isEmpty {
      lines += ["", "  Discarded changes"]
      lines += discarded.map {
        "    \(fixed($0.at, 3)) s, \($0.region): \($0.row) \($0.discardedValues) of \($0.transaction) from "
          + "\($0.origin). \($0.reason). Kept: \($0.keptValues)"
      }
    } else if !discarded.isEmpty {
      let groups = discarded.map { "in \($0.table) (\($0.conflict.rawValue))" }
      let counts = groups.distinct.map { group in
        "\(grouped(groups.count { $0 == group })) \(group)"
      }
      lines.append(
        "  Discarded row changes, counted in each region: \(Phrase.list(counts, most: 4))")
    }
    return lines.map { Escape.terminal($0) }
  }

  private static let columns = [
    "seconds", "region", "operation", "transaction", "origin", "table", "row", "conflict", "rule",
    "reason", "discarded", "kept",
  ]

  private func cells(_ change: DiscardedChange) -> [String] {
    [
      fixed(change.at, 6), change.region, String(change.operation), change.transaction,
      change.origin,
      change.table, change.row, change.conflict.rawValue, change.rule.rawValue, change.reason,
      change.discardedValues, change.keptValues,
    ]
  }

  /// The discarded changes, or nil if there are none.
  package var csv: String? {
    discarded.isEmpty ? nil : ([Self.columns] + discarded.map(cells)).map(CSV.line).joined()
  }

  /// The members of a run's JSON.
  var json: [(String, JSON)] {
    let stopped = links.map { link -> JSON in
      .object([
        ("from", .string(link.from)), ("to", .string(link.to)),
        ("transaction", .string(link.transaction)),
        ("row", .string(link.row)), ("conflict", .string(link.conflict.rawValue)),
        ("reason", .string(link.reason)),
      ])
    }
    let changes = discarded.map { change -> JSON in
      .object([
        ("seconds", .encoded(fixed(change.at, 6))), ("region", .string(change.region)),
        ("operation", .count(change.operation)), ("transaction", .string(change.transaction)),
        ("origin", .string(change.origin)), ("table", .string(change.table)),
        ("row", .string(change.row)), ("conflict", .string(change.conflict.rawValue)),
        ("rule", .string(change.rule.rawValue)), ("reason", .string(change.reason)),
        ("discarded", .string(change.discardedValues)), ("kept", .string(change.keptValues)),
      ])
    }
    let counts = transactions.map { count -> JSON in
      let failures = count.failures.map {
        JSON.object([("reason", .string($0.reason)), ("count", .integer(Int64($0.count)))])
      }
      return .object([
        ("name", .string(count.name)), ("committed", .integer(Int64(count.committed))),
        ("unknown", .integer(Int64(count.unknown))), ("failures", .array(failures)),
      ])
    }
    return [
      ("isolation", isolation.map { .string($0.name) } ?? .null), ("stoppedLinks", .array(stopped)),
      ("schemaDifferences", .strings(schemaDifferences)), ("discardedChanges", .array(changes)),
      ("transactions", .array(counts)),
    ]
  }

  /// A page lists this many discarded changes.
  private static let mostListed = 1_000

  var markup: Markup {
    let rows = discarded.prefix(Self.mostListed).map {
      [
        fixed($0.at, 3), $0.region, $0.transaction, $0.row, $0.discardedValues, $0.keptValues,
        $0.reason,
      ]
    }
    let rest =
      discarded.count > rows.count
      ? "These are the first \(grouped(rows.count)). `run --out` writes all as CSV." : ""
    return Markup.paragraph(isolation?.text ?? "")
      + .table(
        ["Transaction", "Outcomes"], text: transactions.map { [$0.name, outcomes($0)] })
      + .subsection(
        "Stopped links",
        .table(
          ["From", "To", "Transaction", "Row", "Reason"],
          text: links.map { [$0.from, $0.to, $0.transaction, $0.row, $0.reason] }))
      + .subsection(
        "Different schemas", .table(["Difference"], text: schemaDifferences.map { [$0] }))
      + .details(
        "Discarded row changes (\(grouped(discarded.count)))",
        .table(
          ["Seconds", "Region", "Transaction", "Row", "Discarded", "Kept", "Reason"], text: rows)
          + .paragraph(rest))
  }
}
