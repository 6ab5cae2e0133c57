// The searches and the writes of a bound statement, whether or not an execution reaches them.

import SQLSyntax

/// One place at which a statement looks for rows of a table.
package struct TableSearch: Hashable, Sendable {
  package enum Purpose: Sendable {
    case query
    /// It finds the rows of an UPDATE or a DELETE.
    case target
    /// It finds the row of `ON CONFLICT`.
    case arbiter
  }

  package let table: Int
  package let purpose: Purpose
  /// The columns that must equal given values.
  package let keyColumns: [Int]
  /// For each of those whose value is a field of a trigger's `NEW` or `OLD`, that field.
  package var triggerFields: [ColumnPlace?] = []
  /// The key columns whose values a function or a trigger computes, or keeps in a variable.
  package var computedColumns: [Int] = []
  /// The byte of the schema that defines its function or trigger; nil in a client's own statement.
  package let routine: Int?
  /// It tells the searches of one statement or routine apart.
  let slot: Int
}

/// One INSERT, UPDATE or DELETE.
package struct TableWrite: Hashable, Sendable {
  package let table: Int
  package let kind: Syntax.Write.Kind
  /// The columns that an update assigns, or that an insert neither leaves to their default nor generates.
  package var columns: Set<Int> = []
  /// The columns to which an insert gives `nextval(...)` or a new UUID.
  package var generated: [Int: TableModel.ColumnModel.Origin] = [:]
  /// How it finds its rows; nil for a plain insert and for TRUNCATE.
  package var search: TableSearch?
  /// Whether it is in a function or a trigger, where a branch may skip it.
  package var isInRoutine: Bool = false

  package init(table: Int, kind: Syntax.Write.Kind) {
    self.table = table
    self.kind = kind
  }
}

extension Binder {
  /// Completes the entries of a write in `usage`, once it is bound.
  ///
  /// - Parameter index: The position of the write in `usage.tableWrites`.
  func describe(_ syntax: Syntax.Write, _ plan: inout WritePlan, at index: Int) throws {
    var write = usage.tableWrites[index]
    write.isInRoutine = routine != nil
    write.columns = Set(plan.assignments.map(\.column))
    if let conflict = plan.conflict {
      let keys =
        conflict.arbiters.map { $0.terms.compactMap(\.column) }
        + conflict.exclusions.map(\.equalColumns)
      let searches = keys.map {
        TableSearch(
          table: plan.table, purpose: .arbiter, keyColumns: $0, routine: routine, slot: plan.slot)
      }
      usage.searches += searches
      plan.conflict?.searches = searches
    }
    write.search = usage.searches.last { $0.slot == plan.slot && $0.routine == routine }
    if let assignments = plan.conflict?.assignments, !assignments.isEmpty {
      var update = TableWrite(table: plan.table, kind: .update)
      update.columns = Set(assignments.map(\.column))
      update.search = write.search
      update.isInRoutine = write.isInRoutine
      usage.tableWrites.append(update)
    }
    if let rows = syntax.rows {
      let targets =
        try syntax.columns.map { try positions(of: $0, in: plan.table) }
        ?? Array(schema.tables[plan.table].columns.indices)
      for (position, column) in targets.enumerated() {
        let values = rows.expressions(at: position)
        guard values?.allSatisfy(\.isDefault) != true else { continue }
        let origins = Set((values ?? []).map(\.generator))
        if origins == [.sequence] || origins == [.random] {
          write.generated[column] = origins.first
        } else {
          write.columns.insert(column)
        }
      }
    }
    usage.tableWrites[index] = write
  }
}

extension Syntax.Query {
  /// The expression of one result column in each row that has it; nil if the syntax does not show it.
  fileprivate func expressions(at position: Int) -> [Syntax.Expression]? {
    switch body {
    case .values(let lists): return lists.compactMap { $0.dropFirst(position).first }
    case .select(let select):
      let all = select.items.map(\.expression)
      let hasStar = all.contains { if case .star = $0.kind { true } else { false } }
      return hasStar ? nil : Array(all.dropFirst(position).prefix(1))
    default: return nil
    }
  }
}

extension Syntax.Expression {
  fileprivate var isDefault: Bool { if case .defaultValue = kind { true } else { false } }

  fileprivate var generator: TableModel.ColumnModel.Origin {
    if case .cast(let type) = kind, type.modifiers.isEmpty { return operands[0].generator }
    guard case .call(let call) = kind else { return .other }
    if ["gen_random_uuid", "uuid_generate_v4", "uuidv4", "uuidv7"].contains(call.name) {
      return .random
    }
    return call.name == "nextval" ? .sequence : .other
  }
}
