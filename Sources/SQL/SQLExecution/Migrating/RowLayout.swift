// The form of a table's rows, and how a replicated row of one form is read as another. Logical replication matches columns by name.

import SQLSyntax
import SQLTypes

/// All that two tables must share for one to take the other's rows as they are.
package struct RowLayout: Hashable, Sendable {
  let name: String
  let fields: [SQLType.Field]
  let generated: [Int]
  let primaryKey: [Int]
  let identity: ReplicaIdentityModel
  let domainChecks: [String]
}

extension DatabaseSchema {
  package func layout(of index: Int) -> RowLayout {
    let table: TableModel = tables[index]
    let domains = table.columns.compactMap { $0.type.domain.flatMap { self.domains[$0] } }
    return RowLayout(
      name: table.name, fields: table.fields, generated: table.generated.map(\.column),
      primaryKey: table.primaryKey,
      identity: table.replicaIdentity,
      domainChecks: domains.flatMap {
        ["\($0.column.isNotNull)"] + $0.checks.compactMap(\.condition).map(declared.text)
      })
  }
}

/// Reads the rows of another region's table as those of a local one.
package struct RowMapping: Sendable {
  /// For each local column, the remote one.
  package let sources: [Int?]
  private let (remote, local): (TableModel, TableModel)
  private let values: [BoundExpression]
  private let slots: Int

  /// - Parameter isBinary: Whether the values of built-in types are sent in their binary form.
  /// - Throws: `SQLFailure` if no row can be applied.
  package init(from remote: TableModel, to table: Int, in schema: DatabaseSchema, isBinary: Bool)
    throws
  {
    let local: TableModel = schema.tables[table]
    guard !local.isAbsent else { throw SQLFailure("the table \"\(remote.name)\" does not exist") }
    let sent: [Int] = remote.columns.indices.filter { remote.columns[$0].syntax.generated == nil }
    for column in sent.map({ remote.columns[$0] })
    where !local.columns.contains(where: { $0.name == column.name && $0.syntax.generated == nil }) {
      throw SQLFailure(
        "the table \"\(local.name)\" is missing the replicated column \"\(column.name)\"")
    }
    let binder: Binder = Binder(schema)
    let slot: Int = binder.newSlot()
    sources = local.columns.map { column in sent.first { remote.columns[$0].name == column.name } }
    values = try zip(local.columns, sources).map { column, source in
      guard let source else { return try binder.defaultValue(of: column) }
      let (from, to): (SQLType.Kind, SQLType.Kind) = (
        remote.columns[source].type.kind, column.type.kind
      )
      let value: BoundExpression = BoundExpression(SQLType(to)) { frame in
        let value: SQLValue = frame.rows[slot].values[source]
        guard !value.isNull, from != to else { return value }
        guard !isBinary || from.hasBinaryForm(of: to) else {
          throw SQLFailure("incorrect binary data format in the column \"\(column.name)\"")
        }
        return try to.value(from: from.text(of: value))
      }
      return try binder.coerce(value, to: column.type, in: .assignment)
    }
    (self.remote, self.local, slots) = (remote, local, binder.slotCount)
  }

  /// Returns the values of some local columns, and NULL in the others. A column that the row lacks gets its default.
  package func convert(_ row: [SQLValue], columns: some Sequence<Int>, in session: SQLSession)
    throws -> [SQLValue]
  {
    let frame: Frame = Frame(session, slots: slots)
    frame.rows[0] = TableRow(row)
    var new: [SQLValue] = values.map { _ in .null }
    for column in columns { new[column] = try values[column].evaluate(frame) }
    return new
  }

  /// Returns the local columns by which an update or a delete finds its row.
  ///
  /// - Throws: `SQLFailure` if the remote table does not send their old values.
  package func identifyingColumns() throws -> [Int] {
    let (sent, needed): ([Int], [Int]) = (remote.identityColumns, local.identityColumns)
    guard !needed.isEmpty, local.replicaIdentity != .full else {
      guard remote.replicaIdentity == .full || !local.primaryKey.isEmpty else {
        throw SQLFailure("the table \"\(local.name)\" has no replica identity")
      }
      return sources.indices.filter { sources[$0] != nil }
    }
    guard needed.allSatisfy({ sources[$0].map(sent.contains) == true }) else {
      throw SQLFailure("the origin did not send the replica identity of \"\(local.name)\"")
    }
    return needed + local.primaryKey.filter { sources[$0] != nil }
  }
}

extension TableModel {
  fileprivate var identityColumns: [Int] {
    switch replicaIdentity {
    case .primaryKey, .nothing: primaryKey
    case .full: Array(columns.indices)
    case .index(let columns): columns
    }
  }
}

extension SQLType.Kind {
  /// Whether another type reads this one's binary form. Enums and the types of extensions are sent as text.
  fileprivate func hasBinaryForm(of other: SQLType.Kind) -> Bool {
    func isText(_ kind: SQLType.Kind) -> Bool {
      if case .enumeration = kind {
        true
      } else {
        [.text, .varchar, .char, .citext].contains(kind)
      }
    }
    if let own = SQLType(self).element, let theirs = SQLType(other).element {
      return isText(own.kind) && isText(theirs.kind)
    }
    return isText(self) && isText(other) || Set([self, other]) == [.timestamp, .timestamptz]
  }
}
