// The findings of a SQL run as blocks of a report, JSON and CSV.

import Analysis
import Histories
import ScenarioFile
import Simulation

/// The transactions, stopped links and discarded changes of a run.
package struct SQLReport {
  private static let mostScriptedCalls: Int = 16

  private let isSimulated: Bool
  /// What a script of calls is about, and its last calls. Empty if it has a rule, whose counterexample shows them.
  private let script: [String]
  private let transactions: [TransactionCount]
  private let links: [StoppedLink]
  private let discarded: [DiscardedChange]
  private let schemaDifferences: [String]
  /// The name of the isolation level, and a sentence on it.
  private let isolation: (name: String, text: String?)?

  /// Empty unless the workload is SQL.
  package init(_ run: Run) {
    (transactions, links) = (run.sql?.transactions ?? [], run.sql?.stoppedLinks ?? [])
    (isSimulated, script) = (run.isSimulated, Self.script(of: run))
    (discarded, schemaDifferences) = (run.sql?.discarded ?? [], run.sql?.schemaDifferences ?? [])
    isolation = run.sql.map { sql in
      guard let level = sql.levels.first else {
        guard run.isSimulated else { return ("serial", "The servers ran at read committed.") }
        return run.runsCallsWhole
          ? ("serial", nil) : ("none", "Isolation: none, because each statement commits by itself")
      }
      let figures: [String] = Measure.ofIsolation.compactMap { measure in
        run.measures.amount(of: measure).flatMap {
          $0 == 0 ? nil : "\(measure.name) \(measure.text($0))"
        }
      }
      // The model of the same name forbids write skew.
      let meaning: String =
        level == .repeatableRead ? " (which allows write skew here)" : ""
      return (
        level.rawValue,
        (["Isolation: \(sql.levels.map(\.words).joined(separator: " and "))\(meaning)"] + figures)
          .joined(separator: ", ")
      )
    }
  }

  private static func script(of run: Run) -> [String] {
    guard let scenario = run.origin.first, scenario.invariants.isEmpty,
      scenario.script?.allSatisfy({ $0.call != nil }) == true,
      let calls = run.sql as? any CallFindings
    else { return [] }
    let lines: [String] = calls.requests.suffix(mostScriptedCalls).map { rows in
      let changes: [String] = rows.compactMap(calls.call).flatMap(\.changes).map { change in
        let values: [String] = change.after.map { "\($0.column)=\($0.value)" }
        return
          "\(change.name) \(values.isEmpty ? "deleted" : "is (\(values.joined(separator: ", ")))")"
      }
      return
        "  \(calls.call(in: rows[0])?.text ?? "") in \(run.history.regionName(of: rows[0]) ?? ""): "
        + (changes.isEmpty ? "no change" : changes.joined(separator: "; "))
    }
    return (scenario.about.isEmpty ? [] : [scenario.about.oneLine]) + [
      "The last calls, with their rows:"
    ] + lines
  }

  private func outcomes(_ count: TransactionCount) -> String {
    let failures = count.failures.map { "\(grouped($0.count)) failed (\($0.reason))" }
    let unknown = count.unknown > 0 ? ["\(grouped(count.unknown)) timed out"] : []
    return (["\(grouped(count.committed)) committed"] + failures + unknown).joined(separator: ", ")
  }

  /// The rate and the latency of each transaction. The run's own metrics say it all for a single one.
  private var speeds: [[String]] {
    let rows: [[String]] = transactions.compactMap { count in
      guard let p50 = count.p50, let p99 = count.p99 else { return nil }
      return [
        count.name.oneLine.cut(to: 32), "\(fixed(count.perSecond, 1)) /s", timeText(p50),
        timeText(p99),
      ]
    }
    return rows.count > 1 && isSimulated ? [["", "committed", "p50", "p99"]] + rows : []
  }

  /// The isolation level, what became of the calls, and the state of the links.
  var summary: [String] {
    let calls: [String] = transactions.map { "\($0.name): \(outcomes($0))" }
    let blocked: [String] = links.grouped(by: \.reason).map { alike in
      "Blocked: \(Phrase.list(alike.map { "\($0.from) to \($0.to)" }, most: 6)). \(alike[0].reason)"
    }
    let places: [String] = discarded.map { "\($0.table) (\($0.conflict.rawValue))" }.distinct
    let conflicts: [String] =
      places.isEmpty ? [] : ["Conflicts discarded changes in \(Phrase.list(places, most: 4))"]
    let parts: [[String]] = [
      blocked, schemaDifferences.map { "The schemas differ: \($0)" }, script, conflicts,
      [isolation?.text].compactMap(\.self), calls,
    ]
    return parts.joined().map { Escape.terminal($0) }
  }

  /// A report lists this many discarded changes.
  private static let mostListed: Int = 1_000

  /// The rate and the latency of each transaction, and the discarded changes.
  var details: [Document.Block] {
    let changes: [String] = discarded.prefix(Self.mostListed).map {
      Escape.terminal(
        "\(fixed($0.at, 3)) s, \($0.region): \($0.row) \($0.discardedValues) of \($0.transaction) from "
          + "\($0.origin). \($0.reason). Kept: \($0.keptValues)")
    }
    let rest: String =
      discarded.count > changes.count
      ? "These are the first \(grouped(changes.count)). `run --out` writes all as CSV." : ""
    return [.gap, .table(speeds), .group("Discarded changes", [.list(changes), .paragraph(rest)])]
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
  static func declare(_ json: JSONFields<Self>) {
    json("isolation", "With SQL, the weakest isolation level of any transaction, or serial.") {
      $0.isolation?.name
    }
    json.list(
      "stoppedLinks", \.links, "With SQL, the replication links that are blocked at the end."
    ) { json in
      json("from") { $0.from }
      json("to") { $0.to }
      json("transaction") { $0.transaction }
      json("row") { $0.row }
      json("conflict") { $0.conflict.rawValue }
      json("reason") { $0.reason }
    }
    json("schemaDifferences?", "With SQL, how the regions' schemas differ at the end.") {
      $0.schemaDifferences
    }
    json.list(
      "discardedChanges", \.discarded,
      "With SQL, every row change that a region dropped or overwrote, once for each such region."
    ) { json in
      json("seconds", as: .number) { JSON.encoded(fixed($0.at, 6)) }
      json("region") { $0.region }
      json("operation") { $0.operation }
      json("transaction") { $0.transaction }
      json("origin") { $0.origin }
      json("table") { $0.table }
      json("row") { $0.row }
      json("conflict") { $0.conflict.rawValue }
      json("rule") { $0.rule.rawValue }
      json("reason") { $0.reason }
      json("discarded") { $0.discardedValues }
      json("kept") { $0.keptValues }
    }
    json.list("transactions", \.transactions, "With SQL, the outcomes of each transaction.") {
      json in
      json("name") { $0.name }
      json("committed") { $0.committed }
      json("unknown") { $0.unknown }
      json("changing?", "The committed calls that changed a row.") { $0.changing }
      json(
        "availability?",
        "The share of the calls that committed, or that the transaction itself refused."
      ) { $0.availability }
      json("perSecond?", "The committed calls for each second of the load.") { $0.perSecond }
      json("p50Seconds?") { $0.p50 }
      json("p99Seconds?") { $0.p99 }
      json.list("failures", \.failures) { json in
        json("reason") { $0.reason }
        json("count") { $0.count }
      }
    }
  }
}
