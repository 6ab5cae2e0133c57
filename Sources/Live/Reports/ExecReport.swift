// The result of `splitbrain-live exec`, and its JSON.

import Checking
import Reports

/// What replication did to a program's writes.
package struct ExecReport {
  /// A list of findings, named by its JSON key.
  package enum Subject: String {
    case lostCommits, conflicts, stoppedLinks, divergedTables, violatedForeignKeys, faults
  }

  package typealias LostCommit = (
    region: String, database: String, seconds: Double, statements: [String]
  )
  /// The statements are those of the transaction that arrived.
  package typealias Conflict = (
    from: String, to: String, table: String, kind: String, resolution: String, detail: String,
    statements: [String]
  )
  /// `rows` has no count for a region that lacks the table. Each example names the regions with the most copies of a row.
  package typealias DivergedTable = (
    database: String, table: String, rows: [(region: String, count: Int?)],
    examples: [(row: String, regions: [String])]
  )
  package typealias ViolatedForeignKey = (
    region: String, table: String, constraint: String, rows: Int
  )

  let scenario: String
  let preset: String
  let system: String
  /// Nil without a program. 128 plus the signal if one ended it.
  package var commandStatus: Int?
  /// The acknowledged transactions that wrote.
  package var commits: Int = 0
  package var comparedRegions: [String] = []
  package var faults: [(seconds: Double, text: String)] = []
  package var lostCommits: [LostCommit] = []
  package var conflicts: [Conflict] = []
  package var stoppedLinks: [(from: String, to: String, error: String)] = []
  package var divergedTables: [DivergedTable] = []
  package var violatedForeignKeys: [ViolatedForeignKey] = []
  /// The reasons why a list may be incomplete.
  package var unknown: [(subject: Subject, reason: String)] = []
  package var notes: [String] = []

  package init(scenario: String, preset: String, system: String) {
    self.scenario = scenario
    self.preset = preset
    self.system = system
  }

  package var verdict: Validity {
    // Two deletes of one row discard nothing.
    let isClean =
      lostCommits.isEmpty && conflicts.allSatisfy { $0.kind == "delete_missing" }
      && stoppedLinks.isEmpty && divergedTables.isEmpty && violatedForeignKeys.isEmpty
    return !isClean || commandStatus ?? 0 != 0 ? .violated : unknown.isEmpty ? .holds : .unknown
  }

  package var json: JSON {
    let reasons: [JSON] = unknown.map {
      .object([("subject", .string($0.subject.rawValue)), ("reason", .string($0.reason))])
    }
    return .object([
      ("kind", .string("exec")), ("version", .string(ToolVersion.text)),
      ("scenario", .string(scenario)), ("preset", .string(preset)), ("system", .string(system)),
      ("verdict", .string(verdict.rawValue)),
      ("commandStatus", commandStatus.map(JSON.count) ?? .null),
      ("acknowledgedCommits", .count(commits)), ("comparedRegions", .strings(comparedRegions)),
      list(.faults, faults) { [("seconds", .number($0.seconds)), ("fault", .string($0.text))] },
      list(.lostCommits, lostCommits) {
        [
          ("region", .string($0.region)), ("database", .string($0.database)),
          ("seconds", .number($0.seconds)), ("statements", .strings($0.statements)),
        ]
      },
      list(.conflicts, conflicts) {
        [
          ("from", .string($0.from)), ("to", .string($0.to)), ("table", .string($0.table)),
          ("kind", .string($0.kind)), ("resolution", .string($0.resolution)),
          ("detail", .string($0.detail)), ("statements", .strings($0.statements)),
        ]
      },
      list(.stoppedLinks, stoppedLinks) {
        [("from", .string($0.from)), ("to", .string($0.to)), ("error", .string($0.error))]
      },
      list(.divergedTables, divergedTables) { table in
        let examples: [JSON] = table.examples.map {
          .object([("row", .string($0.row)), ("regions", .strings($0.regions))])
        }
        return [
          ("database", .string(table.database)), ("table", .string(table.table)),
          ("rows", .object(table.rows.map { ($0.region, $0.count.map(JSON.count) ?? .null) })),
          ("examples", .array(examples)),
        ]
      },
      list(.violatedForeignKeys, violatedForeignKeys) {
        [
          ("region", .string($0.region)), ("table", .string($0.table)),
          ("constraint", .string($0.constraint)), ("rows", .count($0.rows)),
        ]
      },
      ("unknown", .array(reasons)), ("notes", .strings(notes)),
    ])
  }

  /// A list that could not be observed is null, because an empty one would read as a pass.
  private func list<Item>(
    _ subject: Subject, _ items: [Item], members: (Item) -> [(String, JSON)]
  ) -> (String, JSON) {
    let isUnknown = items.isEmpty && unknown.contains { $0.subject == subject }
    return (subject.rawValue, isUnknown ? .null : .array(items.map { .object(members($0)) }))
  }
}
