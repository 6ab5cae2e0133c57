// The schemas of a run. Version 0 is the initial one, and each statement of DDL leads from a version to another.

import Histories
import SQLExecution
import SQLSchema
import SQLSyntax
import Simulation
import Synchronization

/// Every schema that a region has had, and every layout of rows.
package struct SchemaVersions: Sendable {
  private struct Step: Hashable {
    let version: Int
    let sql: String
  }

  private var databases: [UserDatabase]
  private var steps: [Step: (change: SchemaChange, version: Int)] = [:]
  /// The layouts from 1 on, each with the first table that had it.
  private var layouts: [(position: Int, table: SQLTable, model: TableModel)] = []
  private var numbers: [RowLayout: Int] = [:]

  init(_ initial: UserDatabase) { databases = [initial] }

  package var count: Int { databases.count }
  package subscript(version: Int) -> UserDatabase { databases[version] }

  /// The table whose columns a row has.
  package func table(of row: RowImage) -> SQLTable {
    row.layout == 0 ? databases[0].tables[row.table] : layouts[row.layout - 1].table
  }

  func model(of row: RowImage) -> TableModel? {
    row.layout == 0 ? databases[0].model?.tables[row.table] : layouts[row.layout - 1].model
  }

  func firstLayout(of position: Int) -> SQLTable {
    let initial: SQLTable = databases[0].tables[position]
    return initial.isAbsent ? layouts.first { $0.position == position }?.table ?? initial : initial
  }

  /// Sweeps and audits resolve the same statements for every run.
  private static let resolved: Mutex<[[[UInt8]]: SchemaChange]> = Mutex([:])

  private static func change(_ sql: String, on old: DatabaseSchema) throws -> SchemaChange {
    let key: [[UInt8]] =
      [old.declared.source] + ([sql] + old.tables.map(\.name)).map { Array($0.utf8) }
    if let known = resolved.withLock({ $0[key] }) { return known }
    let change: SchemaChange = try SchemaChange(sql, on: old)
    resolved.withLock { all in
      if all.count >= 256 { all = [:] }
      all[key] = change
    }
    return change
  }

  /// Returns the effect of one statement of DDL on a version.
  mutating func step(_ sql: String, from version: Int) throws -> (
    change: SchemaChange, version: Int
  ) {
    if let known = steps[Step(version: version, sql: sql)] { return known }
    guard let initial = databases[0].model, let old = databases[version].model else {
      throw SQLFailure.unsupported("DDL in SQLite's dialect")
    }
    let change: SchemaChange = try Self.change(sql, on: old)
    let tables: [SQLTable] = change.schema.tables.enumerated().map { position, model in
      var table: SQLTable = SQLTable(model)
      let layout: RowLayout = change.schema.layout(of: position)
      table.creation = model.offset > initial.declared.source.count ? Int64(model.offset) : 0
      guard !model.isAbsent, layout != initial.layout(of: position) else { return table }
      table.layout = numbers[layout] ?? layouts.count + 1
      if numbers.updateValue(table.layout, forKey: layout) == nil {
        layouts.append((position, table, model))
      }
      return table
    }
    databases.append(
      try UserDatabase(change.schema, tables: tables, like: databases[0], keepsRows: false))
    steps[Step(version: version, sql: sql)] = (change, databases.count - 1)
    return (change, databases.count - 1)
  }
}

extension UserDatabase {
  /// Returns the same database with positions for the tables that DDL may create.
  func reserving(_ names: [String]) throws -> UserDatabase {
    guard let model, case let order = (tables.map(\.name) + names).distinct,
      order.count > tables.count
    else {
      return self
    }
    let wider: DatabaseSchema = try DatabaseSchema(model.declared, order: order)
    return try UserDatabase(
      wider, tables: wider.tables.map(SQLTable.init), like: self, keepsRows: true)
  }

  /// The parts of its schema that another lacks, such as `items.colour text`.
  package func parts(notIn other: UserDatabase) -> [String] {
    guard self !== other, let own = model?.declared.outline,
      let theirs = other.model?.declared.outline
    else {
      return []
    }
    return own.sorted { $0.key < $1.key }.flatMap { table, parts in
      theirs[table].map { parts.subtracting($0).sorted() } ?? ["the table \(table)"]
    }
  }
}
