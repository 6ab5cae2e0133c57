// The part of a migration and of its schema that some tables depend on. A run has only that part, so that the time of an audit grows
// with the number of tables, and not with its square.

import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import Support

struct MigrationSlice: Sendable {
  let schema: MigratedSchema
  /// Names without their schemas. Not each is that of an object.
  private var names: Set<String> = []
  private(set) var statements: [MigrationStatement] = []

  /// The whole migration, with some further tables.
  init(whole schema: MigratedSchema, with others: [String] = []) {
    self.init(schema, for: others + schema.tables.map(\.name) + schema.statements.flatMap(\.names))
    statements = schema.statements
  }

  init(_ schema: MigratedSchema, for roots: [String]) {
    self.schema = schema
    var chosen: Set<Int> = []
    add(roots, choosing: &chosen)
    // A database must have a table.
    if !schema.before.tables.contains(where: { has($0.name) }) {
      add([schema.before.tables[0].name], choosing: &chosen)
    }
    statements = schema.statements.indices.filter {
      chosen.contains($0) || schema.statements[$0].isSetting
    }.map { schema.statements[$0] }
  }

  private mutating func add(_ roots: [String], choosing chosen: inout Set<Int>) {
    var pending = roots
    while let name = pending.popLast().map(SchemaDefinitions.plain) {
      guard names.insert(name).inserted else { continue }
      pending += schema.initial.needs(of: [], names: [name])
      for index in schema.changes[name] ?? [] where chosen.insert(index).inserted {
        pending +=
          schema.statements[index].names + schema.statements[index].effect.subjects
          + parents(namedBy: schema.statements[index])
      }
    }
  }

  /// A foreign key is left out with its parent, so the parent of one that a statement names must stay.
  private func parents(namedBy statement: MigrationStatement) -> [String] {
    declared.tables.filter { statement.effect.tables.contains($0.offset) }.flatMap(\.constraints)
      .filter {
        $0.reference != nil
          && ($0.columnNames + [$0.name ?? ""]).contains(where: statement.names.contains)
      }.compactMap(\.reference?.table.text)
  }

  private var declared: DeclaredSchema { schema.initial.model.declared }

  func has(_ name: String) -> Bool { names.contains(SchemaDefinitions.plain(name)) }

  /// Its objects before the migration, with a position for each table that the migration creates.
  func model() throws -> DatabaseSchema {
    let part = declared.keeping(has)
    let created = statements.compactMap(\.definition).flatMap(\.newTables)
    return try DatabaseSchema(
      part, order: (part.tables.filter { $0.partitionOf == nil }.map(\.name) + created).distinct)
  }

  /// The statements that load an experiment's rows into its tables.
  func rows(of experiment: Experiment, isNew: Bool) -> [String] {
    guard let tables = experiment.dataTables else { return experiment.data }
    let state = isNew ? schema.after : schema.before
    return zip(tables, experiment.data).filter { has(state.tables[$0.0].name) }.map(\.1)
  }

  /// The same objects with some rows, for a scenario file.
  func loaded(with data: [String], at time: Int64? = nil) -> LoadedExperiment {
    let tables = declared.tables.filter { has($0.name) && $0.partitionOf == nil }
    let indexes = tables.flatMap { table in
      table.constraints.filter { $0.kind == .index && $0.name.map(has) == true }.map { index in
        // Only its name matters, and its method or its expressions may need an extension.
        "CREATE INDEX \((index.name ?? "").sqlName) ON \(table.name.sqlPath) ((1))"
      }
    }
    let publications = declared.publications.compactMap { publication -> String? in
      let creation = "CREATE PUBLICATION \(publication.name.sqlName)"
      guard publication.name == declared.linkPublication?.name else {
        return has(publication.name) ? creation : nil
      }
      let lists =
        [
          "TABLE "
            + tables.filter { $0.unlogged == nil }.map(\.name.sqlPath).joined(separator: ", ")
        ]
        + publication.schemas.map { "TABLES IN SCHEMA " + $0.sqlName }
      return creation + " FOR "
        + (publication.isForAllTables ? "ALL TABLES" : lists.joined(separator: ", "))
    }
    let rows = Experiment(
      tables: [], names: names.sorted(), data: data, transactions: [], time: time)
    return LoadedExperiment(
      experiment: rows, schema: schema.before,
      suffix: (indexes + publications).sqlScript)
  }
}
