// An experiment with the part of the schema that it needs, and the scenario file that repeats it.

import Relational
import Simulation
import Support

/// An experiment with its database, which all designs share.
struct LoadedExperiment: Sendable {
  let experiment: Experiment
  private let schema: AuditSchema
  private let tables: [Int]
  private let suffix: String

  /// - Parameters:
  ///   - always: Further tables, such as those that the designs' options name.
  ///   - suffix: Further DDL for the scenario file.
  init(_ experiment: Experiment, _ schema: AuditSchema, always: [Int], suffix: String = "") {
    (self.experiment, self.schema, tables, self.suffix) = (
      experiment, schema, experiment.tables + always, suffix
    )
  }

  private var ddl: String { schema.slice(tables, names: experiment.names) + suffix }

  /// Loads the experiment's part of the schema, and its rows.
  func database() throws -> UserDatabase {
    try schema.database(of: tables, names: experiment.names, data: data, startTime: startTime)
  }

  /// The same test without the distant ancestors of its rows, which neither transaction can touch. It runs twice as fast.
  /// Triggers and functions can reach any table, so a test with one stays whole.
  func narrowed(always: [Int]) -> LoadedExperiment {
    guard let dataTables = experiment.dataTables,
      schema.runnable?.definitions(of: experiment.tables + always, names: []).contains(
        where: \.isRoutine) == false
    else { return self }
    func parents(of table: Int) -> [Int] { schema.tables[table].foreignKeys.map(\.parent) }
    var written: Set<Int> = Set(experiment.written)
    while let child = experiment.tables.first(where: {
      !written.contains($0) && !written.isDisjoint(with: parents(of: $0))
    }) {
      written.insert(child)
    }
    let needed: Set<Int> = written.union(written.flatMap(parents) + always)
    let narrow: Experiment = Experiment(
      tables: experiment.tables.filter(needed.contains),
      data: zip(dataTables, experiment.data).filter { needed.contains($0.0) }.map(\.1),
      transactions: experiment.transactions)
    return LoadedExperiment(narrow, schema, always: always)
  }

  var data: String { experiment.data.sqlScript }
  var startTime: Int64? { experiment.startTime }

  typealias Step = (at: Duration, client: String, sql: String)

  func tree(
    like template: Setting, _ steps: [Step], name: String, about: String,
    invariant: (name: String, sql: String)?
  ) -> Setting {
    func text(_ sql: String) -> Setting {
      .word(sql.hasSuffix("\n") || !sql.contains("\n") && steps.count > 2 ? sql : sql + "\n")
    }
    var workload: Setting = (template["workload"] ?? [:]).without(["schema"])
    if let startTime {
      workload = workload.with("start-time", .word(UserDatabase.text(ofTime: startTime)))
    }
    workload = workload.with("schema", text(ddl))
    if !experiment.data.isEmpty { workload = workload.with("data", text(data)) }
    let script: [Setting] = steps.map {
      ["at": .word("\($0.at)"), "client": .word($0.client), "sql": text($0.sql)]
    }
    let tree: Setting = template.with("name", .word(name)).with("about", .word(about.oneLine)).with(
      "workload", workload
    ).with("script", Setting(list: script))
    guard let invariant else { return tree }
    return tree.with("invariants", [["name": .word(invariant.name), "sql": text(invariant.sql)]])
  }
}

extension UserDatabase {
  /// The message of an error in loading a schema, rows or transactions.
  static func reason(for error: any Error) -> String {
    ((error as? Failure)?.error ?? SQLError(error, in: "")).message
  }
}

extension [String] {
  /// The text of some statements, of which a `COPY` ends with its rows.
  var sqlScript: String { map { $0 + ($0.hasSuffix("\n\\.") ? "\n" : ";\n") }.joined() }
}
