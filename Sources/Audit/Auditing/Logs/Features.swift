// Groups the variants that are one feature of the application, such as an order with and without a voucher.
//
// Plans of the versions 1 and 2 name features and variants, so the rules of this file cannot change.

import SQLExecution
import SQLSyntax
import StatementLogs
import Support

/// The features of a log.
struct Features {
  /// What the variants of a feature have in common.
  struct Start: Hashable {
    /// The most frequent `shortLabel`.
    var label: String?
    /// The first write, or the first table of a variant that only reads.
    let action: String
    /// For an update, the columns that it assigns.
    var columns: [String] = []
    /// The first table from which it deletes, after another write.
    var deleted: Int?
  }

  let starts: [Start]
  /// The variants of each feature.
  let members: [[Int]]
  /// The name of each variant in 0.3.0.
  private(set) var variantNames: [String]
  /// The variants that each name or ID of an earlier release stands for.
  private(set) var named: [String: [Int]] = [:]

  init(_ variants: [TypeProfile]) {
    let starts = variants.map { Self.start(of: $0) }
    let tables = variants.map { Set($0.accesses.map(\.table)) }
    self.starts = starts
    // A variant can leave out some writes. If it could be a part of several features, it is one of its own.
    members = Array(variants.indices).grouped { starts[$0] }.flatMap { alike in
      let all = alike.map { tables[$0] }.distinct
      return alike.grouped { index in
        let widest = all.filter {
          $0.isSuperset(of: tables[index]) && !all.contains(where: $0.isStrictSubset)
        }
        return widest.count == 1 ? widest[0] : tables[index]
      }
    }
    variantNames = variants.map { Self.name(of: $0, detail: 0) }
    for detail in 1...3 {
      for same in Array(variants.indices).grouped(by: { variantNames[$0] }) where same.count > 1 {
        let names = same.map {
          detail < 3
            ? Self.name(of: variants[$0], detail: detail)
            : "\(variantNames[$0]) #\(variants[$0].id.prefix(6))"
        }
        for (index, name) in zip(same, names) where Set(names).count > 1 {
          variantNames[index] = name
        }
      }
    }
    for index in variants.indices {
      for name in [variantNames[index], variants[index].id] { named[name] = [index] }
    }
    let names = Self.distinguished(
      members.map { Self.names(of: variants[$0[0]], starts[$0[0]]) })
    for (own, name) in zip(members, names) {
      for name in [name, variants[own[0]].id] { named[name] = own }
    }
  }

  /// Returns the first of each list's names that no other has.
  static func distinguished(_ choices: [[String]]) -> [String] {
    var names = choices.map { $0[0] }
    for detail in (choices.first ?? []).indices.dropFirst() {
      for same in Array(names.indices).grouped(by: { names[$0] }) where same.count > 1 {
        for index in same { names[index] = choices[index][detail] }
      }
    }
    return names
  }

  /// Returns the most frequent label of the statements that decide a variant's type.
  static func label(of variant: TypeProfile, _ label: (LoggedStatement) -> String?) -> String? {
    decidingStatements(of: variant).map(label).grouped { $0 }.max {
      ($0.count, $1[0] ?? "") < ($1.count, $0[0] ?? "")
    }?[0]
  }

  /// The first write of each transaction, or else its first statement.
  private static func decidingStatements(of variant: TypeProfile) -> [LoggedStatement] {
    let statements = variant.statements
    return variant.entries.map(\.transaction.statements).map { all in
      all.first { statements[$0.template].prepared?.usage.tableWrites.isEmpty == false } ?? all[0]
    }
  }

  private static func start(of variant: TypeProfile) -> Start {
    let statements = variant.statements
    let deciding: [LoggedStatement] = decidingStatements(of: variant)
    let label: String? = Self.label(of: variant, \.shortLabel)
    guard let write = variant.statedWrites.first else {
      let own = variant.entries[0].transaction.statements.map { statements[$0.template] }
      let verb = own.contains(where: \.mayWrite) ? deciding[0].template.verb : "read"
      let table = own.flatMap(\.tables).first.map { statements.schema.tables[$0].name }
      return Start(label: label, action: "\(verb) \(table ?? "no table")")
    }
    let assigned = deciding[0].template.slots.filter { $0.use == .assigned }.compactMap(\.column)
    return Start(
      label: label, action: write.name(in: statements.schema),
      columns: write.kind == .update ? assigned.distinct : [],
      deleted: variant.statedWrites.first { $0.kind == .delete }?.table)
  }

  /// Returns names of a feature with more and more detail.
  private static func names(of variant: TypeProfile, _ start: Start) -> [String] {
    let base = start.label.map { "\($0): \(start.action)" } ?? start.action
    // Times change with everything else. An ORM can assign every column, so the changed ones come first.
    let changed = updated(by: variant, in: variant.statedWrites.first?.table).filter {
      !["_time", "_unix", "_at", "_date"].contains(where: $0.hasSuffix)
    }
    let column = start.columns.first(where: changed.contains) ?? start.columns.first
    let others = variant.statedWrites.map(\.table).distinct.dropFirst().map {
      " + " + variant.statements.schema.tables[$0].name
    }
    let detailed = base + (column.map { " (\($0))" } ?? "")
    return [start.label ?? base, base]
      + ["", others.first, others.last, " #\(variant.id.prefix(6))"].map { detailed + ($0 ?? "") }
  }

  private static func updated(by variant: TypeProfile, in table: Int?) -> [String] {
    variant.updatedColumns.filter { $0.table == table }.sorted().map {
      variant.statements.schema.tables[$0.table].columns[$0.column].name
    }
  }

  /// A plan has no use for the name of a variant that only reads.
  private static func name(of variant: TypeProfile, detail: Int) -> String {
    let statements = variant.statements
    func list(_ items: [String], separator: String = ", ") -> String {
      (items.prefix(3) + (items.count > 3 ? ["\(items.count - 3) more"] : [])).joined(
        separator: separator)
    }
    let queries = variant.entries[0].transaction.statements.map { statements[$0.template] }.filter {
      !$0.mayWrite
    }
    let read = queries.flatMap(\.tables).distinct.map { statements.schema.tables[$0].name }
    let parts = variant.statedWrites.map { write in
      let columns =
        detail > 0 && write.kind == .update
        ? updated(by: variant, in: write.table) : []
      return write.name(in: statements.schema) + (columns.isEmpty ? "" : " (\(list(columns)))")
    }
    return list(parts, separator: " + ")
      + (detail > 1 && !read.isEmpty ? " after reading \(list(read))" : "")
  }
}
