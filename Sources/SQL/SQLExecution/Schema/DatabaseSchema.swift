// A declared schema with its names resolved and its expressions bound, as the executor needs it.

import SQLSchema
import SQLSyntax
import SQLTypes
import Support

/// A schema in PostgreSQL's dialect. Tables and columns are referred to by their position.
///
/// It and its parts are classes, because statements would otherwise copy them for each row. Only the resolver changes them.
package final class DatabaseSchema: @unchecked Sendable {
  package let declared: DeclaredSchema
  /// The declared tables other than partitions, whose rows belong to their root.
  package internal(set) var tables: [TableModel] = []
  /// The expressions of constraints and indexes, by their number.
  package internal(set) var expressions: [RowExpression] = []
  package internal(set) var sequences: [SequenceModel] = []
  var enums: [String: [String]] = [:]
  var domains: [String: (column: Syntax.Column, checks: [Syntax.Constraint])] = [:]
  var views: [String: Syntax.View] = [:]
  /// The tables that a trigger reads other than by their primary key.
  var tablesScannedByTriggers: [Int] = []
  /// Both are used only while the schema is resolved.
  private(set) var refuse: ((DeclaredSchema.Part, SQLFailure) -> Void)?
  var hasRefusals: Bool = false

  /// - Parameters:
  ///   - declared: The schema.
  ///   - order: The name of the table at each position, if DDL may create and drop tables. A table that is not declared is absent.
  ///   - refuse: Takes each part that is invalid or not supported. The schema is then incomplete.
  /// - Throws: Without `refuse`, `SQLFailure` for the first such part.
  package init(
    _ declared: DeclaredSchema, order: [String]? = nil,
    refuse: ((DeclaredSchema.Part, SQLFailure) -> Void)? = nil
  ) throws {
    (self.declared, self.refuse) = (declared, refuse)
    defer { self.refuse = nil }
    try resolve(order: order)
  }

  package func table(named name: Syntax.Name) throws -> Int {
    if let index = tables.firstIndex(where: { $0.name == name.text && !$0.isAbsent }) {
      return index
    }
    if views[name.text] != nil {
      throw SQLFailure.unsupported("this use of a view", at: name.offset)
    }
    if let partition = declared.tables.first(where: { $0.name == name.text }) {
      throw SQLFailure(
        "naming a partition is not supported; use \"\(declared.root(of: partition).name)\"",
        at: name.offset, kind: .unsupported)
    }
    throw SQLFailure.missing(
      "relation", name.text,
      among: tables.filter { !$0.isAbsent }.map(\.name) + views.keys.sorted(), at: name.offset)
  }

  func sequence(named name: String) throws -> SequenceModel {
    guard let found = sequences.firstIndex(where: { $0.name.hasSameBytes(as: name) }) else {
      throw SQLFailure("the sequence \"\(name)\" does not exist")
    }
    return sequences[found]
  }

  /// The type of a variable, a parameter or a result, which can also be a table's row.
  func rowOrType(named name: Syntax.TypeName) throws -> SQLType {
    guard !name.isArray, let table = tables.first(where: { $0.name == name.name }),
      (try? type(named: name)) == nil
    else { return try type(named: name) }
    return SQLType(.record(table.fields))
  }

  func type(named name: Syntax.TypeName) throws -> SQLType {
    var type: SQLType
    if let labels = enums[name.name] {
      type = SQLType(.enumeration(name.name, labels: labels))
    } else if let domain = domains[name.name] {
      guard !name.isArray else {
        throw SQLFailure.unsupported("an array of a domain", at: name.offset)
      }
      type = try self.type(named: domain.column.type)
      type.domain = name.name
    } else if declared.caveats.contains(where: { $0.kind == "type" && $0.name == name.name }) {
      // A composite type, a range or a base type of the schema.
      type = SQLType(.opaque(name.name))
    } else {
      type = try SQLType(builtIn: name)
    }
    if name.isArray { type.kind = .array(type.kind) }
    return type
  }
}

package final class TableModel: @unchecked Sendable {
  package final class ColumnModel: @unchecked Sendable {
    /// Where the value of its default comes from.
    package enum Origin: Sendable { case other, sequence, random, opaque }

    package let name: String
    package let type: SQLType
    package internal(set) var origin: Origin = .other
    package internal(set) var isNotNull: Bool
    let syntax: Syntax.Column
    /// The sequence of a serial or identity column.
    let sequence: String?

    init(_ syntax: Syntax.Column, type: SQLType, sequence: String?) {
      (name, isNotNull) = (syntax.name.last, syntax.isNotNull)
      (self.syntax, self.type, self.sequence) = (syntax, type, sequence)
    }
  }

  /// Its name, with its schema unless that is `public`.
  package let name: String
  package let columns: [ColumnModel]
  /// The byte of the schema's text that creates it. Like an OID, it identifies the table across a renaming.
  package let offset: Int
  /// For each column and for the row ID, its values if it is an integer.
  package let integerRanges: [ClosedRange<Int64>?]
  /// Empty if the table has none, or a DEFERRABLE one, which is among the other unique keys. Each of its rows then has a row ID as an extra last value.
  package internal(set) var primaryKey: [Int] = []
  /// The primary key comes first.
  package internal(set) var uniques: [UniqueKey] = []
  package internal(set) var foreignKeys: [ForeignKeyModel] = []
  package internal(set) var checks: [(name: String, condition: RowExpression)] = []
  /// The names of its constraints that are `NOT VALID`. Its initial rows may break them.
  package internal(set) var unvalidated: Set<String> = []
  /// The first columns of the indexes that are not unique.
  package internal(set) var indexedColumns: [Int] = []
  /// The leading plain columns of each index that is not unique.
  package internal(set) var indexes: [[Int]] = []
  package internal(set) var generated: [(column: Int, value: RowExpression)] = []
  package internal(set) var exclusions: [ExclusionModel] = []
  package internal(set) var replicaIdentity: ReplicaIdentityModel = .primaryKey
  package internal(set) var isUnlogged: Bool = false
  /// Nil unless it is partitioned.
  package internal(set) var partitioning: PartitioningModel?
  /// The foreign keys that refer to it.
  package internal(set) var references: [ForeignKeyModel] = []
  /// The triggers that fire for local writes, and for replicated ones. Each list is in the order of their names.
  var triggers: [TriggerModel] = []
  var replicaTriggers: [TriggerModel] = []

  init(name: String, columns: [ColumnModel], offset: Int) {
    (self.name, self.columns, self.offset) = (name, columns, offset)
    integerRanges = columns.map(\.type.kind.range) + [SQLType.Kind.bigint.range]
  }

  /// Whether it only holds the position of a table that other versions of the schema have.
  package var isAbsent: Bool { columns.isEmpty }

  /// The positions of the values that identify a row. Without a primary key, that is a row ID, which follows the last of `columns`.
  package var key: [Int] { primaryKey.isEmpty ? [columns.count] : primaryKey }
  package var hasTriggers: Bool { !triggers.isEmpty }
  /// What the triggers of local writes use.
  package var triggerUsages: [Usage] { triggers.map(\.usage) }
  /// What the triggers use that a local write can fire.
  package func triggerUsages(of write: TableWrite) -> [Usage] {
    triggers.filter {
      $0.syntax.events.contains(write.kind)
        && (write.kind != .update || $0.columns.isEmpty || !generated.isEmpty
          || !write.columns.isDisjoint(with: $0.columns))
    }.map(\.usage)
  }
  package func usage(ofTrigger name: String) -> Usage? {
    (triggers + replicaTriggers).first { $0.syntax.name.last == name }?.usage
  }
  package var hasReplicaTriggers: Bool { !replicaTriggers.isEmpty }
  var fields: [SQLType.Field] { columns.map { SQLType.Field($0.name, $0.type) } }

  func column(named name: Syntax.Name) throws -> Int {
    guard let index = columns.firstIndex(where: { $0.name == name.last }) else {
      throw SQLFailure.missing("column", name.last, among: columns.map(\.name), at: name.offset)
    }
    return index
  }

  /// Returns the name of a column, or of the row ID.
  package func name(ofColumn index: Int) -> String {
    index < columns.count ? columns[index].name : "_rowid_"
  }

  /// Returns the type of a column, or of the row ID.
  package func type(ofColumn index: Int) -> SQLType {
    index < columns.count ? columns[index].type : SQLType(.bigint)
  }

  func lookup(by columns: [Int]) -> RowLookup {
    RowLookup(terms: columns.map { RowExpression(column: $0, of: self) })
  }
}

/// An immutable expression on one row of a table.
package final class RowExpression: Sendable {
  /// Its position in the schema's expressions. It is negative for a plain column.
  package let number: Int
  package let text: String
  package let type: SQLType
  package let table: Int
  /// The columns that it uses.
  package let columns: [Int]
  /// Equal for expressions that are written alike.
  let fingerprint: String
  /// Nil for a plain column.
  let bound: (expression: BoundExpression, slots: Int)?

  package var column: Int? { number < 0 ? columns[0] : nil }

  init(
    number: Int, text: String, type: SQLType, table: Int, columns: [Int], fingerprint: String,
    bound: (expression: BoundExpression, slots: Int)?
  ) {
    precondition((number < 0) == (bound == nil), "only a plain column has a negative number")
    (self.number, self.text, self.type, self.table) = (number, text, type, table)
    (self.columns, self.fingerprint, self.bound) = (columns, fingerprint, bound)
  }

  convenience init(column: Int, of table: TableModel) {
    self.init(
      number: -1 - column, text: table.name(ofColumn: column), type: table.type(ofColumn: column),
      table: -1, columns: [column], fingerprint: "", bound: nil)
  }
}

/// A search for the rows whose terms have given values. Without terms, it finds every row.
package final class RowLookup: Sendable {
  package let terms: [RowExpression]
  /// The condition of a partial index.
  package let predicate: RowExpression?
  /// Equal for equal searches of one table.
  package let identity: [Int]
  /// The columns that its terms and its condition read.
  package let columns: [Int]
  /// The columns of the terms. Nil if it has an expression or a condition.
  package let plainColumns: [Int]?
  /// A storage may leave out the rows beyond it.
  package let range: ValueRange?
  /// If set, the rows come from the storage's `OrderedRows`, and not in the order of their keys.
  package let order: RowOrder?

  init(
    terms: [RowExpression], predicate: RowExpression? = nil, range: ValueRange? = nil,
    order: RowOrder? = nil
  ) {
    (self.terms, self.predicate, self.range, self.order) = (terms, predicate, range, order)
    columns = terms.flatMap(\.columns) + (predicate?.columns ?? [])
    plainColumns = predicate == nil && terms.allSatisfy { $0.column != nil } ? columns : nil
    identity = terms.map(\.number) + (predicate.map { [.min, $0.number] } ?? [])
  }
}

/// A constraint's name, and when it is checked.
package final class ConstraintTiming: Sendable {
  package let name: String
  package let isDeferrable: Bool
  package let isDeferred: Bool

  init(name: String, isDeferrable: Bool, isDeferred: Bool) {
    (self.name, self.isDeferrable, self.isDeferred) = (name, isDeferrable, isDeferred)
  }
}

package struct UniqueKey: Sendable {
  package let lookup: RowLookup
  package let timing: ConstraintTiming

  var violation: SQLFailure {
    SQLFailure(
      "duplicate key value violates unique constraint \"\(timing.name)\"", condition: .unique,
      cause: .constraint, subject: timing.name)
  }
}

package final class ForeignKeyModel: Sendable {
  package let child: Int
  package let parent: Int
  package let columns: [Int]
  package let parentColumns: [Int]
  /// The searches for the children and the parent of a row.
  let lookups: (children: RowLookup, parent: RowLookup)
  package let onDelete: Syntax.Reference.Action
  package let onUpdate: Syntax.Reference.Action
  let timing: ConstraintTiming

  package var name: String { timing.name }

  init(
    child: Int, parent: Int, columns: [Int], parentColumns: [Int],
    lookups: (children: RowLookup, parent: RowLookup), onDelete: Syntax.Reference.Action,
    onUpdate: Syntax.Reference.Action, timing: ConstraintTiming
  ) {
    (self.child, self.parent, self.columns) = (child, parent, columns)
    (self.parentColumns, self.lookups) = (parentColumns, lookups)
    (self.onDelete, self.onUpdate, self.timing) = (onDelete, onUpdate, timing)
  }

  /// The values that a child refers to. Those of `char(n)` lose their padding if the parent has text.
  func parentKey(of child: [SQLValue]) -> [SQLValue] {
    columns.indices.map { place in
      let value: SQLValue = child[columns[place]]
      guard case .padded = value, lookups.parent.terms[place].type.kind != .char else {
        return value
      }
      return .text(value.trimmed)
    }
  }

  /// The values that the children of a row have.
  func childKey(of parent: [SQLValue]) -> [SQLValue] {
    zip(parentColumns, lookups.children.terms).map { column, term in
      guard term.type.kind == .char, case .text(let text) = parent[column] else {
        return parent[column]
      }
      return text.hasSuffix(" ") ? .null : .padded(text)
    }
  }
}

package struct SequenceModel: Sendable {
  package let name: String
  package let increment: Int64
  /// The value before the first.
  package let initial: Int64
  let range: ClosedRange<Int64>
}

final class TriggerModel: Sendable {
  let syntax: Syntax.Trigger
  /// The columns of `UPDATE OF`.
  let columns: [Int]
  let procedure: TriggerProcedure
  let usage: Usage
  let timing: ConstraintTiming

  init(syntax: Syntax.Trigger, columns: [Int], procedure: TriggerProcedure, usage: Usage) {
    (self.syntax, self.columns, self.procedure, self.usage) = (syntax, columns, procedure, usage)
    timing = ConstraintTiming(
      name: syntax.name.last, isDeferrable: syntax.isDeferrable, isDeferred: syntax.isDeferred)
  }
}

extension SQLType {
  /// Whether equal values always have the same text, so that a store can search for it.
  package var hasCanonicalText: Bool {
    switch kind {
    case .numeric: precision != nil
    case .interval, .json, .jsonb, .array, .opaque, .record, .citext, .rangeOf(.numeric): false
    default: true
    }
  }

  /// Whether a store can find the rows that equal a value. It compares `citext` under a collation.
  var isSearchable: Bool { hasCanonicalText || kind == .citext }
}

extension SQLType.Kind {
  /// Whether a value of this type is also one of the other, without a conversion.
  package func isInterchangeable(with other: SQLType.Kind) -> Bool {
    self == other || range != nil && other.range != nil
      || [self, other].allSatisfy { $0 == .text || $0 == .varchar }
  }
}
