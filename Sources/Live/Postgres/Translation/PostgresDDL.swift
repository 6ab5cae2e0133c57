// Translates the tables, indexes, views and triggers of a SQLite schema for PostgreSQL.

import Foundation
import Relational
import SQLSchema
import SQLSyntax
import SchemaImport
import Simulation

/// The PostgreSQL statements for one object of the schema.
struct PostgresDDL {
  /// Encloses the body of a function or a block. It is random, so that no text of a scenario can end the body.
  static let quote: String = "$q\(UUID().uuidString.prefix(8))$"

  /// To run first.
  private(set) var before: [String] = []
  /// To run afterwards: foreign keys, which may refer to later tables, and triggers.
  private(set) var after: [String] = []
  private let printer: PostgresTranslation

  /// - Parameters:
  ///   - object: A table, index, view or trigger.
  ///   - number: The object's position in the schema.
  ///   - tables: All tables.
  /// - Throws: `SQLFailure` if PostgreSQL has nothing like it.
  init(_ object: UserDatabase.Object, number: Int, _ tables: [SQLTable]) throws {
    printer = PostgresTranslation(tables: tables, source: object.sql)
    switch object.syntax?.kind {
    case .definition(.createTable)?:
      let declared = try DeclaredSchema(Array(object.sql.utf8), dialect: .sqlite)
      for (table, layout) in zip(declared.tables, tables.filter { $0.name == object.name }) {
        try add(table, layout)
      }
    case .definition(.createIndex(let table, let index, _))?:
      before = [definition(of: index, on: table.last)]
    case .definition(.createTrigger(let table, let trigger))?: try add(trigger, on: table, number)
    case .definition(.createView(let name, let view))?:
      guard case .success(let query) = view.query else { fallthrough }
      before = [printer.createView(name.last, view.columns, as: query)]
    default: before = [object.sql]
    }
  }

  private mutating func add(_ table: DeclaredTable, _ layout: SQLTable) throws {
    var parts: [String] = try table.columns.indices.map { position in
      var column: Syntax.Column = table.columns[position]
      if let caveat = column.caveats.first { throw caveat.failure }
      guard PostgresTranslation.type(column.type.name) != nil else {
        throw SQLFailure("column \(column.name.last) has no type")
      }
      if let scale = layout.columns[position].scale { column.type.modifiers = [scale] }
      if layout.keyIsRowID, layout.key == [position] {
        let names = [table.name, column.name.last].map {
          Syntax.Expression(.string(printer.name($0)))
        }
        column.defaultValue = Syntax.Expression(call: "splitbrain.next_key", names)
      }
      return printer.text(column)
    }
    // The names of indexes must be unique in the whole schema, and nothing refers to them, so constraints get none.
    for var constraint in table.constraints {
      guard constraint.resolution == nil, constraint.terms.allSatisfy({ $0.collation == nil })
      else {
        throw SQLFailure.unsupported("ON CONFLICT or COLLATE in a constraint")
      }
      constraint.name = nil
      constraint.isDeferred = constraint.isDeferred && constraint.kind == .foreignKey
      constraint.isDeferrable = constraint.isDeferred
      if constraint.kind == .foreignKey {
        after.append(printer.addConstraint(constraint, to: table.name))
      } else {
        parts.append(printer.text(constraint))
      }
    }
    before = [printer.createTable(table.name, parts)]
  }

  private func definition(of index: Syntax.Constraint, on table: String) -> String {
    guard let isDeferred = index.name.flatMap(TranslatedSchema.deferral) else {
      return printer.createIndex(index, on: table)
    }
    var key: Syntax.Constraint = index
    key.name = nil
    key.isDeferrable = true
    key.isDeferred = isDeferred
    return printer.addConstraint(key, to: table)
  }

  /// SQLite fires the newest trigger first and PostgreSQL the first by name. SQLite does not fire a trigger inside itself.
  private mutating func add(_ trigger: Syntax.Trigger, on table: Syntax.Name, _ number: Int) throws
  {
    guard case .block(_, let body)? = trigger.body, let event = trigger.events.first else {
      throw trigger.failure ?? SQLFailure("its body cannot be read")
    }
    var statements: [String] = []
    for case .query(let query, _, _, _) in body {
      let (sql, isWrite): (String, Bool) = (printer.text(query), query.isWrite)
      statements.append(isWrite ? "\(sql);" : "PERFORM count(q) FROM (\(sql)) q;")
    }
    let (function, flag): (String, String) = (
      "splitbrain_triggers.trigger_\(number)", "'splitbrain.in_trigger_\(number)'"
    )
    var caller: Syntax.Trigger = trigger
    caller.name = Syntax.Name("user_\(9_999_999 - number)")
    caller.function = Syntax.Name(function)
    caller.condition = nil
    after = [
      """
      CREATE FUNCTION \(function)() RETURNS trigger LANGUAGE plpgsql AS \(Self.quote)
      #variable_conflict use_column
      BEGIN
        IF current_setting(\(flag), true) IS DISTINCT FROM 'yes' AND (\(trigger.condition.map(printer.text) ?? "true")) THEN
          PERFORM set_config(\(flag), 'yes', true);
          \(statements.joined(separator: "\n"))
          PERFORM set_config(\(flag), 'no', true);
        END IF;
        RETURN \(event == .delete ? "OLD" : "NEW");
      END \(Self.quote)
      """,
      printer.createTrigger(caller, on: table.last),
    ]
  }
}

extension Syntax.Query {
  fileprivate var isWrite: Bool { if case .write = body { true } else { false } }
}
