// Resolves names and types. This file has the scopes. The kinds of expression and statement are in the extensions.

import SQLSyntax
import SQLTypes

/// Binds the statements of one transaction, trigger, function or constraint.
final class Binder {
  /// A table, subquery or function in `FROM`. Its current row is in a slot of the frame.
  struct Relation {
    let name: String
    let slot: Int
    let fields: [SQLType.Field]
    var table: Int?
  }

  /// The names that one level of a query defines.
  final class Scope {
    let parent: Scope?
    var relations: [Relation] = []
    /// The columns of `*`, which are also those that need no qualifier.
    var visible: [(relation: Relation, index: Int)] = []
    var commonTables: [String: CommonTable] = [:]
    /// Nil while aggregates and window functions are not allowed.
    var grouping: Grouping?
    /// In the `RETURNING` of an insert, the slot of the row that `ON CONFLICT` has updated.
    var replacedRowSlot: Int?

    init(parent: Scope?) { self.parent = parent }
  }

  struct Reference {
    let slot: Int
    let column: Int
    let offset: Int
    /// Whether it is inside an aggregate or an expression of `GROUP BY`.
    var isGrouped = false
  }

  let schema: DatabaseSchema
  var scope = Scope(parent: nil)
  /// Parameters, or the variables of PL/pgSQL. A later one hides an earlier one of the same name.
  var variables: [SQLType.Field] = []
  /// Whether variables are written without a colon.
  var isProcedural = false
  /// Whether it binds the text of a transaction, and not that of the schema.
  var bindsTransaction: Bool = false
  /// Whether it binds a query on its own. Its plan then need not resemble PostgreSQL's, because it takes no locks.
  var bindsLoneQuery: Bool = false
  /// The tables that are written if a `WHERE` finds a row, by the offset of that condition.
  var writingSearches: [Int: Condition.Tables] = [:]
  /// The byte of the schema that defines the function or the trigger, and the trigger's table.
  var routine: Int?
  var triggerTable: Int?
  /// The procedure that the current `CALL` names.
  var procedure: (name: String, function: Syntax.Function)?
  /// The variables that the routine has assigned so far.
  var assignedVariables: Set<Int> = []
  /// The slots of the tables that are updated or deleted from.
  var targetSlots: Set<Int> = []
  /// For the slot of each table.
  private(set) var usedColumns: [Int: UsedColumns] = [:]
  /// By slot, the conditions of `WHERE` that depend only on that table's row.
  var rowFilters: [Int: RowFilter] = [:]
  /// The slots of the functions in `FROM` that return one value. Their alias stands for that value, and not for a row.
  var scalarSlots: Set<Int> = []
  /// The values of the variables that are the same in each call of a trigger, by position.
  var constants: [Int: SQLValue] = [:]
  /// The number of a function's parameters, and the type of its `RETURN`.
  var (parameterCount, resultType): (Int, SQLType) = (0, SQLType(.void))
  /// The query depth at which an expression is evaluated only once in its statement, if there is one.
  var singleRowDepth: Int?
  /// The uses of tables so far, including those in functions.
  var tableUses: Int = 0
  /// The calls so far of volatile functions that use tables. They see the changes of the running statement.
  var currentReads: Int = 0
  private(set) var slotCount = 0
  /// Every use of a column so far.
  var references: [Reference] = []
  var volatileCalls = 0
  /// The calls so far that can have another result later: those of the clock, of chance and of the user's functions.
  var unsteadyCalls: Int = 0
  /// The calls that run for each row, so far. A subquery counts as many.
  var cost = 0
  /// False once an expression depends on more than one row.
  var isImmutable = true
  var planFailure: SQLFailure?
  /// The tables that are read other than by their primary key.
  var scannedTables: [Int] = []
  var usage: Usage = Usage()
  /// The stored columns behind the result columns of views and subqueries, by their names.
  var resultOrigins: [String: [ColumnPlace]] = [:]
  /// What a call of a function that is not supported gives. It is an error anywhere but in a column's definition.
  var unknownCalls: UnknownCalls = .refused
  /// The position of each parameter. A statement of a log can have many thousands.
  private(set) var parameterPositions: [String: Int] = [:]
  /// Whether a statement locks rows without writing them, or takes an advisory lock.
  var takesLocks: Bool = false
  /// The policy of each clause `FOR UPDATE` or `FOR SHARE` so far.
  var rowLockPolicies: [WaitPolicy] = []
  /// The number of queries, and of views, domains and functions, around the current expression.
  var (queryDepth, definitionDepth) = (0, 0)
  /// The slots of the recursive queries that have referred to themselves.
  var recursiveUses: Set<Int> = []
  /// The positions of a function's output parameters among its variables.
  var outputVariables: Range<Int> = 0..<0
  var returnsSet: Bool = false
  /// The number of loops of PL/pgSQL around the current statement.
  var loopDepth: Int = 0
  /// Evaluates constant expressions.
  private(set) lazy var scratch = Frame(SQLSession(schema), slots: 0)

  init(_ schema: DatabaseSchema) { self.schema = schema }

  /// For one statement, whose only variables are its parameters.
  convenience init(_ schema: DatabaseSchema, parameters: [SQLType.Field]) {
    self.init(schema)
    variables = parameters
    parameterPositions = Dictionary(zip(parameters.map(\.name), 0...)) { $1 }
  }

  func newSlot() -> Int {
    slotCount += 1
    return slotCount - 1
  }

  /// Runs `body` in a new scope.
  func within<Result>(_ parent: Scope?, _ body: () throws -> Result) rethrows -> Result {
    let outer = scope
    scope = Scope(parent: parent)
    defer { scope = outer }
    return try body()
  }

  func statement(_ query: Syntax.Query) throws -> BoundStatement {
    planFailure = nil
    let (outerDepth, earlierReads, earlierWrites): (Int?, Int, Int) = (
      singleRowDepth, currentReads, usage.tableWrites.count
    )
    defer { singleRowDepth = outerDepth }
    singleRowDepth = Self.hasSingleRow(query) ? queryDepth + 1 : nil
    let earlierLocks: Int = rowLockPolicies.count
    let bound = try resolvingLiterals(in: bind(query))
    guard
      singleRowDepth != nil || currentReads == earlierReads
        || usage.tableWrites.count == earlierWrites
    else {
      throw SQLFailure.unsupported(
        "a write that calls a function that reads tables and is not STABLE", at: query.offset)
    }
    let writes: Bool = usage.tableWrites.count > earlierWrites
    return BoundStatement(
      query: bound, planFailure: planFailure, offset: query.offset, isInSchema: isInSchema,
      waitPolicy: rowLockPolicies[earlierLocks...].last ?? (writes ? .wait : nil))
  }

  // MARK: Relations

  func add(table: Int, alias: String?) -> Relation {
    let model = schema.tables[table]
    let name = alias ?? String(model.name.split(separator: ".").last ?? "")
    return add(Relation(name: name, slot: newSlot(), fields: model.fields, table: table))
  }

  @discardableResult func add(_ relation: Relation) -> Relation {
    if let table = relation.table {
      tableUses += 1
      usage.add(table: table)
      usedColumns[relation.slot] =
        usedColumns[relation.slot] ?? UsedColumns(of: schema.tables[table])
    }
    scope.relations.append(relation)
    scope.visible += relation.fields.indices.map { (relation, $0) }
    return relation
  }

  var scopes: some Sequence<Scope> { sequence(first: scope, next: \.parent) }

  /// Returns the relation that `table` or `schema.table` names.
  func relation(named parts: [String], at offset: Int) throws -> Relation? {
    let qualified = Syntax.Name(parts: parts, offset: offset).text
    for scope in scopes {
      let found = scope.relations.filter { relation in
        relation.name == parts.last
          && (parts.count == 1 || relation.table.map { schema.tables[$0].name } == qualified)
      }
      if found.count > 1 {
        throw SQLFailure("table reference \"\(qualified)\" is ambiguous", at: offset)
      }
      if let first = found.first { return first }
    }
    return nil
  }

  // MARK: Columns and variables

  func reference(to index: Int, of relation: Relation, at offset: Int) -> BoundExpression {
    references.append(Reference(slot: relation.slot, column: index, offset: offset))
    if let table = relation.table { usage.columns.insert(ColumnPlace(table: table, column: index)) }
    usedColumns[relation.slot]?.add(index)
    var bound = BoundExpression(slot: relation.slot, index: index, relation.fields[index].type)
    bound.offset = offset
    return bound
  }

  /// The stored columns behind the references since some position, other than those inside subqueries and aggregates.
  func origins(from first: Int) -> [ColumnPlace] {
    references[first...].filter { !$0.isGrouped }.flatMap { own -> [ColumnPlace] in
      guard let relation = scopes.lazy.flatMap(\.relations).first(where: { $0.slot == own.slot })
      else { return [] }
      return relation.table.map { [ColumnPlace(table: $0, column: own.column)] }
        ?? resultOrigins[relation.fields[own.column].name] ?? []
    }
  }

  /// Returns the column that a name means, if there is one.
  func findColumn(_ parts: [String], at offset: Int) throws -> (relation: Relation, index: Int)? {
    var levels = scopes.map(\.visible)
    if parts.count > 1 {
      guard let relation = try relation(named: parts.dropLast(), at: offset) else { return nil }
      levels = [relation.fields.indices.map { (relation, $0) }]
    }
    for level in levels {
      let found = level.filter { $0.relation.fields[$0.index].name == parts.last }
      if found.count > 1 { throw Self.ambiguous(parts, at: offset) }
      if let first = found.first { return first }
    }
    return nil
  }

  static func ambiguous(_ parts: [String], at offset: Int) -> SQLFailure {
    SQLFailure("column reference \"\(parts.joined(separator: "."))\" is ambiguous", at: offset)
  }

  /// Resolves a column, a variable of PL/pgSQL or a whole row.
  func name(_ parts: [String], at offset: Int) throws -> BoundExpression {
    let variable = isProcedural ? variable(parts) : nil
    if let (relation, index) = try findColumn(parts, at: offset) {
      guard variable == nil else { throw Self.ambiguous(parts, at: offset) }
      return reference(to: index, of: relation, at: offset)
    }
    if let variable { return variable }
    if isProcedural, parts.count == 2, let whole = self.variable([parts[0]]),
      schema.attributes(of: whole.type) != nil
    {
      return try field(parts[1], of: whole)
    }
    if let relation = try relation(named: parts, at: offset) {
      let columns = relation.fields.indices.map { reference(to: $0, of: relation, at: offset) }
      if scalarSlots.contains(relation.slot) { return columns[0] }
      return BoundExpression(SQLType(.record(relation.fields))) { frame in
        frame.rows[relation.slot].isPadding ? .null : .list(try frame.values(of: columns))
      }
    }
    if ["xmin", "xmax", "ctid", "tableoid"].contains(parts.last)
      || isProcedural && ["sqlerrm", "sqlstate"].contains(parts[0])
      || !isProcedural && ["old", "new"].contains(parts[0])
    {
      throw SQLFailure.unsupported(parts.joined(separator: "."), at: offset)
    }
    let known = scopes.flatMap(\.relations).flatMap { relation in
      relation.fields.map { parts.count > 1 ? "\(relation.name).\($0.name)" : $0.name }
    }
    throw SQLFailure.missing(
      "column", parts.suffix(2).joined(separator: "."), among: known, at: offset)
  }

  /// Returns the position of a variable, and of its field if the name has two parts.
  func findVariable(_ parts: [String]) -> (index: Int, field: Int?, type: SQLType)? {
    let numbered: Int? = (0..<parameterCount).first { parts[0] == "$\($0 + 1)" }.map {
      $0 + Procedure.statusVariables.count
    }
    guard
      let index = numbered ?? parameterPositions[parts[0]]
        ?? variables.lastIndex(where: { $0.name == parts[0] })
    else {
      return nil
    }
    if parts.count == 1 { return (index, nil, variables[index].type) }
    guard parts.count == 2, case .record(let fields) = variables[index].type.kind,
      let field = fields.firstIndex(where: { $0.name == parts[1] })
    else { return nil }
    return (index, field, fields[field].type)
  }

  func variable(_ parts: [String]) -> BoundExpression? {
    guard let (index, field, type) = findVariable(parts) else { return nil }
    if let value = constants[index] { return BoundExpression(constant: value, type) }
    guard let field else {
      var whole = BoundExpression(type) { $0.variables[index] }
      whole.isArgument =
        index < Procedure.statusVariables.count + parameterCount
        && !assignedVariables.contains(index)
      if !isProcedural { whole.parameter = index }
      return whole
    }
    var bound = BoundExpression(type) {
      $0.variables[index].isNull ? .null : $0.variables[index].list[field]
    }
    if let triggerTable, ["new", "old"].contains(parts[0]) {
      bound.triggerField = ColumnPlace(table: triggerTable, column: field)
    }
    return bound
  }
}
