// WITH, VALUES and set operations.

import SQLSyntax
import SQLTypes

extension Binder {
  /// A common table expression. Its rows are cached under its slot.
  struct CommonTable {
    let slot: Int
    let query: BoundQuery
    /// The columns of outer queries that it uses. A recursive use depends on the slot itself.
    let dependencies: [Reference]
    /// Whether it stands for the last round of a recursive query.
    var isWorkingTable: Bool = false
  }

  /// Binds a query. A column that is a string literal retains the type `unknown`.
  ///
  /// - Parameters:
  ///   - isLazy: Whether an error in a column counts only if an outer query uses the column.
  ///   - most: The number of rows that the caller needs. The query may return more.
  func bind(_ query: Syntax.Query, isLazy: Bool = false, most: Int = .max) throws -> BoundQuery {
    queryDepth += 1
    defer { queryDepth -= 1 }
    return try SQLFailure.locating(at: query.offset) {
      try within(scope) {
        let tables = try query.with.map(define)
        let body = try body(of: query, isLazy: isLazy, most: most)
        guard !tables.isEmpty else { return body }
        let slots = tables.map(\.table.slot)
        let writes = tables.filter(\.writes).map(\.table.query).reversed()
        var whole = BoundQuery(fields: body.fields) { [writes = Array(writes)] frame in
          frame.forget(slots)
          let rows = try body.run(frame)
          for write in writes { _ = try write.run(frame) }
          return rows
        }
        guard let pull = body.pull, writes.isEmpty else { return whole }
        whole.pull = { frame, consume in
          frame.forget(slots)
          try pull(frame, consume)
        }
        return whole
      }
    }
  }

  private func body(of query: Syntax.Query, isLazy: Bool, most: Int) throws -> BoundQuery {
    switch query.body {
    case .select(let select):
      return try within(scope) { try self.select(select, query, isLazy: isLazy, most: most) }
    case .nested(let inner): return try bind(inner, isLazy: isLazy, most: most)
    case .values(let rows): return try values(rows)
    case .set(let word, let isAll, let left, let right):
      return try combine(word, isAll: isAll, bind(left), bind(right))
    case .write(let write):
      guard queryDepth == 1 else {
        throw SQLFailure("a write must be a statement, or in the WITH of one")
      }
      return try within(scope) { try self.write(write) }
    }
  }

  private func define(_ syntax: Syntax.CommonTable) throws -> (table: CommonTable, writes: Bool) {
    let (firstReference, slot) = (references.count, newSlot())
    let writes = if case .write = syntax.query.body { true } else { false }
    queryDepth -= writes ? 1 : 0
    defer { queryDepth += writes ? 1 : 0 }
    let bound = try recursion(syntax) ?? resolvingLiterals(in: bind(syntax.query, isLazy: true))
    var query = BoundQuery(fields: try renamed(bound.fields, by: syntax.alias)) { frame in
      try frame.requireFinished(slot)
      return try frame.cached(slot) { try bound.run(frame) }
    }
    if let pull = bound.pull {
      query.pull = { frame, consume in
        try frame.requireFinished(slot)
        if let known = frame.cache[slot] {
          for row in known where try !consume(row) { break }
          return
        }
        var (rows, wantsMore): ([TableRow], Bool) = ([], true)
        frame.unfinished.insert(slot)
        try pull(frame) { row in
          rows.append(row)
          wantsMore = try consume(row)
          return wantsMore
        }
        if wantsMore { (frame.cache[slot], _) = (rows, frame.unfinished.remove(slot)) }
      }
    }
    let table = CommonTable(
      slot: slot, query: query,
      dependencies: references[firstReference...].filter { $0.slot < slot })
    scope.commonTables[syntax.alias.name] = table
    return (table, writes)
  }

  /// Returns nil unless the expression is a recursive `UNION`.
  private func recursion(_ syntax: Syntax.CommonTable) throws -> BoundQuery? {
    guard syntax.isRecursive, syntax.query.with.isEmpty,
      case .set("union", let isAll, let first, let rest) = syntax.query.body
    else {
      return nil
    }
    let (start, slot) = (try resolvingLiterals(in: bind(first)), newSlot())
    let working = BoundQuery(fields: try renamed(start.fields, by: syntax.alias)) {
      $0.cache[slot] ?? []
    }
    let marker = Reference(slot: slot, column: 0, offset: syntax.alias.offset)
    scope.commonTables[syntax.alias.name] = CommonTable(
      slot: slot, query: working, dependencies: [marker], isWorkingTable: true)
    let bound = try bind(rest)
    if references.contains(where: { $0.slot == slot }), rest.hasMisplacedUse(of: syntax.alias.name)
    {
      throw SQLFailure(
        "a recursive reference must not be in a subquery, an outer join, EXCEPT or an aggregate",
        at: rest.offset)
    }
    guard references.contains(where: { $0.slot == slot }) else {
      return try combine("union", isAll: isAll, start, bound)
    }
    let step = try converting(bound, to: start.fields.map(\.type))
    @Sendable func pull(_ frame: Frame, _ consume: BoundQuery.Consumer) throws {
      var (seen, rows): (Set<[SQLValue]>, [TableRow]) = ([], try start.run(frame))
      while true {
        rows = rows.filter { isAll || seen.insert($0.values).inserted }
        if rows.isEmpty { return }
        frame.cache[slot] = frame.observing(rows).map { TableRow($0.values) }
        for row in rows where try !consume(row) { return }
        rows = try step.run(frame)
      }
    }
    var query = BoundQuery(fields: start.fields) { frame in
      var all: [TableRow] = []
      try pull(frame) {
        all.append($0)
        return true
      }
      return all
    }
    query.pull = pull
    return query
  }

  func noteRecursiveUse(of table: CommonTable, at name: Syntax.Name) throws {
    guard recursiveUses.insert(table.slot).inserted else {
      throw SQLFailure(
        "the recursive reference to \"\(name.last)\" must not appear more than once",
        at: name.offset)
    }
  }

  func renamed(_ fields: [SQLType.Field], by alias: Syntax.Alias?) throws -> [SQLType.Field] {
    guard let alias else { return fields }
    guard alias.columns.count <= fields.count else {
      throw SQLFailure("\"\(alias.name)\" has only \(fields.count) columns", at: alias.offset)
    }
    return zip(alias.columns, fields).map { SQLType.Field($0, $1.type) }
      + fields.dropFirst(alias.columns.count)
  }

  /// Gives the type `text` to the columns that are string literals.
  func resolvingLiterals(in query: BoundQuery) throws -> BoundQuery {
    var query = query
    for index in query.fields.indices where query.fields[index].type.kind == .unknown {
      query.fields[index].type = SQLType(.text)
    }
    return query
  }

  func converting(_ query: BoundQuery, to types: [SQLType])
    throws -> BoundQuery
  {
    guard types.count == query.fields.count else {
      throw SQLFailure("expected \(types.count) columns, found \(query.fields.count)")
    }
    if types == query.fields.map(\.type) { return query }
    let slot = newSlot()
    let columns = try types.indices.map { index in
      try coerce(
        BoundExpression(slot: slot, index: index, query.fields[index].type), to: types[index],
        in: .implicit)
    }
    return BoundQuery(fields: zip(query.fields, types).map { SQLType.Field($0.name, $1) }) {
      frame in
      try query.run(frame).map { row in
        frame.rows[slot] = row
        return TableRow(try frame.values(of: columns), origins: row.origins)
      }
    }
  }

  private func values(_ syntax: [[Syntax.Expression]]) throws -> BoundQuery {
    guard syntax.allSatisfy({ $0.count == syntax[0].count }) else {
      throw SQLFailure("the lists of VALUES differ in length")
    }
    let columns = try syntax[0].indices.map { column in
      try unify(syntax.map { try bind($0[column]) })
    }
    let rows = syntax.indices.map { row in columns.map { $0[row] } }
    return BoundQuery(
      fields: columns.enumerated().map { SQLType.Field("column\($0 + 1)", $1[0].type) }
    ) { frame in
      try rows.map { TableRow(try frame.values(of: $0)) }
    }
  }

  private func combine(_ word: String, isAll: Bool, _ first: BoundQuery, _ second: BoundQuery)
    throws -> BoundQuery
  {
    guard first.fields.count == second.fields.count else {
      throw SQLFailure("the parts of \(word.uppercased()) differ in their columns")
    }
    let types = try zip(first.fields, second.fields).map { try commonType([$0.type, $1.type]) }
    guard word == "union" && isAll || types.allSatisfy(\.kind.isComparable) else {
      throw SQLFailure("the rows cannot be compared")
    }
    let (left, right) = (try converting(first, to: types), try converting(second, to: types))
    return BoundQuery(fields: left.fields) { frame in
      var rows = try left.run(frame) + (word == "union" ? right.run(frame) : [])
      var seen: Set<[SQLValue]> = []
      if !isAll { rows = rows.filter { seen.insert($0.values).inserted } }
      guard word != "union" else { return rows }
      var counts = Dictionary(
        try frame.observing(right.run(frame)).map { ($0.values, 1) }, uniquingKeysWith: +)
      return rows.filter { row in
        counts[row.values, default: 0] -= 1
        return (counts[row.values, default: 0] >= 0) == (word == "intersect")
      }
    }
  }
}

extension Syntax.Query {
  /// Whether it uses a recursive query in a place where PostgreSQL rejects that.
  fileprivate func hasMisplacedUse(of name: String) -> Bool {
    func isUse(_ source: Syntax.Source) -> Bool {
      if case .table(let table, _) = source { table.parts == [name] } else { false }
    }
    func uses(_ query: Syntax.Query) -> Bool {
      query.nodes.contains {
        if case .select(let select) = $0.body {
          select.from?.nodes.contains(where: isUse) == true
        } else {
          false
        }
      }
    }
    func uses(_ source: Syntax.Source) -> Bool {
      source.nodes.contains {
        if case .query(let query, _, _) = $0 { uses(query) } else { isUse($0) }
      }
    }
    return nodes.contains { query in
      switch query.body {
      case .set(let word, let isAll, let left, let right):
        return word == "except" && uses(right)
          || word != "union" && isAll && (uses(left) || uses(right))
      case .select(let select):
        let sources: [Syntax.Source] = select.from?.nodes ?? []
        let expressions: [Syntax.Expression] =
          select.items.map(\.expression) + [select.condition, select.having].compactMap(\.self)
        let hasAggregate: Bool = expressions.flatMap(\.nodes).contains {
          if case .call(let call) = $0.kind {
            call.window == nil && Overload.isAggregate(call.name)
          } else {
            false
          }
        }
        return expressions.flatMap(\.subqueries).contains(where: uses)
          || hasAggregate && sources.contains(where: isUse)
          || sources.contains { source in
            guard case .join(let join) = source else { return false }
            return [.left, .full].contains(join.kind) && uses(join.right)
              || [.right, .full].contains(join.kind) && uses(join.left)
          }
      default: return false
      }
    }
  }
}
