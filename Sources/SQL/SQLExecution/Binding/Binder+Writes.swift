// INSERT, UPDATE and DELETE.

import SQLSyntax
import SQLTypes

extension Binder {
  func write(_ syntax: Syntax.Write) throws -> BoundQuery {
    let table = try schema.table(named: syntax.table)
    usage.add(table: table)
    let position = usage.tableWrites.count
    usage.tableWrites.append(TableWrite(table: table, kind: syntax.kind))
    if syntax.kind != .insert || syntax.conflict != nil { usage.searchedTables.insert(table) }
    if let search = syntax.search {
      writingSearches[search.offset] = Condition.Tables(positions: [table])
    }
    let insertion = syntax.kind == .insert ? try insertion(syntax, into: table) : nil
    let target = add(table: table, alias: syntax.alias)
    var plan = WritePlan(syntax: syntax, table: table, slot: target.slot)
    if let insertion {
      plan.conflict = try syntax.conflict.map { try conflict($0, syntax, target, table) }
      plan.insertion = insertion
    } else {
      let own = Input.table(table, slot: target.slot)
      targetSlots.insert(target.slot)
      plan.scan = try scan(
        syntax.from.map { .join(own, try source($0), isOuter: false, nil) } ?? own,
        where: syntax.condition)
      let lock: SearchLock = SearchLock(syntax.kind == .update ? .update : .delete, .forUpdate)
      plan.scan?.lockedSlots = [LockedSlot(slot: target.slot, lock: lock)]
      plan.assignments = try assignments(syntax, table)
    }
    try describe(syntax, &plan, at: position)
    if !isProcedural, syntax.returning.contains(where: { $0.expression.usesRowVersions }) {
      let versions = ["old", "new"].map {
        Relation(name: $0, slot: newSlot(), fields: target.fields)
      }
      scope.relations += versions.filter { new in !scope.relations.contains { $0.name == new.name }
      }
      plan.versionSlots = versions.map(\.slot)
      scope.replacedRowSlot = insertion == nil ? nil : versions[0].slot
    }
    let outputs = try outputs(syntax.returning)
    plan.returning = try outputs.map { try $0.bind() }
    if plan.returning.contains(where: \.isSet) {
      throw SQLFailure("RETURNING cannot have a set-returning function")
    }
    return BoundQuery(
      fields: zip(outputs, plan.returning).map { SQLType.Field($0.name, $1.type) }, run: plan.run)
  }

  /// Binds `xmax = 0` in the `RETURNING` of an upsert, which tells an insert from an update. Returns nil for any other comparison.
  func insertionTest(_ symbol: String, _ operands: [Syntax.Expression]) throws -> BoundExpression? {
    guard let slot = scope.replacedRowSlot, operands[0].columnName == "xmax",
      case .number("0") = operands[1].kind, symbol == "=" || symbol == "<>"
    else { return nil }
    return BoundExpression(SQLType(.boolean)) {
      .boolean($0.rows[slot].isPadding == (symbol == "="))
    }
  }

  func defaultValue(of column: TableModel.ColumnModel) throws -> BoundExpression {
    let null = BoundExpression(constant: .null, column.type)
    guard column.syntax.generated == nil else { return null }
    let syntax =
      column.syntax.defaultValue
      ?? column.type.domain.flatMap { schema.domains[$0]?.column.defaultValue }
    let outer: UnknownCalls = unknownCalls
    unknownCalls = .volatile
    defer { unknownCalls = outer }
    var value = try within(nil) {
      try bind(syntax ?? Syntax.Expression(.null, at: column.syntax.name.offset))
    }
    // Every generator of UUIDs is taken to give new ones.
    if value.type.kind == .uncomputed, column.type.kind == .uuid {
      value = try apply("gen_random_uuid", [])
    }
    return try coerce(value, to: column.type, in: .assignment)
  }

  private func value(
    _ syntax: Syntax.Expression, for column: TableModel.ColumnModel, overrides: Bool = false
  ) throws -> BoundExpression {
    if case .defaultValue = syntax.kind { return try defaultValue(of: column) }
    try requireAssignable(column, overrides: overrides, at: syntax.offset)
    return try coerce(bind(syntax), to: column.type, in: .assignment)
  }

  private func requireAssignable(_ column: TableModel.ColumnModel, overrides: Bool, at offset: Int)
    throws
  {
    guard column.syntax.generated != nil || column.syntax.identity?.isAlways == true && !overrides
    else { return }
    throw SQLFailure(
      "the generated column \"\(column.name)\" can only be set to DEFAULT", at: offset)
  }

  func positions(of names: [Syntax.Name], in table: Int) throws -> [Int] {
    var positions: [Int] = []
    for name in names {
      let position = try schema.tables[table].column(named: name)
      if positions.contains(position) {
        throw SQLFailure("column \"\(name.last)\" is given twice", at: name.offset)
      }
      positions.append(position)
    }
    return positions
  }

  private func assignments(_ syntax: Syntax.Write, _ table: Int) throws -> [(
    column: Int, value: BoundExpression
  )] {
    try zip(positions(of: syntax.assignments.map(\.column), in: table), syntax.assignments)
      .map { column, assignment in
        let place = ColumnPlace(table: table, column: column)
        let onlyAdds =
          !usage.columns.contains(place) && assignment.value.adds(to: assignment.column.last)
        if assignment.value.hasSum(of: assignment.column.last) { usage.addedColumns.insert(place) }
        defer { if onlyAdds { usage.columns.remove(place) } }
        return (column, try value(assignment.value, for: schema.tables[table].columns[column]))
      }.sorted { $0.0 < $1.0 }
  }

  // MARK: Inserts

  private func insertion(_ syntax: Syntax.Write, into table: Int) throws -> WritePlan.Insertion {
    let columns = schema.tables[table].columns
    let targets =
      try syntax.columns.map { try positions(of: $0, in: table) } ?? Array(columns.indices)
    var defaults: [Int: BoundExpression] = [:]
    /// Returns a whole row, given the values of the first `count` targets.
    func row(count: Int, _ given: (Int, TableModel.ColumnModel) throws -> BoundExpression) throws
      -> [BoundExpression]
    {
      guard count == targets.count || count < targets.count && syntax.columns == nil else {
        throw SQLFailure(
          "INSERT has \(count) values for \(targets.count) columns", at: syntax.rows?.offset)
      }
      return try columns.indices.map { column in
        if let index = targets.prefix(count).firstIndex(of: column) {
          return try given(index, columns[column])
        }
        let value = try defaults[column] ?? defaultValue(of: columns[column])
        defaults[column] = value
        return value
      }
    }
    guard let query = syntax.rows else {
      return WritePlan.Insertion(rows: [try columns.map(defaultValue)])
    }
    if case .values(let lists) = query.body, query.with.isEmpty {
      guard lists.allSatisfy({ $0.count == lists[0].count }) else {
        throw SQLFailure("the lists of VALUES differ in length", at: query.offset)
      }
      return WritePlan.Insertion(
        rows: try lists.map { list in
          try row(count: list.count) {
            try value(list[$0], for: $1, overrides: syntax.overridesIdentity)
          }
        })
    }
    let (source, slot) = (try bind(query), newSlot())
    let values = try row(count: source.fields.count) { index, column in
      try requireAssignable(column, overrides: syntax.overridesIdentity, at: query.offset)
      var value = BoundExpression(slot: slot, index: index, source.fields[index].type)
      value.offset = query.offset
      return try coerce(value, to: column.type, in: .assignment)
    }
    return WritePlan.Insertion(rows: [values], source: (source, slot))
  }

  private func conflict(
    _ syntax: Syntax.Conflict, _ write: Syntax.Write, _ target: Relation, _ table: Int
  ) throws -> WritePlan.Conflict {
    let model = schema.tables[table]
    let exclusions: [ExclusionModel] = model.exclusions.filter { exclusion in
      syntax.constraint.map { $0.last == exclusion.timing.name } ?? syntax.terms.isEmpty
    }
    let arbiters: [UniqueKey] =
      syntax.constraint != nil && !exclusions.isEmpty ? [] : try arbiters(syntax, model)
    guard !(arbiters.map(\.timing) + exclusions.map(\.timing)).contains(where: \.isDeferrable)
    else {
      throw SQLFailure("ON CONFLICT cannot use a deferrable constraint", at: syntax.offset)
    }
    let isByKey =
      arbiters.count == 1 && exclusions.isEmpty && !model.primaryKey.isEmpty
      && arbiters[0].timing.name == model.uniques[0].timing.name
    if !isByKey { scannedTables.append(table) }
    var conflict = WritePlan.Conflict(
      arbiters: arbiters.map(\.lookup), isByKey: isByKey, excludedSlot: newSlot(),
      search: Condition(.search, isInSchema: isInSchema, start: syntax.offset, end: syntax.offset),
      exclusions: exclusions)
    guard !write.assignments.isEmpty else { return conflict }
    guard syntax.constraint != nil || !syntax.terms.isEmpty else {
      throw SQLFailure("ON CONFLICT DO UPDATE needs columns or a constraint", at: syntax.offset)
    }
    guard exclusions.isEmpty else {
      throw SQLFailure(
        "ON CONFLICT DO UPDATE cannot use an exclusion constraint", at: syntax.offset)
    }
    try within(scope.parent) {
      add(target)
      add(Relation(name: "excluded", slot: conflict.excludedSlot, fields: target.fields))
      conflict.assignments = try assignments(write, table)
      conflict.condition = try write.condition.map {
        try bind($0, as: .boolean).logged(as: condition(.branch, $0))
      }
    }
    return conflict
  }

  /// Returns the unique keys that a conflict target names or implies.
  private func arbiters(_ syntax: Syntax.Conflict, _ table: TableModel) throws -> [UniqueKey] {
    if let name = syntax.constraint {
      guard let key = table.uniques.first(where: { $0.timing.name == name.last }) else {
        throw SQLFailure.missing(
          "constraint", name.last, among: table.uniques.map(\.timing.name), at: name.offset)
      }
      return [key]
    }
    guard !syntax.terms.isEmpty else { return table.uniques }
    _ = try (syntax.terms + [syntax.predicate].compactMap(\.self)).map { try bind($0) }
    let terms = try Set(syntax.terms.map { try fingerprint($0, ignoringSlots: true) })
    let predicate = try syntax.predicate.map { try fingerprint($0, ignoringSlots: true) }
    let found = table.uniques.filter { key in
      terms
        == Set(key.lookup.terms.map { term in term.column.map { "0.\($0)()" } ?? term.fingerprint })
        && (key.lookup.predicate == nil || key.lookup.predicate?.fingerprint == predicate)
    }
    guard !found.isEmpty else {
      throw SQLFailure("no unique constraint or index matches this ON CONFLICT", at: syntax.offset)
    }
    return found
  }
}

extension Syntax.Expression {
  fileprivate func adds(to column: String) -> Bool {
    guard case .operation(let symbol) = kind, ["+", "-"].contains(symbol), operands.count == 2,
      operands[0].columnName == column
    else { return false }
    let amount = Outline([operands[1]])
    return !amount.searches && !amount.columns.contains(column)
      && !operands[1].nodes.contains { if case .call = $0.kind { true } else { false } }
  }

  fileprivate func hasSum(of column: String) -> Bool {
    nodes.contains { node in
      guard case .operation(let symbol) = node.kind, ["+", "-"].contains(symbol) else {
        return false
      }
      return node.operands.count == 2 && node.nodes.contains { $0.columnName == column }
    }
  }

  fileprivate var usesRowVersions: Bool {
    nodes.contains { node in
      switch node.kind {
      case .column(let parts), .star(let parts):
        parts.first == "old" || parts.first == "new" || parts.last == "xmax"
      default: false
      }
    }
  }
}
