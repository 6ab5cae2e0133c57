// The names and the constants in a part of the tree, for code that needs them before, or without, binding it.

/// What some expressions, queries or instructions mention, in the order of the tree.
package struct Outline: Sendable, Hashable {
  /// A string literal.
  package struct Text: Sendable, Hashable {
    package let value: String
    /// The operator of which it is the right operand, and the column on the left.
    package let symbol: String
    package let column: String?
  }

  package struct Write: Sendable, Hashable {
    package let table: String
    package let kind: Syntax.Write.Kind
  }

  /// The columns that are read or written, without their qualifiers.
  package var columns: [String] = []
  package private(set) var tables: [String] = []
  package private(set) var writes: [Write] = []
  /// The functions, the types, and the sequences of `nextval` and its kin.
  package private(set) var objects: [String] = []
  /// Without their signs.
  package private(set) var numbers: [String] = []
  package private(set) var texts: [Text] = []
  /// Whether it has `IN` or `ANY`, and whether it has `<`, `<>` or one of their kin.
  package private(set) var hasList: Bool = false
  package private(set) var hasInequality: Bool = false
  /// Whether a query has a table in its `FROM`, and whether an error is raised.
  package private(set) var searches: Bool = false
  package private(set) var raises: Bool = false

  package init(_ expressions: [Syntax.Expression?] = []) {
    for case let expression? in expressions { add(expression) }
  }

  package static func + (left: Outline, right: Outline) -> Outline {
    var sum: Outline = left
    (sum.columns, sum.tables) = (left.columns + right.columns, left.tables + right.tables)
    (sum.writes, sum.objects) = (left.writes + right.writes, left.objects + right.objects)
    (sum.numbers, sum.texts) = (left.numbers + right.numbers, left.texts + right.texts)
    for flag in [\Outline.hasList, \.hasInequality, \.searches, \.raises] where right[keyPath: flag]
    {
      sum[keyPath: flag] = true
    }
    return sum
  }

  private mutating func add(
    _ expression: Syntax.Expression, after symbol: String = "", of column: String? = nil
  ) {
    let operands: [Syntax.Expression] = expression.operands
    switch expression.kind {
    case .column(let parts): columns += parts.suffix(1)
    case .number(let digits): numbers.append(String(digits.drop { $0 == "-" }))
    case .string(let value): texts.append(Text(value: value, symbol: symbol, column: column))
    case .cast(let type):
      objects.append(type.name)
      return add(operands[0], after: symbol, of: column)
    case .operation(let own) where operands.count == 2:
      hasInequality = hasInequality || ["<", "<=", ">", ">=", "<>"].contains(own)
      add(operands[0])
      return add(operands[1], after: own, of: operands[0].columnName)
    case .call(let call) where call.name == "like_escape":
      return add(operands[0], after: symbol, of: column)
    case .call(let call):
      objects.append(call.name)
      raises = raises || call.name == "raise"
      if call.name.hasSuffix("val"), case .string(let name)? = operands.first?.nodes.last?.kind {
        objects += [try? SQLParser.name(in: name)].compactMap(\.self)
      }
      for inner in call.order.map(\.expression) + [call.filter].compactMap(\.self) { add(inner) }
    case .member: hasList = true
    case .quantified(_, _, let query):
      hasList = true
      if let query { add(query) }
    case .subquery(let query), .exists(let query), .arrayOf(let query),
      .subqueryColumn(let query, _, _):
      add(query)
    default: break
    }
    for operand in operands { add(operand) }
  }

  package mutating func add(_ query: Syntax.Query) {
    tables += query.tableNames.map(\.text)
    if case .write(let write) = query.body {
      writes.append(Write(table: write.table.text, kind: write.kind))
      columns += ((write.columns ?? []) + write.assignments.map(\.column)).map(\.last)
      searches = searches || write.kind == .delete || write.from != nil
    } else {
      searches = searches || !query.tableNames.isEmpty
    }
    let (queries, expressions) = query.children
    for inner in queries { add(inner) }
    for expression in expressions { add(expression) }
  }

  package mutating func add(_ instruction: Syntax.Instruction) {
    var (expressions, inner): ([Syntax.Expression?], [Syntax.Instruction]) = ([], [])
    switch instruction {
    case .block(let declarations, let body):
      (expressions, inner) = (declarations.map(\.initialValue), body)
    case .assign(let name, let value):
      columns.append(name.last)
      expressions = [value]
    case .branch(let branches, let otherwise):
      (expressions, inner) = (branches.map(\.condition), branches.flatMap(\.body) + otherwise)
    case .query(let query, let names, _, _):
      columns += names.map(\.last)
      add(query)
    case .results(let query): add(query)
    case .loop(let query, _, let body):
      add(query)
      inner = body
    case .repeating(let condition, let body): (expressions, inner) = ([condition], body)
    case .attempt(let body, let handlers): inner = body + handlers.flatMap(\.body)
    case .raise(_, let arguments, let isError, _):
      (expressions, raises) = (arguments, raises || isError)
    case .result(let value): expressions = [value]
    case .nextResult(let value): expressions = [value]
    case .leave: break
    }
    for case let expression? in expressions { add(expression) }
    for part in inner { add(part) }
  }
}
