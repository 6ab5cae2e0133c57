// Updates the aggregates of one large group from the rows that have changed.

import SQLTypes

/// A SELECT that aggregates the rows of one table. They can belong to one row of a parent, and each can
/// refer to one row of a further table.
final class RunningGroupPlan: Sendable {
  /// What one combination of rows gives to each aggregate.
  private typealias Share = (values: [SQLValue], sign: Int)

  private struct OtherGroup: Error {}

  private let parent: TableScan?
  private let table: TableScan
  /// The further table, with the search for the rows that refer to one of its own.
  private let referenced: (table: TableScan, children: RowLookup)?
  private let conditions: [BoundExpression]
  /// The columns of the parent and of outer rows that the conditions use.
  private let inputs: [BoundExpression]
  private let groupColumns: [Int]
  private let calls: [AggregateCall]
  private let kinds: [RunningAggregate.Kind]

  /// Returns nil unless each row of the table contributes by itself.
  ///
  /// - Parameters:
  ///   - references: The columns in the scan's conditions. Those must have no subquery, and the SELECT no clock or chance.
  ///   - aggregatedSlots: The slots that the aggregates use.
  init?(
    _ scan: Scan, references: ArraySlice<Binder.Reference>, groups: [BoundExpression],
    _ calls: [AggregateCall], aggregatedSlots: [Int], _ schema: DatabaseSchema
  ) {
    var (node, conditions): (Scan.Node?, [BoundExpression?]) = (scan.root, [scan.condition])
    var referenced: TableScan?
    if case .join(let left, .table(let last), let join, nil)? = node, last.isByKey {
      (node, referenced, conditions) = (left, last, [join] + conditions)
    }
    switch node {
    case .table(let own)?: (parent, table) = (nil, own)
    case .join(.table(let first), .table(let own), let join, _)?
    where first.isByKey && first.hasOneKey:
      (parent, table, conditions) = (first, own, [join] + conditions)
    default: return nil
    }
    self.referenced = referenced.flatMap { [table] own in
      Self.children(of: own, in: table, schema).map { (own, $0) }
    }
    let slots: [Int] = [table.slot] + (referenced.map { [$0.slot] } ?? [])
    let ownGroups: [BoundExpression] = groups.filter { key in
      slots.contains { key.slots.contains($0) || key.column?.slot == $0 }
    }
    (self.calls, self.conditions) = (calls, conditions.compactMap(\.self))
    kinds = calls.compactMap(Self.kind)
    groupColumns = ownGroups.compactMap(\.column).filter { $0.slot == slots[0] }.map(\.index)
    inputs = references.filter { !slots.contains($0.slot) }.map {
      BoundExpression(slot: $0.slot, index: $0.column, SQLType(.unknown))
    }
    guard kinds.count == calls.count, groupColumns.count == ownGroups.count, !table.isByKey,
      aggregatedSlots.allSatisfy(slots.contains), (referenced == nil) == (self.referenced == nil)
    else { return nil }
  }

  /// Returns nil unless plain columns of a table give the whole key of the other one.
  private static func children(
    of referenced: TableScan, in table: TableScan, _ schema: DatabaseSchema
  )
    -> RowLookup?
  {
    let model: TableModel = schema.tables[table.table]
    let columns: [Int] = referenced.equalities.compactMap { equality in
      guard equality.isSingle, let source = equality.source, source.slot == table.slot,
        case let type = model.type(ofColumn: source.index), type.hasCanonicalText,
        type.kind.isInterchangeable(
          with: schema.tables[referenced.table].type(ofColumn: equality.column).kind)
      else { return nil }
      return source.index
    }
    return columns.count == referenced.equalities.count ? model.lookup(by: columns) : nil
  }

  /// Returns nil unless the result is exact in any order of the rows.
  private static func kind(of call: AggregateCall) -> RunningAggregate.Kind? {
    let kind: RunningAggregate.Kind? = RunningAggregate.Kind(rawValue: call.overload.builtin.name)
    let type: SQLType.Kind = call.overload.arguments[0]
    let isExact: Bool =
      kind == .count || type.range != nil
      || [.numeric, .date, .timestamp, .timestamptz].contains(type)
    return isExact && !call.isDistinct && call.order.isEmpty ? kind : nil
  }

  private var followedTables: [Int] { [table.table] + (referenced.map { [$0.table.table] } ?? []) }

  /// Returns the values of the aggregates, and leaves a row of their group in the frame. Returns nil if the rows must be read.
  func values(_ frame: Frame) -> [SQLValue]? {
    guard let all = frame.session.runningGroups, !all.groups.isEmpty, let key = try? key(frame),
      let group = all.groups[key]
    else { return nil }
    let changes: [ArraySlice<RunningGroups.Change>] = zip(followedTables, group.positions).map(
      all.changes)
    group.positions = changes.map(\.endIndex)
    // The scan reports an error, if its plan reaches the row.
    guard changes.reduce(1, { $0 * ($1.count + 1) }) <= 4 * group.rowCount,
      let shares = try? shares(of: changes, in: group, frame), add(shares, to: group)
    else {
      all.groups[key] = nil
      return nil
    }
    frame.rows[table.slot] = TableRow(group.sample)
    return zip(calls, group.aggregates).map { call, own in
      guard call.overload.result == .bigint, case .numeric(let sum) = own.value else {
        return own.value
      }
      return .integer(sum.unscaled ?? 0)
    }
  }

  /// Reads the rows of a large group again, to follow them from now on.
  func start(_ frame: Frame, sample: (_ slot: Int) -> TableRow) {
    guard let all = frame.session.runningGroups, let key = try? key(frame) else { return }
    let group: RunningGroups.Group = RunningGroups.Group(
      self, sample: sample(table.slot).values, kinds, positions: followedTables.map(all.follow))
    var shares: [Share] = []
    do {
      try table.each(frame, locking: []) { try addJoined(sign: 1, to: &shares, in: group, frame) }
    } catch { return }
    guard add(shares, to: group) else { return }
    for index in group.aggregates.indices { group.aggregates[index].sort() }
    all.groups[key] = group
  }

  /// Loads the parent's row. Returns nil if there is none.
  private func key(_ frame: Frame) throws -> RunningGroups.Key? {
    var hasParent: Bool = parent == nil
    try parent?.each(frame, locking: []) { hasParent = true }
    guard hasParent else { return nil }
    return RunningGroups.Key(
      plan: ObjectIdentifier(self), inputs: try frame.values(of: inputs) + frame.variables)
  }

  /// The change of a join is that of each side with the other's present rows, less the join of both changes.
  private func shares(
    of changes: [ArraySlice<RunningGroups.Change>], in group: RunningGroups.Group, _ frame: Frame
  ) throws -> [Share] {
    var shares: [Share] = []
    for (row, sign) in changes[0] {
      frame.rows[table.slot] = TableRow(row)
      try addJoined(sign: sign, to: &shares, in: group, frame)
    }
    guard let (other, children) = referenced else { return shares }
    for (row, sign) in changes[1] {
      frame.rows[other.slot] = TableRow(row)
      let key: [SQLValue] = other.equalities.map { row[$0.column] }
      try frame.session.eachRow(
        of: table.table, matching: children, key, snapshot: frame.snapshot,
        columns: table.columns?.positions
      ) {
        frame.rows[table.slot] = $0
        try addPresent(sign: sign, to: &shares, in: group, frame)
      }
      for child in changes[0] where try frame.session.matches(child.row, children, key) {
        frame.rows[table.slot] = TableRow(child.row)
        try addPresent(sign: -sign * child.sign, to: &shares, in: group, frame)
      }
    }
    return shares
  }

  /// Adds the share of the table's row in the frame, with the row to which it refers now.
  private func addJoined(
    sign: Int, to shares: inout [Share], in group: RunningGroups.Group, _ frame: Frame
  ) throws {
    guard let other = referenced?.table else {
      return try addPresent(sign: sign, to: &shares, in: group, frame)
    }
    try other.each(frame, locking: []) { try addPresent(sign: sign, to: &shares, in: group, frame) }
  }

  /// Adds the share of the frame's rows, if they match.
  private func addPresent(
    sign: Int, to shares: inout [Share], in group: RunningGroups.Group, _ frame: Frame
  ) throws {
    try frame.session.countStep()
    for index in conditions.indices where try !conditions[index].evaluate(frame).isTrue { return }
    guard groupColumns.allSatisfy({ frame.rows[table.slot].values[$0] == group.sample[$0] }) else {
      throw OtherGroup()
    }
    let values: [SQLValue] = try calls.map {
      try frame.satisfies($0.filter) ? $0.arguments[0].evaluate(frame) : .null
    }
    shares.append((values, sign))
  }

  /// Returns false if the group has no rows left, or an aggregate is not exact.
  private func add(_ shares: [Share], to group: RunningGroups.Group) -> Bool {
    // A value must be there before it is removed.
    for sign in [1, -1] {
      for share in shares where share.sign == sign {
        group.rowCount += sign
        for index in calls.indices { group.aggregates[index].add(share.values[index], sign: sign) }
      }
    }
    return group.rowCount > 0 && group.aggregates.allSatisfy { $0.inexactCount == 0 }
  }
}
