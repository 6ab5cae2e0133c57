// The FROM clause: binds its tables, queries and joins.

import SQLSyntax
import SQLTypes

extension Binder {
  /// A source whose names are resolved.
  indirect enum Input {
    case table(Int, slot: Int)
    case query(BoundQuery, slot: Int, Scan.Reuse)
    case join(Input, Input, isOuter: Bool, BoundExpression?)
    case fullJoin(Input, Input, BoundExpression?)

    var slots: [Int] {
      switch self {
      case .table(_, let slot), .query(_, let slot, _): [slot]
      case .join(let left, let right, _, _), .fullJoin(let left, let right, _):
        left.slots + right.slots
      }
    }

    /// The slots that an outer join can fill with NULL.
    var optionalSlots: [Int] {
      switch self {
      case .table, .query: []
      case .join(let left, let right, let isOuter, _):
        left.optionalSlots + (isOuter ? right.slots : right.optionalSlots)
      case .fullJoin: slots
      }
    }
  }

  /// Binds the whole `FROM` of a `SELECT`. A function that is all of a statement's `FROM` runs once and first, so it may write.
  func from(_ syntax: Syntax.Source) throws -> Input {
    guard case .function = syntax, queryDepth == 1 else { return try source(syntax) }
    let outer: (Int?, Int) = (singleRowDepth, currentReads)
    singleRowDepth = queryDepth
    defer { (singleRowDepth, currentReads) = outer }
    return try source(syntax)
  }

  /// Binds a source. A query that uses no outer row and has no effects runs once in its statement.
  func source(_ syntax: Syntax.Source) throws -> Input {
    let (firstReference, firstSlot, earlierCalls) = (references.count, slotCount, volatileCalls)
    let input: Input = try resolved(syntax)
    guard case .query(let query, let slot, .withinScan) = input, query.pull == nil,
      volatileCalls == earlierCalls,
      references[firstReference...].allSatisfy({ $0.slot >= firstSlot })
    else { return input }
    return .query(query, slot: slot, .withinStatement)
  }

  private func resolved(_ syntax: Syntax.Source) throws -> Input {
    switch syntax {
    case .table(let name, let alias): return try table(name, alias)
    case .query(let query, let alias, let isLateral):
      let bound = try within(isLateral ? scope : scope.parent) {
        try resolvingLiterals(in: bind(query, isLazy: true))
      }
      return try input(bound, named: "", alias, isLateral: isLateral)
    case .function(let call, let alias, let hasOrdinality):
      return try function(call, alias, hasOrdinality: hasOrdinality)
    case .join(let join): return try self.join(join)
    }
  }

  func input(
    _ query: BoundQuery, named name: String, _ alias: Syntax.Alias?, isLateral: Bool = false
  ) throws -> Input {
    let relation = add(
      Relation(
        name: alias?.name ?? name, slot: newSlot(), fields: try renamed(query.fields, by: alias)))
    return .query(query, slot: relation.slot, isLateral ? .never : .withinScan)
  }

  private func table(_ name: Syntax.Name, _ alias: Syntax.Alias?) throws -> Input {
    if name.parts.count == 1,
      let common = scopes.lazy.compactMap({ $0.commonTables[name.last] }).first(where: { _ in true }
      )
    {
      references += common.dependencies
      if common.isWorkingTable { try noteRecursiveUse(of: common, at: name) }
      return try input(common.query, named: name.last, alias)
    }
    if let view = schema.views[name.text] {
      usage.objects.insert(name.text)
      let wasProcedural = isProcedural
      isProcedural = false
      defer { isProcedural = wasProcedural }
      var bound = try SQLFailure.locating(at: name.offset) {
        try nestedDefinition {
          try within(nil) { try resolvingLiterals(in: bind(view.query.get(), isLazy: true)) }
        }
      }
      for (index, column) in zip(bound.fields.indices, view.columns) {
        bound.fields[index].name = column
      }
      return try input(bound, named: name.last, alias)
    }
    if let sequence = try? schema.sequence(named: name.text) {
      return try input(state(of: sequence), named: name.last, alias)
    }
    let table = try schema.table(named: name)
    usage.searchedTables.insert(table)
    let fields = try renamed(schema.tables[table].fields, by: alias)
    return .table(
      table,
      slot: add(
        Relation(name: alias?.name ?? name.last, slot: newSlot(), fields: fields, table: table)
      ).slot)
  }

  /// A sequence is a table with one row.
  private func state(of sequence: SequenceModel) -> BoundQuery {
    usage.objects.insert(sequence.name)
    isImmutable = false
    let fields: [SQLType.Field] = [
      SQLType.Field("last_value", SQLType(.bigint)), SQLType.Field("is_called", SQLType(.boolean)),
    ]
    return BoundQuery(fields: fields) { frame in
      let last: Int64 = frame.session.storage?.lastValue(of: sequence) ?? sequence.initial
      let isCalled: Bool = last != sequence.initial
      return [
        TableRow([.integer(isCalled ? last : last &+ sequence.increment), .boolean(isCalled)])
      ]
    }
  }

  private func join(_ syntax: Syntax.Join) throws -> Input {
    let first = scope.visible.count
    let left = try source(syntax.left)
    let middle = scope.visible.count
    let right = try source(syntax.right)
    var condition = try syntax.condition.map { try bind($0, as: .boolean) }
    if !syntax.using.isEmpty {
      let pairs = try syntax.using.map { name in
        try [first..<middle, middle..<scope.visible.count].map { side in
          let found = side.filter {
            scope.visible[$0].relation.fields[scope.visible[$0].index].name == name.last
          }
          guard found.count == 1 else {
            throw SQLFailure(
              "each side of the join needs one column \"\(name.last)\"", at: name.offset)
          }
          return found[0]
        }
      }
      let all = scope.visible
      condition = try logic(pairs, decidedBy: false) { pair in
        try apply(
          "=",
          pair.map {
            reference(to: all[$0].index, of: all[$0].relation, at: syntax.using[0].offset)
          })
      }
      let rest = all.indices[first...].filter { !pairs.joined().contains($0) }
      scope.visible =
        all[..<first] + (pairs.map { $0[syntax.kind == .right ? 1 : 0] } + rest).map { all[$0] }
    }
    if syntax.kind == .right || syntax.kind == .full, case .query(_, _, .never) = right {
      throw SQLFailure.unsupported("a lateral RIGHT or FULL JOIN", at: syntax.offset)
    }
    if syntax.kind == .full {
      guard syntax.using.isEmpty,
        condition?.equalities.contains(where: { !$0.dependencies.isEmpty }) == true
      else {
        throw SQLFailure.unsupported("FULL JOIN without an equality in ON", at: syntax.offset)
      }
      return .fullJoin(left, right, condition)
    }
    return syntax.kind == .right
      ? .join(right, left, isOuter: true, condition)
      : .join(left, right, isOuter: syntax.kind == .left, condition)
  }
}
