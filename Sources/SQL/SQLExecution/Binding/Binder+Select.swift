// One SELECT with its list, groups, order and limits.

import SQLSyntax
import SQLTypes

extension Binder {
  /// An entry of a select list, with `*` expanded.
  struct Output {
    let name: String
    let fingerprint: () throws -> String
    let bind: () throws -> BoundExpression
  }

  func select(_ syntax: Syntax.Select, _ query: Syntax.Query, isLazy: Bool, most: Int) throws
    -> BoundQuery
  {
    let (earlierReferences, earlierSlots): (Int, Int) = (references.count, slotCount)
    let earlierUnsteadyCalls: Int = unsteadyCalls
    let input = try syntax.from.map(from)
    let earlierCalls: Int = volatileCalls
    let ordering: [String] =
      query.limit == nil ? [] : query.order.compactMap(\.expression.columnName)
    var scan = try scan(input, where: syntax.condition, orderedBy: ordering)
    let hasVolatileCondition: Bool = volatileCalls > earlierCalls
    let filtered: Range<Int> = earlierReferences..<references.count
    let hasOnlyTables: Bool = slotCount == earlierSlots + scan.slots.count
    var outputs = try outputs(syntax.items)
    let names = outputs.map(\.name)
    var grouping = Grouping(aggregateSlot: newSlot(), windowSlot: newSlot())
    let keys = try syntax.groups.map { try groupKey($0, outputs) }
    let groups = try keys.map { try $0.bind() }
    grouping.fingerprints = try keys.map { try $0.fingerprint() }
    let order = try query.order.map {
      try position(of: $0.expression, in: &outputs, visible: names.count)
    }
    let listed = try syntax.distinct?.map {
      try position(of: $0, in: &outputs, visible: names.count)
    }
    let distinct = listed?.isEmpty == true ? Array(names.indices) : listed
    try validate(listed, order, visible: names.count)

    let firstReference = references.count
    scope.grouping = grouping
    var stored: [[ColumnPlace]] = []
    var columns = try outputs.enumerated().map { index, output in
      let first = references.count
      let bound = try output.bind()
      stored.append(queryDepth > 1 || order.contains(index) ? origins(from: first) : [])
      return bound
    }
    for (name, own) in zip(names, stored) where queryDepth > 1 {
      resultOrigins[name] = Set(resultOrigins[name, default: []] + own).sorted()
    }
    // A key after a time only breaks ties, unless rows can lack that time.
    let sorted = order.prefix { index in
      ![.timestamp, .timestamptz].contains(columns[index].type.kind)
        || stored[index].contains { !schema.tables[$0.table].columns[$0.column].isNotNull }
    }.filter { ![.timestamp, .timestamptz].contains(columns[$0].type.kind) }.flatMap { stored[$0] }
    usage.sortedColumns.formUnion(sorted)
    if query.limit != nil || listed?.isEmpty == false { usage.rangedColumns.formUnion(sorted) }
    scope.grouping?.allowsWindows = false
    let having = try syntax.having.map { try bind($0, as: .boolean) }
    grouping = scope.grouping.take() ?? grouping
    let isGrouped = !groups.isEmpty || !grouping.aggregates.isEmpty || having != nil
    var locking: RowLocking?
    if !query.locks.isEmpty {
      guard !isGrouped, distinct == nil, grouping.windows.isEmpty, !columns.contains(where: \.isSet)
      else { throw SQLFailure("FOR UPDATE is not allowed with aggregates, DISTINCT or windows") }
      for clause in query.locks {
        try requireLockable(clause.tables, in: input, scan.condition?.equalities ?? [])
      }
      locking = rowLocking(query.locks, from: syntax.from)
      rowLockPolicies += query.locks.map(\.policy)
      if query.locks.contains(where: { $0.policy != .wait }) { usage.avoidsLockWaits = true }
      scan.lockedSlots = (locking?.targets ?? []).map {
        LockedSlot(slot: $0.slot, lock: SearchLock(.query, $0.mode, $0.policy))
      }
      takesLocks = true
    }
    if isGrouped { try requireGrouped(from: firstReference, by: groups) }
    for index in order + (distinct ?? []) where columns[index].type.kind == .unknown {
      columns[index].type = SQLType(.text)
    }
    try (groups + (order + (distinct ?? [])).map { columns[$0] }).forEach(requireComparable)

    let limits = try within(scope.parent) {
      try [query.skip, query.limit].map {
        try $0.map { try bind($0, as: .bigint, in: .assignment) }
      }
    }
    let fixed: [Equality] =
      scan.condition?.equalities.filter {
        $0.isSingle && !$0.dependencies.contains(where: scan.slots.contains)
      } ?? []
    let firstVarying: Int? = order.firstIndex { position in
      !fixed.contains { own in columns[position].column.map { $0 == (own.slot, own.column) } == true
      }
    }
    let isPlain: Bool =
      !isGrouped && distinct == nil && grouping.windows.isEmpty && !columns.contains(where: \.isSet)
      && !hasVolatileCondition
    let slicedOrder: SortOrder? = firstVarying.flatMap {
      isPlain && scan.canSlice(by: columns[order[$0]].column) ? SortOrder(query.order[$0]) : nil
    }
    let isOrderedByIndex: Bool =
      isPlain
      && hasIndex(orderedBy: firstVarying.flatMap { columns[order[$0]].column }, after: fixed)
    let readsEndsOfIndex: Bool =
      groups.isEmpty && !grouping.aggregates.isEmpty
      && grouping.aggregates.allSatisfy {
        ["min", "max"].contains($0.overload.builtin.name)
          && hasIndex(orderedBy: $0.arguments.first?.column, after: fixed)
      }
    // `EXISTS` on a list of values keeps its own plan, because its caller corrects the simulated work afterwards.
    let isLimited: Bool =
      query.limit != nil || most < .max && scan.root?.firstTable?.hasOneKey == true
    let firstRows: [(BoundExpression, SortOrder)]? =
      isPlain && isLimited
      ? zip(order, query.order).map { (columns[$0], SortOrder($1)) }
      : groups.isEmpty && !hasVolatileCondition ? Self.order(ofExtreme: grouping.aggregates) : nil
    let plan = SelectPlan(
      scan: scan, slots: scan.slots + [grouping.aggregateSlot, grouping.windowSlot],
      groups: isGrouped ? groups : nil,
      aggregates: grouping.aggregates, having: having, windows: grouping.windows, columns: columns,
      visible: names.count,
      sortColumns: order, order: query.order.map(SortOrder.init), distinct: distinct,
      skip: limits[0], limit: limits[1], most: most, isLazy: isLazy, locking: locking,
      scansLazily: hasVolatileCondition || scan.root?.isLazy == true, isPlain: isPlain,
      slicedOrder: slicedOrder, isOrderedByIndex: isOrderedByIndex || readsEndsOfIndex,
      findsRowsInOrder: isPlain
        && scan.followsKey(
          zip(order, query.order).map { (columns[$0], $1.isDescending) }, fixed, schema),
      hasSets: columns.contains(where: \.isSet),
      sortedSearch: firstRows.flatMap {
        bindsLoneQuery
          ? nil : SortedSearch(scan, by: $0, slicedOrder: slicedOrder, rowFilters, schema)
      },
      running: bindsLoneQuery && isGrouped && hasOnlyTables && unsteadyCalls == earlierUnsteadyCalls
        ? RunningGroupPlan(
          scan, references: references[filtered], groups: groups, grouping.aggregates,
          aggregatedSlots: grouping.aggregatedSlots, schema) : nil)
    var bound = BoundQuery(
      fields: zip(names, columns).map { SQLType.Field($0, $1.type) }, run: plan.run)
    if plan.scansLazily || locking != nil || volatileCalls > earlierCalls {
      bound.pull = plan.pull
    } else if !isGrouped, query.skip == nil {
      bound.scan = scan
    }
    return bound
  }

  /// Returns the order whose first row decides a lone `min` or `max`. Returns nil for any other aggregates.
  private static func order(ofExtreme calls: [AggregateCall]) -> [(BoundExpression, SortOrder)]? {
    guard calls.count == 1, case let name = calls[0].overload.builtin.name,
      name == "min" || name == "max", calls[0].filter == nil,
      // Equal values of another type can differ in their text.
      case let type = calls[0].arguments[0].type, type.hasStoredOrder, type.kind != .citext
    else { return nil }
    return [(calls[0].arguments[0], SortOrder(isDescending: name == "max", hasNullsFirst: false))]
  }

  /// A table that several clauses name gets the strongest mode, and the policy that waits least.
  private func rowLocking(_ clauses: [Syntax.Locking], from source: Syntax.Source?) -> RowLocking {
    func applying(to name: String) -> [Syntax.Locking] {
      clauses.filter { $0.tables.isEmpty || $0.tables.contains { $0.last == name } }
    }
    var locking: RowLocking = RowLocking()
    for relation in scope.relations {
      let own: [Syntax.Locking] = applying(to: relation.name)
      guard let table = relation.table,
        let mode = own.map(\.mode).max(by: { $0.rawValue < $1.rawValue }),
        let policy = own.map(\.policy).max(by: { $0.rawValue < $1.rawValue })
      else { continue }
      locking.targets.append((relation.slot, table, mode, policy))
    }
    locking.reachesSubquery = (source?.nodes ?? []).contains { node in
      switch node {
      case .query(_, let alias, _): !applying(to: alias?.name ?? "").isEmpty
      case .table(let name, let alias):
        schema.views[name.text] != nil && !applying(to: alias?.name ?? name.last).isEmpty
      case .function, .join: false
      }
    }
    return locking
  }

  /// An equality on the optional side makes an outer join an inner one.
  private func requireLockable(_ names: [Syntax.Name], in input: Input?, _ equalities: [Equality])
    throws
  {
    let named: [Int] = try names.map { name in
      guard let relation = scope.relations.first(where: { $0.name == name.last }) else {
        throw SQLFailure.missing(
          "table", name.last, among: scope.relations.map(\.name), at: name.offset)
      }
      return relation.slot
    }
    let required: [Int] = equalities.map(\.slot)
    for slot in input?.optionalSlots ?? []
    where (names.isEmpty || named.contains(slot)) && !required.contains(slot) {
      throw SQLFailure("FOR UPDATE cannot be applied to the nullable side of an outer join")
    }
  }

  private func validate(_ distinct: [Int]?, _ order: [Int], visible: Int) throws {
    guard let distinct else { return }
    if distinct.isEmpty, order.contains(where: { $0 >= visible }) {
      throw SQLFailure("with DISTINCT, the expressions of ORDER BY must be in the select list")
    }
    let leading = order.prefix(while: distinct.contains)
    guard distinct.isEmpty || leading.count == order.count || distinct.allSatisfy(leading.contains)
    else {
      throw SQLFailure("the expressions of DISTINCT ON must come first in ORDER BY")
    }
  }

  func outputs(_ items: [Syntax.Item]) throws -> [Output] {
    try items.flatMap { item -> [Output] in
      let offset = item.expression.offset
      guard case .star(let parts) = item.expression.kind else {
        return [output(item.expression, named: item.alias)]
      }
      if isProcedural, parts.count == 1, case .record(let fields)? = findVariable(parts)?.type.kind
      {
        return fields.map {
          output(Syntax.Expression(.column(parts + [$0.name]), at: offset), named: nil)
        }
      }
      var columns = scope.visible
      if !parts.isEmpty {
        guard let relation = try relation(named: parts, at: offset) else {
          throw SQLFailure.missing(
            "table", parts.joined(separator: "."), among: scope.relations.map(\.name), at: offset)
        }
        columns = relation.fields.indices.map { (relation, $0) }
      }
      return columns.map { relation, index in
        Output(
          name: relation.fields[index].name, fingerprint: { "\(relation.slot).\(index)()" },
          bind: { self.reference(to: index, of: relation, at: offset) })
      }
    }
  }

  private func output(_ expression: Syntax.Expression, named alias: String?) -> Output {
    Output(
      name: alias ?? Self.name(of: expression) ?? "?column?",
      fingerprint: { try self.fingerprint(expression) },
      bind: { try self.bind(expression, allowsSet: true) })
  }

  /// The name that PostgreSQL gives to a result column without an alias.
  private static func name(of expression: Syntax.Expression) -> String? {
    switch expression.kind {
    case .column(let parts): return parts.last
    case .call(let call): return call.name
    case .field(let name): return name
    case .cast, .element, .slice: return name(of: expression.operands[0])
    case .choice: return expression.operands.last.flatMap(name) ?? "case"
    case .exists: return "exists"
    case .array, .arrayOf: return "array"
    case .subquery(let query):
      guard case .select(let select) = query.body, let first = select.items.first else {
        return nil
      }
      return first.alias ?? name(of: first.expression)
    default: return nil
    }
  }

  /// Returns the output that a number or a bare name means.
  private func listed(_ expression: Syntax.Expression, among outputs: ArraySlice<Output>) throws
    -> Int?
  {
    switch expression.kind {
    case .number(let digits):
      guard let number = Int(digits), number > 0, number <= outputs.count else {
        throw SQLFailure("position \(digits) is not in the select list", at: expression.offset)
      }
      return number - 1
    case .string, .null, .boolean:
      throw SQLFailure("expected a position, found a constant", at: expression.offset)
    case .column(let parts) where parts.count == 1:
      let found = outputs.indices.filter { outputs[$0].name == parts[0] }
      if try Set(found.map { try outputs[$0].fingerprint() }).count > 1 {
        throw Self.ambiguous(parts, at: expression.offset)
      }
      return found.first
    default: return nil
    }
  }

  /// In `GROUP BY`, an input column hides an output of the same name.
  private func groupKey(_ expression: Syntax.Expression, _ outputs: [Output]) throws -> Output {
    let isInput =
      if case .column(let parts) = expression.kind {
        try findColumn(parts, at: expression.offset) != nil
      } else { false }
    return try (isInput ? nil : listed(expression, among: outputs[...])).map { outputs[$0] }
      ?? output(expression, named: nil)
  }

  /// Returns the output of a sort key, and adds a hidden one if there is none.
  private func position(of expression: Syntax.Expression, in outputs: inout [Output], visible: Int)
    throws -> Int
  {
    let wanted =
      try listed(expression, among: outputs.prefix(visible)).map { outputs[$0] }
      ?? output(expression, named: nil)
    let fingerprint = try wanted.fingerprint()
    if let index = try outputs.firstIndex(where: { try $0.fingerprint() == fingerprint }) {
      return index
    }
    outputs.append(wanted)
    return outputs.count - 1
  }
}
