// An experiment with the part of the schema that it needs, and the scenario file that repeats it.

import Relational
import Simulation
import Support

/// An experiment with its database, which all designs share.
struct LoadedExperiment: Sendable {
  let experiment: Experiment
  let schema: AuditSchema
  /// Further tables, such as those that the designs' options name.
  var always: [Int] = []
  /// Further DDL for the scenario file.
  var suffix: String = ""

  private var tables: [Int] { experiment.tables + always }

  /// Loads the experiment's part of the schema, and its rows.
  func database() throws -> UserDatabase {
    try schema.database(of: tables, names: experiment.names, data: data, startTime: startTime)
  }

  /// The same test without the distant ancestors of its rows, which neither transaction can touch. It runs twice as fast.
  /// Triggers and functions can reach any table, so a test with one stays whole.
  var narrowed: LoadedExperiment {
    guard let dataTables = experiment.dataTables,
      schema.runnable?.definitions(of: tables, names: []).contains(where: \.isRoutine) == false
    else { return self }
    func parents(of table: Int) -> [Int] { schema.tables[table].foreignKeys.map(\.parent) }
    let written = experiment.written.reaching { parent in
      experiment.tables.filter { parents(of: $0).contains(parent) }
    }
    let needed = Set(written + written.flatMap(parents) + always)
    let narrow: Experiment = Experiment(
      tables: experiment.tables.filter(needed.contains),
      data: zip(dataTables, experiment.data).filter { needed.contains($0.0) }.map(\.1),
      transactions: experiment.transactions)
    return LoadedExperiment(experiment: narrow, schema: schema, always: always)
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
    workload = workload.with("schema", text(schema.slice(tables, names: experiment.names) + suffix))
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

extension Setting {
  /// A scenario with another value for one key of a section.
  func with(_ key: String, _ value: Setting, in section: String) -> Setting {
    with(section, (self[section] ?? [:]).with(key, value))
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
