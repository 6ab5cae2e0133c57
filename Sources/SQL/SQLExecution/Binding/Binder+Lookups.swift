// Plans a scan: chooses the order of its sources, and the lookups that find their rows.

import SQLSyntax
import SQLTypes

extension Binder {
  /// Binds `WHERE`, and returns the scan of the rows that satisfy it.
  ///
  /// - Parameter ordering: The names of the columns by which a query with a limit sorts its rows.
  func scan(_ input: Input?, where syntax: Syntax.Expression?, orderedBy ordering: [String] = [])
    throws -> Scan
  {
    let slots: [Int] = input?.slots ?? []
    let conjuncts: [BoundExpression] = try syntax.map { try filters($0, of: slots) } ?? []
    let condition = conjuncts.isEmpty ? nil : try logic(conjuncts, decidedBy: false) { $0 }
    let keys: [JoinKey] = condition?.joinKeys ?? []
    let root = input.map {
      node(
        Self.ordered($0, by: keys), condition?.equalities ?? [], keys, pending: slots,
        bounds: condition?.bounds ?? [], ordering: slots.count == 1 ? ordering : [])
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
  private func filters(_ syntax: Syntax.Expression, of slots: [Int]) throws -> [BoundExpression] {
    let all = try syntax.conjuncts.map { conjunct in
      let (earlierCost, firstReference, earlierCalls) = (cost, references.count, unsteadyCalls)
      let bound: BoundExpression = try bind(conjunct, as: .boolean)
      let used: ArraySlice<Reference> = references[firstReference...]
      if let slot = used.first?.slot, slots.contains(slot), used.allSatisfy({ $0.slot == slot }),
        unsteadyCalls == earlierCalls, conjunct.usesOnlyConstants(andColumns: used.count)
      {
        rowFilters[slot, default: RowFilter(slot: slot)].conditions.append(bound.evaluate)
        rowFilters[slot]?.columns += used.map(\.column)
        rowFilters[slot]?.slotCount = slotCount
      }
      return (bound: bound, cost: cost - earlierCost)
    }
    return all.sorted { $0.cost < $1.cost }.map(\.bound)
  }

  /// - Parameter pending: The slots that have no row yet when the input is read.
  private func node(
    _ input: Input, _ equalities: [Equality], _ keys: [JoinKey], pending: [Int],
    bounds: [ColumnBound] = [], ordering: [String] = []
  ) -> Scan.Node {
    func indexed(_ source: Scan.Node, in slot: Int, if isStable: Bool) -> Scan.Node {
      let own: [JoinKey] = keys.filter { isStable && $0.finds(slot, pending: pending) }
      return own.isEmpty ? source : .indexed(source, slot: slot, index: newSlot(), own)
    }
    switch input {
    case .query(let query, let slot, let reuse):
      return indexed(
        .query(Scan.QuerySource(query), slot: slot, reuse), in: slot, if: reuse != .never)
    case .table(let table, let slot):
      let model = schema.tables[table]
      let all: [Equality] = Self.usable(equalities, for: slot, pending: pending)
      let usable: [Equality] =
        bindsLoneQuery ? all.filter(\.isSingle) + all.filter { !$0.isSingle } : all
      let key = model.primaryKey.compactMap { column in usable.first { $0.column == column } }
      let isByKey = key.count == model.key.count
      if !isByKey { scannedTables.append(table) }
      // A join key reads the table once, and a range from other rows would read it for each of them.
      let hasJoinKey: Bool =
        usable.allSatisfy(\.dependencies.isEmpty)
        && keys.contains { $0.finds(slot, pending: pending) }
      let limits: [ColumnBound] = bounds.filter {
        !Self.usable([$0.limit], for: slot, pending: pending).isEmpty
          && (!hasJoinKey || $0.limit.dependencies.isEmpty)
      }
      let (used, range): ([Equality], RangeSearch?) =
        isByKey ? (key, nil) : path(into: model, usable, limits, ordering: ordering)
      // An observer compares the values of a search by their text.
      let observed: [Equality] = usable.filter { model.type(ofColumn: $0.column).hasCanonicalText }
      let search = TableSearch(
        table: table, purpose: targetSlots.contains(slot) ? .target : .query,
        keyColumns: observed.map(\.column), triggerFields: observed.map(\.triggerField),
        computedColumns: routine == nil ? [] : observed.filter(\.isComputed).map(\.column),
        routine: routine, slot: slot)
      usage.searches.append(search)
      let source: Scan.Node = .table(
        TableScan(
          table, slot: slot, model.lookup(by: used.map(\.column)), used, range, isByKey: isByKey,
          columns: targetSlots.contains(slot) ? nil : usedColumns[slot],
          access: IndexAccess(
            to: model, by: used, hasRange: range != nil,
            joinedColumns: columns(of: slot, joinedToQueriesBy: equalities, pending: pending))
        ) { frame in
          try frame.session.observeSearch?(search, observed.map { try $0.values(frame) })
        })
      let inputs: [Equality] = usable + (range?.bounds.map(\.limit) ?? [])
      return indexed(source, in: slot, if: !isByKey && inputs.allSatisfy(\.dependencies.isEmpty))
    case .fullJoin(let left, let right, let condition):
      return .fullJoin(
        node(.join(left, right, isOuter: true, condition), [], [], pending: pending),
        node(.join(right, left, isOuter: true, condition), [], [], pending: pending))
    case .join(var left, var right, let isOuter, let condition):
      let all = (condition?.equalities ?? []) + equalities
      let allBounds: [ColumnBound] = (condition?.bounds ?? []) + bounds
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
      let first: Scan.Node = node(
        left, isOuter ? equalities : all, isOuter ? keys : ownKeys, pending: pending,
        bounds: isOuter ? bounds : allBounds)
      return .join(
        isOuter ? first : searching(first, forValuesOf: right, all, pending: pending),
        node(
          right, all, ownKeys, pending: pending.filter { !left.slots.contains($0) },
          bounds: allBounds), condition,
        padding: isOuter ? widths : nil)
    }
  }

  /// Lets a table look up the values of a query that it joins, as in `UPDATE jobs ... FROM taken WHERE jobs.id = taken.id`.
  private func searching(
    _ first: Scan.Node, forValuesOf second: Input, _ equalities: [Equality], pending: [Int]
  ) -> Scan.Node {
    guard case .table(let own) = first, case .query(let query, let slot, let reuse) = second,
      reuse != .never
    else { return first }
    let model: TableModel = schema.tables[own.table]
    let join: Equality? = equalities.first { equality in
      let awaited: Set<Int> = Set(equality.dependencies).intersection(pending)
      return equality.slot == own.slot && awaited == [slot] && equality.isSingle
        && isIndexed(equality)
    }
    guard let join else { return first }
    let any: Equality = Equality(anyOf: join, forEachRowOf: query, in: slot)
    return .joinedTable(
      own: own,
      byValues: TableScan(
        own.table, slot: own.slot, model.lookup(by: [any.column]), [any], nil,
        isByKey: model.primaryKey == [any.column], columns: own.columns,
        access: IndexAccess(to: model, by: [any], hasRange: false, joinedColumns: []),
        report: own.report))
  }

  /// Chooses the index that narrows a table's rows best. Returns the equalities to look up, and the
  /// search on the index's next column.
  private func path(
    into table: TableModel, _ equalities: [Equality], _ bounds: [ColumnBound], ordering: [String]
  ) -> ([Equality], RangeSearch?) {
    let sorted: Int? = ordering.compactMap { name in table.columns.firstIndex { $0.name == name } }
      .first { column in !equalities.contains { $0.column == column && $0.isSingle } }
    var best: (rank: Int, prefix: [Equality], range: RangeSearch?) = (0, [], nil)
    for index in table.plainIndexes {
      let prefix: [Equality] = index.map { column in equalities.first { $0.column == column } }
        .prefix { $0 != nil }.compactMap(\.self)
      let range: RangeSearch? = index.dropFirst(prefix.count).first.flatMap { column in
        let own: [ColumnBound] = bounds.filter { $0.limit.column == column }
        let canSlice: Bool = column == sorted && (table.columns[column].isNotNull || !own.isEmpty)
        guard table.columns[column].type.hasStoredOrder, canSlice || !own.isEmpty else {
          return nil
        }
        return RangeSearch(column: column, bounds: own, canSlice: canSlice)
      }
      let rank: Int =
        4 * prefix.count + (range.map { min(2, $0.bounds.count) + ($0.canSlice ? 1 : 0) } ?? 0)
      if rank > best.rank { best = (rank, prefix, range) }
    }
    var used: [Equality] = best.prefix
    for other in equalities
    where (used.count < 2 || bindsLoneQuery && other.isSingle)
      && !used.contains(where: { $0.column == other.column })
    {
      used.append(other)
    }
    return (used, best.range)
  }

  /// Returns the columns of a table that must equal values of a query which has no row yet.
  private func columns(of slot: Int, joinedToQueriesBy equalities: [Equality], pending: [Int])
    -> [Int]
  {
    let queries: [Int] = scope.relations.filter { $0.table == nil }.map(\.slot).filter(
      pending.contains)
    return equalities.filter {
      $0.slot == slot && $0.dependencies.contains(where: queries.contains)
    }.map(\.column)
  }

  /// Whether an index returns a scan's rows in the order of a column.
  ///
  /// - Parameter fixed: The equalities that have one value for the whole scan.
  func hasIndex(orderedBy column: (slot: Int, index: Int)?, after fixed: [Equality]) -> Bool {
    guard let column, let table = scope.relations.first(where: { $0.slot == column.slot })?.table
    else { return false }
    let known: [Int] = fixed.filter { $0.slot == column.slot }.map(\.column)
    // With any other equality, PostgreSQL prefers the index that serves that equality.
    return schema.tables[table].plainIndexes.contains { index in
      let prefix: [Int] = index.prefix(while: known.contains)
      let narrowsAsWell: Bool = !prefix.isEmpty || !fixed.contains(where: isIndexed)
      return narrowsAsWell && index.dropFirst(prefix.count).first == column.index
    }
  }

  private func isIndexed(_ equality: Equality) -> Bool {
    let table: Int? = scope.relations.first { $0.slot == equality.slot }?.table
    return table.map { schema.tables[$0].plainIndexes.contains { $0.first == equality.column } }
      == true
  }

  /// How well some equalities narrow the rows of a source: 0 not at all, 2 by the start of a key or of a foreign key, and else 1.
  /// In a query on its own, the whole primary key has 3.
  private func lookupRank(of slot: Int, _ equalities: [Equality], pending: [Int]) -> Int {
    let columns = Self.usable(equalities, for: slot, pending: pending).map(\.column)
    guard !columns.isEmpty else { return 0 }
    guard let index = scope.relations.first(where: { $0.slot == slot })?.table else { return 2 }
    let table = schema.tables[index]
    if bindsLoneQuery, table.key.allSatisfy(columns.contains) { return 3 }
    let keys = table.uniques.map(\.lookup.columns) + table.foreignKeys.map(\.columns)
    return keys.compactMap(\.first).contains(where: columns.contains) ? 2 : 1
  }

  private static func usable(_ equalities: [Equality], for slot: Int, pending: [Int]) -> [Equality]
  {
    equalities.filter { $0.slot == slot && !$0.dependencies.contains(where: pending.contains) }
  }
}

extension Syntax.Expression {
  /// Whether it has no call, parameter, variable or subquery.
  ///
  /// - Parameter count: The columns that the binder has found in it. Any further name is a variable.
  fileprivate func usesOnlyConstants(andColumns count: Int) -> Bool {
    var names: Int = 0
    for node in nodes {
      switch node.kind {
      case .column: names += 1
      case .null, .boolean, .number, .string, .operation, .and, .or, .not, .isDistinct, .isNull,
        .isTruth, .cast, .array, .member, .quantified(_, _, nil):
        continue
      default: return false
      }
    }
    return names == count
  }
}
