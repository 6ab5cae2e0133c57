// Plans a scan: chooses the order of its sources, and the lookups that find their rows.

import SQLSyntax
import SQLTypes

extension Binder {
  /// Binds `WHERE`, and returns the scan of the rows that satisfy it.
  func scan(_ input: Input?, where syntax: Syntax.Expression?) throws -> Scan {
    let conjuncts: [BoundExpression] = try syntax.map(filters) ?? []
    let condition = conjuncts.isEmpty ? nil : try logic(conjuncts, decidedBy: false) { $0 }
    let slots = input?.slots ?? []
    let keys: [JoinKey] = condition?.joinKeys ?? []
    let root = input.map {
      node(Self.ordered($0, by: keys), condition?.equalities ?? [], keys, pending: slots)
    }
    return Scan(
      root: root, condition: condition, slots: slots, transientSlots: root?.transientSlots ?? [],
      semiJoins: conjuncts.compactMap(\.match),
      search: syntax.map {
        self.condition(.search, $0, writes: (writingSearches[$0.offset] ?? [], []))
      })
  }

  /// Reorders a list such as `FROM a, b, c`. A table that joins with earlier sources comes before
  /// a source that does not, each of whose rows would be paired with all earlier ones.
  private static func ordered(_ input: Input, by keys: [JoinKey]) -> Input {
    var (ordered, rest): (Input, [Input]) = (input, [])
    while case .join(let left, let right, false, nil) = ordered {
      rest.insert(right, at: 0)
      ordered = left
    }
    while !rest.isEmpty {
      let pending: [Int] = rest.flatMap(\.slots)
      // A later query stays in its place, because it may be lateral.
      let next: Int? = rest.indices.first { position in
        let canBeNext: Bool = if case .table = rest[position] { true } else { position == 0 }
        return canBeNext
          && rest[position].slots.contains { slot in
            keys.contains { $0.finds(slot, pending: pending) }
          }
      }
      ordered = .join(ordered, rest.remove(at: next ?? 0), isOuter: false, nil)
    }
    return ordered
  }

  /// Like PostgreSQL, it tests the cheapest conditions first. The order decides whether one that would fail is reached.
  private func filters(_ syntax: Syntax.Expression) throws -> [BoundExpression] {
    let all = try syntax.conjuncts.map { conjunct in
      let earlier = cost
      return (bound: try bind(conjunct, as: .boolean), cost: cost - earlier)
    }
    return all.sorted { $0.cost < $1.cost }.map(\.bound)
  }

  /// - Parameter pending: The slots that have no row yet when the input is read.
  private func node(_ input: Input, _ equalities: [Equality], _ keys: [JoinKey], pending: [Int])
    -> Scan.Node
  {
    func indexed(_ source: Scan.Node, in slot: Int, if isStable: Bool) -> Scan.Node {
      let own: [JoinKey] = keys.filter { isStable && $0.finds(slot, pending: pending) }
      return own.isEmpty ? source : .indexed(source, slot: slot, index: newSlot(), own)
    }
    switch input {
    case .query(let query, let slot, let reuse):
      return indexed(.query(query, slot: slot, reuse), in: slot, if: reuse != .never)
    case .table(let table, let slot):
      let model = schema.tables[table]
      let usable = Self.usable(equalities, for: slot, pending: pending)
      let key = model.primaryKey.compactMap { column in usable.first { $0.column == column } }
      let isByKey = key.count == model.key.count
      if !isByKey { scannedTables.append(table) }
      let used = isByKey ? key : Array(usable.prefix(2))
      let search = TableSearch(
        table: table, purpose: targetSlots.contains(slot) ? .target : .query,
        keyColumns: usable.map(\.column), triggerFields: usable.map(\.triggerField),
        computedColumns: routine == nil ? [] : usable.filter(\.isComputed).map(\.column),
        routine: routine, slot: slot)
      usage.searches.append(search)
      let source: Scan.Node = .table(
        table, slot: slot, model.lookup(by: used.map(\.column)), used, isByKey: isByKey,
        report: { frame in
          try frame.session.observeSearch?(search, usable.map { try $0.values(frame) })
        })
      return indexed(source, in: slot, if: !isByKey && usable.allSatisfy(\.dependencies.isEmpty))
    case .fullJoin(let left, let right, let condition):
      return .fullJoin(
        node(.join(left, right, isOuter: true, condition), [], [], pending: pending),
        node(.join(right, left, isOuter: true, condition), [], [], pending: pending))
    case .join(var left, var right, let isOuter, let condition):
      let all = (condition?.equalities ?? []) + equalities
      let ranks = [left, right].map {
        $0.slots.map { lookupRank(of: $0, all, pending: pending) }.max() ?? 0
      }
      if !isOuter, ranks[0] < ranks[1], case .table = right { swap(&left, &right) }
      let widths = right.slots.map { slot in
        (slot, scope.relations.first { $0.slot == slot }?.fields.count ?? 0)
      }
      // A term such as `coalesce(a, 0)` can match the padding of an outer join, so only the keys
      // of that join itself may skip rows of its right side.
      let ownKeys: [JoinKey] = (condition?.joinKeys ?? []) + (isOuter ? [] : keys)
      return .join(
        node(left, isOuter ? equalities : all, isOuter ? keys : ownKeys, pending: pending),
        node(right, all, ownKeys, pending: pending.filter { !left.slots.contains($0) }), condition,
        padding: isOuter ? widths : nil)
    }
  }

  /// How well some equalities narrow the rows of a source: 0 not at all, 2 by the start of a key or of a foreign key, and else 1.
  private func lookupRank(of slot: Int, _ equalities: [Equality], pending: [Int]) -> Int {
    let columns = Self.usable(equalities, for: slot, pending: pending).map(\.column)
    guard !columns.isEmpty else { return 0 }
    guard let index = scope.relations.first(where: { $0.slot == slot })?.table else { return 2 }
    let table = schema.tables[index]
    let keys = table.uniques.map(\.lookup.columns) + table.foreignKeys.map(\.columns)
    return keys.compactMap(\.first).contains(where: columns.contains) ? 2 : 1
  }

  private static func usable(_ equalities: [Equality], for slot: Int, pending: [Int]) -> [Equality]
  {
    equalities.filter { $0.slot == slot && !$0.dependencies.contains(where: pending.contains) }
  }
}
