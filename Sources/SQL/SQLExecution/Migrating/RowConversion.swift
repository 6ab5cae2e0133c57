// Computes the rows of an altered table from the rows that it had, as `ATRewriteTable` does.

import SQLSyntax
import SQLTypes

/// An expression on the old row for each new column.
package struct RowConversion: Sendable {
  private let table: TableModel
  private let values: [BoundExpression]
  private let slots: Int
  /// Whether PostgreSQL writes every row anew, which gives it the commit time of the DDL.
  package private(set) var rewritesTable: Bool = false
  /// Whether a value comes from a function that queries a table.
  package let readsTables: Bool

  /// - Parameters:
  ///   - old: The table before the DDL.
  ///   - table: The table after it.
  ///   - schema: The schema after it.
  ///   - actions: The clauses of `ALTER TABLE`.
  ///   - keepsLabelOrder: Whether each label of an enum stays at its position.
  init(
    from old: TableModel, to table: TableModel, in schema: DatabaseSchema,
    actions: [Syntax.TableAction],
    keepsLabelOrder: Bool
  ) throws {
    let binder: Binder = Binder(schema)
    let slot: Int = binder.add(
      Binder.Relation(
        name: String(old.name.split(separator: ".").last ?? ""), slot: binder.newSlot(),
        fields: old.fields)
    ).slot
    var rewrites: Bool = old.isUnlogged != table.isUnlogged
    // The text that defines a column identifies it across a renaming.
    let positions = Dictionary(zip(old.columns.map(\.syntax.range), 0...)) { first, _ in first }
    values = try table.columns.map { column in
      guard let index = positions[column.syntax.range] else {
        let calls: Int = binder.volatileCalls
        let value: BoundExpression = try binder.defaultValue(of: column.asAdded(by: actions))
        rewrites = rewrites || binder.volatileCalls > calls || column.syntax.generated != nil
        return value
      }
      let before: SQLType = old.columns[index].type
      for case .alterColumn(let name, .setType(let type, _, let using)) in actions
      where name.last == old.columns[index].name {
        let own: Syntax.Expression = Syntax.Expression(.column([name.last]), at: type.offset)
        let value: BoundExpression = try binder.bind(using ?? own)
        rewrites =
          rewrites || !before.isStored(as: column.type) || !(using?.isColumn(name.last) ?? true)
        return try binder.coerce(value, to: column.type, in: .assignment)
      }
      let kind: SQLType.Kind = column.type.kind
      let value: BoundExpression = BoundExpression(SQLType(kind)) { frame in
        let value: SQLValue = frame.rows[slot].values[index]
        return keepsLabelOrder || value.isNull || kind == before.kind
          ? value : try kind.value(from: before.kind.text(of: value))
      }
      return column.type.domain == nil
        ? value : try binder.coerce(value, to: column.type, in: .assignment)
    }
    (self.table, slots, rewritesTable) = (table, binder.slotCount, rewrites)
    readsTables = !binder.usage.tables.isEmpty
  }

  /// Returns the declared columns of the new row.
  package func convert(_ row: [SQLValue], in session: SQLSession) throws -> [SQLValue] {
    let frame: Frame = Frame(session, slots: slots)
    frame.rows[0] = TableRow(row)
    var new: [SQLValue] = try frame.values(of: values)
    for (column, value) in table.generated { new[column] = try session.evaluate(value, on: new) }
    return new
  }
}

extension TableModel.ColumnModel {
  /// Existing rows get the default of `ADD COLUMN`, even if a later clause of the statement sets another.
  fileprivate func asAdded(by actions: [Syntax.TableAction]) -> TableModel.ColumnModel {
    for case .addColumn(let added, _, _) in actions
    where added.range == syntax.range && sequence == nil {
      return TableModel.ColumnModel(added, type: type, sequence: nil)
    }
    return self
  }
}

extension Syntax.Expression {
  /// Whether it is a column, with or without a cast, as in Django's `USING "name"::text`.
  package func isColumn(_ name: String) -> Bool {
    if case .cast = kind { operands.first?.columnName == name } else { columnName == name }
  }
}

extension SQLType {
  /// Whether every value is also one of another type, with the same bytes. The session's time zone is UTC.
  fileprivate func isStored(as other: SQLType) -> Bool {
    let families: [Set<Kind>] = [[kind], [.text, .varchar], [.timestamp, .timestamptz]]
    guard families.contains(where: { $0.isSuperset(of: [kind, other.kind]) }),
      other.domain == nil || other.domain == domain
    else { return false }
    if kind == .char { return precision == other.precision }
    return other.precision == nil
      || precision ?? .max <= other.precision ?? .max && scale == other.scale
  }
}
