// Gathers the variants of one feature into a type, and gives it a short name.

import SQLExecution
import StatementLogs
import Support

/// The logged transactions of one feature.
public struct TransactionType: Sendable {
  /// Transactions with the same statements, apart from their values and repetitions.
  package struct Variant: Sendable {
    /// A checksum of its statements, which stays the same from log to log.
    package let id: String
    /// Its statements, with `?` for each value.
    package let statements: [String]
    /// The number of its transactions.
    package let count: Int
  }

  /// A name that is unique within the audit, such as `insert payments`, or `orders#create` from a comment.
  public let name: String
  /// The most frequent comes first.
  package let variants: [Variant]
  /// The first line of each of its transactions.
  public let lines: [Int]
  /// Whether it has a statement that writes.
  public let writes: Bool
  /// Where transactions of this type may run; nil if they only read.
  public internal(set) var route: Route?

  /// The checksum of its most frequent variant.
  public var id: String { variants[0].id }
  /// The statements of the most frequent variant.
  public var statements: [String] { variants[0].statements }
}

/// The types of a log, the most frequent first.
struct TypeGroups {
  /// What the variants of a feature have in common.
  private struct Start: Hashable {
    let label: String?
    /// The first write, or the tables of a type that only reads.
    let action: String
    /// For an update, the columns that it assigns.
    let columns: [String]
    /// The first table from which it deletes, after another write.
    var deleted: Set<Int> = []
  }

  private(set) var types: [TransactionType] = []
  /// The variants of each type.
  let members: [[Int]]
  /// The type of each variant.
  private(set) var typeOf: [Int]

  init(_ variants: [TypeProfile], _ statements: LogStatements) {
    let starts: [Start] = variants.map { Self.start(of: $0, statements) }
    let alike: [Start: [Int]] = Dictionary(grouping: variants.indices) { starts[$0] }
    // A variant can leave out some writes. If it could be a part of several features, it is one of its own.
    let leaders: [Int] = variants.indices.map { index in
      let tables: [Set<Int>] = alike[starts[index], default: []].map { variants[$0].writtenTables }
      let widest: [Set<Int>] = tables.distinct.filter { own in
        own.isSuperset(of: variants[index].writtenTables)
          && !tables.contains(where: own.isStrictSubset)
      }
      let wanted: Set<Int> = widest.count == 1 ? widest[0] : variants[index].writtenTables
      return alike[starts[index]]?.first { variants[$0].writtenTables == wanted } ?? index
    }
    func count(_ members: [Int]) -> Int { members.map { variants[$0].entries.count }.reduce(0, +) }
    members = Dictionary(grouping: variants.indices) { leaders[$0] }.values.sorted {
      (count($1), $0[0]) < (count($0), $1[0])
    }
    typeOf = leaders
    let names: [String] = Self.distinguished(
      members.map { Self.names(of: variants[$0[0]], starts[$0[0]], statements.schema) })
    for (index, own) in members.enumerated() {
      for variant in own { typeOf[variant] = index }
      let profiles: [TypeProfile] = own.map { variants[$0] }
      types.append(
        TransactionType(
          name: names[index],
          variants: profiles.map {
            .init(id: $0.id, statements: $0.shapes, count: $0.entries.count)
          },
          lines: profiles.flatMap(\.entries).map(\.transaction.line).sorted(),
          writes: profiles[0].writes))
    }
  }

  func name(ofVariant variant: Int) -> String { types[typeOf[variant]].name }

  private static func start(of variant: TypeProfile, _ statements: LogStatements) -> Start {
    func deciding(_ entry: LogReplay.Entry) -> LoggedStatement {
      entry.transaction.statements.first {
        statements[$0.template].prepared?.usage.writes.isEmpty == false
      } ?? entry.transaction.statements[0]
    }
    let labels: [String?: [LogReplay.Entry]] = Dictionary(grouping: variant.entries) {
      deciding($0).label
    }
    let label: String? = labels.max {
      ($0.value.count, $1.key ?? "") < ($1.value.count, $0.key ?? "")
    }?.key
    guard let write = variant.statedWrites.first else {
      let own: [ResolvedTemplate] = variant.entries[0].transaction.statements.map {
        statements[$0.template]
      }
      let verb: String =
        own.contains(where: \.mayWrite) ? deciding(variant.entries[0]).template.verb : "read"
      let table: Int? = own.lazy.flatMap(\.tables).first ?? variant.writtenTables.min()
      return Start(
        label: label,
        action: "\(verb) \(table.map { statements.schema.tables[$0].name } ?? "no table")",
        columns: [])
    }
    let assigned: [String] = deciding(variant.entries[0]).template.slots.filter {
      $0.use == .assigned
    }.compactMap(\.column)
    return Start(
      label: label, action: "\(write.kind.rawValue) \(statements.schema.tables[write.table].name)",
      columns: write.kind == .update ? assigned.distinct : [],
      deleted: write.kind == .delete
        ? [] : Set(variant.statedWrites.filter { $0.kind == .delete }.prefix(1).map(\.table)))
  }

  /// Returns names with more and more detail.
  private static func names(of variant: TypeProfile, _ start: Start, _ schema: AuditSchema)
    -> [String]
  {
    let base: String = start.label.map { "\($0): \(start.action)" } ?? start.action
    let table: Int = variant.statedWrites.first?.table ?? -1
    let updated: [String] = variant.updatedColumns.filter { $0.table == table }.sorted().map {
      schema.tables[$0.table].columns[$0.column].name
    }
    // Times change with everything else. An ORM can assign every column, so the changed ones come first.
    let changed: [String] = updated.filter { name in
      !["_time", "_unix", "_at", "_date"].contains(where: name.hasSuffix)
    }
    let columns: [String] = start.columns.filter(changed.contains) + start.columns
    let others: [String] = variant.statedWrites.map(\.table).distinct.dropFirst().map {
      " + " + schema.tables[$0].name
    }
    let detailed: String = base + (columns.first.map { " (\($0))" } ?? "")
    return [
      start.label ?? base, base, detailed, detailed + (others.first ?? ""),
      detailed + (others.last ?? ""), "\(detailed) #\(variant.id.prefix(6))",
    ]
  }

  /// Returns the first of each type's names that no other type has.
  private static func distinguished(_ choices: [[String]]) -> [String] {
    var names: [String] = choices.map { $0[0] }
    for detail in (choices.first ?? []).indices.dropFirst() {
      for same in Dictionary(grouping: names.indices, by: { names[$0] }).values where same.count > 1
      {
        for index in same { names[index] = choices[index][detail] }
      }
    }
    return names
  }
}
