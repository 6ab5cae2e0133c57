// What a scenario needs from a workload that brings its own tables. The module SQLScenarios implements it for `kind: sql`.

import Simulation
import Support
import Workloads

/// A workload on the user's tables, instead of the strategy's registers, counters and sets.
package protocol TableWorkload: Workload {
  /// Replaces the paths in the workload's section with the text of their files. Returns nil if a file cannot be read.
  ///
  /// - Parameter texts: The texts that have been read for other variants of the scenario.
  static func inliningFiles(
    in section: Setting, of scenarioFile: String, texts: Memo<String>, _ problems: Problems
  )
    -> Setting?
  /// Whether such a file still gives a text.
  static func file(_ path: String, has text: String) -> Bool
  /// Makes this process refuse such files outside a folder.
  static func confineFiles(to folder: String)
  /// The keys of one transaction and of one parameter, for the schema of scenario files.
  static func entryFields(in topology: Topology) -> (
    transaction: [OptionField], parameter: [OptionField]
  )

  /// Checks the workload against the scenario's strategy, script and invariants, and completes the scenario's copy of it.
  func prepare(_ scenario: inout Scenario, _ problems: Problems)
  /// Gives the scenario's copy of the workload more findings about its Swift functions.
  func widen(_ scenario: inout Scenario, by findings: FunctionFindings, _ problems: Problems)
  /// The statements that each Swift function was seen to send.
  var seenStatements: [(function: String, statements: [String])] { get }
  /// One message for each effect that the workload's author may not expect.
  func advice(under capabilities: StrategyCapabilities, preset: String?) -> [String]

  /// The tables at the start, and after each change of the schema. Empty if the schema has an error.
  var tableVersions: [[SQLTable]] { get }
  /// The isolation levels of the transactions, the weakest first. Empty if they run one at a time.
  var isolationLevels: [IsolationChoice] { get }
  /// Whether a region runs each transaction in one step.
  var runsCallsWhole: Bool { get }
  /// Whether SQL that has loaded in PostgreSQL's dialect would fail there, and not in SQLite's.
  var reliesOnSQLite: Bool { get }
  /// The number of rows in all tables at the start.
  var initialRowCount: Int { get }

  /// Whether a parameter has the number of its client, so that the clients are part of the data.
  var namesClients: Bool { get }
  /// The transactions that clients draw.
  var drawnTransactions: [(name: String, isReadOnly: Bool)] { get }
  /// The names of all transactions that can write, also those that only a script calls.
  var writingTransactions: [String] { get }
  /// The names of the requests that can send more than one transaction.
  var splitRequests: [String] { get }
  /// The name of the transactions that are a script's own SQL.
  static var scriptName: String { get }
  /// Whether the script has DDL.
  var changesSchema: Bool { get }
  /// Whether `homes.local` can give every client calls of its own home. A key may depend on the client alone.
  var drawsOnlyLocalCalls: Bool { get }
  /// The numeric columns, as `table.column`, to which the transactions add.
  var addedColumns: [String] { get }
  /// Returns the workload for another script, whose turns are all calls. That is faster than reading a scenario.
  func following(_ turns: [ClientTurn]) -> Self
  /// Returns the workload without the rows that no transaction or invariant can read.
  func withoutUnreadRows(_ invariants: [Invariant]) -> Self
  /// Returns the same change as settings. Nil if no table has such rows.
  func withoutUnusedRows(in source: Setting, _ invariants: [Invariant]) -> Setting?
  /// Returns the statements of a schema that define its tables and their behavior, without any rows.
  func definitions(in schema: String) -> String
  /// Walks the reachable states, and gives the judge each trial that could break one of the rules.
  func searchStates(
    of scenario: Scenario, for rules: [String], judge: any TrialJudge,
    sharing memory: ConflictMemory
  ) -> SearchCoverage
}

extension Scenario {
  package var tableWorkload: (any TableWorkload)? { workload.workload as? any TableWorkload }

  /// The names of the transactions that can write, and that the load draws or a script calls.
  package var writingTransactionsInUse: [String] {
    guard let workload = tableWorkload else { return [] }
    let turns: [ClientTurn] = script ?? sideScript
    let draws: Bool = script == nil || turns.contains { $0.sql == nil && $0.call == nil }
    let used: Set<String> = Set(turns.compactMap(\.call?.name) + [type(of: workload).scriptName])
      .union(draws ? workload.drawnTransactions.map(\.name) : [])
    return workload.writingTransactions.filter(used.contains)
  }

  /// The SQL files that the scenario was read from.
  package var sqlFiles: [(file: String, text: String)] {
    let scripts: [Setting] =
      source["workload"]?["transactions"]?.elements.compactMap { $0["pgbench"] } ?? []
    let settings: [Setting] = ["schema", "data"].compactMap { source["workload"]?[$0] } + scripts
    return (settings + settings.flatMap(\.elements)).compactMap { setting in
      guard let file = setting["file"]?.scalarText, let text = setting["sql"]?.scalarText else {
        return nil
      }
      return (file, text)
    }
  }
}

extension Catalog {
  /// The end of an error about a feature that this build lacks.
  package static let needsSQLTrait: String =
    "needs the package trait SQL; remove `traits: []` from the dependency on splitbrain, and build again"

  package var tableWorkload: (any TableWorkload.Type)? {
    // The standard catalog has it last, and a cast that fails searches all conformance records.
    workloads.last { $0 is any TableWorkload.Type } as? any TableWorkload.Type
  }

  /// Returns a scenario's settings with the files that its workload names, or nil if one cannot be read.
  func inliningFiles(
    in tree: Setting, of file: String, texts: Memo<String> = Memo(), _ problems: Problems
  ) -> Setting? {
    guard let type = tableWorkload, let section = tree["workload"],
      section["kind"]?.flow.contains(type.name) == true
    else { return tree }
    return type.inliningFiles(in: section, of: file, texts: texts, problems).map {
      tree.with("workload", $0)
    }
  }
}

extension TableWorkload {
  /// The work of copying its initial rows for a run, in the units of the search for conflicts.
  package var workOfLoading: Int { initialRowCount / 20 }
}
