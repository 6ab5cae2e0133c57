// Lists the objects of a PostgreSQL schema in their state after all ALTERs, each with its DDL and the objects that it needs.

import SQLSchema
import SQLSyntax

/// The DDL of each object of a schema.
struct SchemaDefinitions: Sendable {
  struct Definition: Sendable {
    /// The name by which other definitions need it, without its schema.
    let name: String
    let sql: String
    /// The names that it uses, also those of built-in functions and types.
    let uses: [String]
    /// For a foreign key, its parent. Without that table it is left out.
    var parent: String?
    /// Whether it is a view or a function.
    var isRoutine: Bool = false
  }

  private let declared: DeclaredSchema
  private var printer: DeclaredSchema.Printer { declared.printer }
  private(set) var all: [Definition] = []

  static func plain(_ name: String) -> String { String(name.split(separator: ".").last ?? "") }

  init(_ declared: DeclaredSchema) {
    self.declared = declared
    addTypes()
    addSequences()
    for (name, function) in declared.functions.sorted(by: { $0.key < $1.key }) {
      let types: [Syntax.TypeName?] =
        (function.parameters + function.outputs).map(\.type) + [function.result]
      let uses: [String] =
        function.names + types.compactMap { $0?.name }
        + Outline(function.parameters.map(\.defaultValue)).objects
      if let body = function.body { addAsWritten(name, at: body.offset, uses: uses) }
    }
    let tables: [DeclaredTable] = declared.tables.filter { $0.partitionOf == nil }
    for table in tables { addTable(table) }
    for table in tables { addForeignKeys(of: table) }
    for view in declared.views {
      guard let query = try? view.syntax.query.get() else { continue }
      var outline: Outline = Outline()
      outline.add(query)
      addAsWritten(view.name, at: view.offset, uses: outline.tables + outline.objects)
    }
    for table in tables { addTriggers(of: table) }
  }

  private mutating func add(_ name: String, _ sql: String, uses: [String] = []) {
    all.append(Definition(name: Self.plain(name), sql: sql + ";\n", uses: uses.map(Self.plain)))
  }

  private mutating func addAsWritten(_ name: String, at offset: Int, uses: [String] = []) {
    guard let range = declared.statements.first(where: { $0.range.contains(offset) })?.range else {
      return
    }
    add(name, String(decoding: declared.source[range], as: UTF8.self), uses: uses)
    all[all.count - 1].isRoutine = true
  }

  // MARK: Types and sequences

  private mutating func addTypes() {
    let types = declared.types.sorted { $0.key < $1.key }
    for case (let name, .enumeration(let labels)) in types {
      add(
        name,
        "CREATE TYPE \(name.sqlPath) AS ENUM (\(labels.map(\.sqlString).joined(separator: ", ")))")
    }
    for caveat in declared.caveats where caveat.kind == "type" {
      addAsWritten(
        caveat.name, at: caveat.failure.offset ?? 0, uses: caveat.attributes.map(\.type.name))
    }
    for case (let name, .domain(let column, let checks)) in types {
      let conditions: [Syntax.Expression] = checks.compactMap(\.condition)
      add(
        name,
        "CREATE DOMAIN \(name.sqlPath) AS \(printer.body(of: resolved(column, in: nil)))"
          + conditions.map { " " + printer.text(Syntax.Constraint(check: $0)) }.joined(),
        uses: [column.type.name] + Outline(conditions + [column.defaultValue]).objects)
    }
  }

  private mutating func addSequences() {
    let identities: Set<[String]> = Set(
      declared.tables.flatMap { table in
        table.columns.filter { $0.identity != nil }.map { [table.name, $0.name.last] }
      })
    for sequence in declared.sequences
    where !identities.contains(sequence.owner.map { [$0.table, $0.column] } ?? []) {
      var options: Syntax.SequenceOptions = sequence.options
      options.name = nil
      add(sequence.name, "CREATE SEQUENCE \(sequence.name.sqlPath)\(printer.text(options))")
    }
  }

  // MARK: Tables

  /// A column with the present name and options of its sequence.
  private func resolved(_ original: Syntax.Column, in table: DeclaredTable?) -> Syntax.Column {
    var column: Syntax.Column = original
    if let name = column.sequence {
      column.defaultValue = Syntax.Expression(
        call: "nextval", [Syntax.Expression(.string(name.sqlPath))])
    }
    guard var identity = column.identity.take(),
      let sequence = declared.sequences.first(where: {
        $0.owner ?? ("", "") == (table?.name, column.name.last)
      })
    else { return column }
    identity.options = sequence.options
    (identity.options.name, identity.options.type) = (Syntax.Name(sequence.name), nil)
    column.identity = identity
    return column
  }

  private mutating func addTable(_ table: DeclaredTable) {
    let name: String = table.name.sqlPath
    var elements: [String] = table.columns.map { printer.text(resolved($0, in: table)) }
    var (later, expressions): ([String], [Syntax.Expression?]) = (
      [], table.columns.flatMap { [$0.defaultValue, $0.generated] }
    )
    var uses: [String] = table.columns.map(\.type.name)
    for constraint in table.constraints
    where constraint.kind != .foreignKey && constraint.kind != .index {
      expressions += constraint.terms.map(\.expression) + [constraint.condition]
      if constraint.kind == .exclusion { uses.append("gist") }
      if constraint.kind == .unique, constraint.isIndex {
        later.append(printer.createIndex(constraint, on: table.name))
      } else {
        elements.append(printer.text(constraint))
      }
    }
    if let condition = declared.boundsCheck(of: table) {
      elements.append(printer.text(Syntax.Constraint(check: condition, named: Self.boundsName)))
    }
    for sequence in declared.sequences where sequence.owner?.table == table.name {
      guard let column = sequence.owner.flatMap({ table.column($0.column) }),
        table.columns[column].identity == nil
      else { continue }
      later.append(
        "ALTER SEQUENCE \(sequence.name.sqlPath) OWNED BY \(name).\(table.columns[column].name.last.sqlName)"
      )
      uses.append(sequence.name)
    }
    if let identity = table.replicaIdentity?.value {
      let clause: String =
        switch identity {
        case .index(let index): "USING INDEX \(index.sqlName)"
        case .primaryKey: "DEFAULT"
        case .full, .nothing: "\(identity)".uppercased()
        }
      later.append("ALTER TABLE \(name) REPLICA IDENTITY \(clause)")
    }
    let creation: String = printer.createTable(
      table.name, elements, isLogged: table.unlogged == nil)
    // A type or a function can have the name of another table.
    let others: [String] = (uses + Outline(expressions).objects).filter {
      declared[$0] == nil || declared.functions[$0] != nil
    }
    add(table.name, ([creation] + later).joined(separator: ";\n"), uses: others)
  }

  /// The CHECK that stands for the bounds of a table's partitions.
  static let boundsName: String = "partition_bounds"

  private mutating func addForeignKeys(of table: DeclaredTable) {
    for key in table.constraints {
      guard let reference = key.reference else { continue }
      add(table.name, printer.addConstraint(key, to: table.name))
      all[all.count - 1].parent = Self.plain(reference.table.last)
    }
  }

  private mutating func addTriggers(of table: DeclaredTable) {
    for (trigger, _) in table.triggers where trigger.mode != .disabled && !trigger.events.isEmpty {
      guard let function = trigger.function else { continue }
      let name: String = trigger.name.last.sqlName
      let mode: String =
        trigger.mode == .origin
        ? ""
        : ";\nALTER TABLE \(table.name.sqlPath) ENABLE \(trigger.mode.rawValue.uppercased()) TRIGGER \(name)"
      add(
        table.name,
        printer.createTrigger(trigger, on: table.name) + mode,
        uses: [function.last] + Outline([trigger.condition]).objects)
    }
  }
}
