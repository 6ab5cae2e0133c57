// The result of translating an expression, and SQLite's limits on its size.

import SQLSyntax

/// An expression in SQLite's dialect, with the facts needed to combine it with others.
struct SQL {
  private(set) var syntax: Syntax.Expression
  var category: Category
  /// The value of a condition that is known at translation time.
  var truth: Bool?
  /// The elements of an ARRAY constructor.
  var elements: [SQL]?
  /// The column, if it is a plain reference.
  var column: OutputColumn?

  init(_ kind: Syntax.Expression.Kind, _ operands: [SQL] = [], _ category: Category = .unknown) {
    syntax = Syntax.Expression(kind, operands.map(\.syntax))
    self.category = category
  }

  init(call name: String, _ arguments: [SQL], _ category: Category = .unknown) {
    self.init(Syntax.Expression(call: name).kind, arguments, category)
  }

  init(_ left: SQL, _ symbol: String, _ right: SQL, _ category: Category) {
    self.init(.operation(symbol), [left, right], category)
  }

  init(string: String) throws {
    guard !string.utf8.contains(0) else { throw Unsupported("A string contains a NUL character.") }
    self.init(.string(string), [], .text)
  }

  init(truth: Bool) {
    self.init(.number(truth ? "1" : "0"), [], .boolean)
    self.truth = truth
  }

  /// The value of a string literal.
  var string: String? { if case .string(let value) = syntax.kind { value } else { nil } }
  /// The text of a numeric literal. It is empty for any other expression.
  var digits: String { if case .number(let digits) = syntax.kind { digits } else { "" } }
  var isNow: Bool { syntax.functionName == "current_timestamp" }
  /// The condition of a WHERE clause, unless it is always true.
  var filter: Syntax.Expression? { truth == true ? nil : syntax }

  func typed(_ category: Category) -> SQL {
    var result = self
    result.category = category
    return result
  }

  func cast(to type: String, _ category: Category) -> SQL {
    SQL(.cast(Syntax.TypeName(name: type)), [self], category)
  }

  func and(_ other: SQL) -> SQL { joined(.and, other, neutral: true) }
  func or(_ other: SQL) -> SQL { joined(.or, other, neutral: false) }

  private func joined(_ kind: Syntax.Expression.Kind, _ other: SQL, neutral: Bool) -> SQL {
    if truth == neutral || other.truth == !neutral { return other }
    if truth == !neutral || other.truth == neutral { return self }
    var result = SQL(kind, [self, other], .boolean)
    switch (kind, syntax.kind) {
    case (.and, .and), (.or, .or): result.syntax.operands = syntax.operands + [other.syntax]
    default: break
    }
    return result
  }

  var negated: SQL { truth.map { SQL(truth: !$0) } ?? SQL(.not, [self], .boolean) }

  /// A condition that holds if this one is false or NULL.
  var isNotTrue: SQL {
    truth == nil ? SQL(call: "coalesce", [self, SQL(truth: false)]).negated : negated
  }

  /// Returns the expression unless it exceeds SQLite's limits.
  func checked() throws -> SQL {
    guard syntax.depth <= deepest else { throw Unsupported.tooComplex }
    return self
  }
}

/// SQLite's parser stack has 100 entries. The enclosing statement needs the others.
private let deepest: Int = 72

extension Syntax.Expression {
  /// An upper estimate of the entries that it needs on SQLite's parser stack.
  fileprivate var depth: Int {
    let inner: [Int] = operands.map(\.depth)
    switch kind {
    case .subquery(let query), .exists(let query), .quantified(_, _, let query?):
      return 6 + inner.reduce(query.depth, max)
    // A long chain counts too, because SQLite limits the height of an expression to 1,000.
    case .operation where inner.count == 2, .and, .or:
      return inner.dropFirst().reduce(inner[0] + 1) { max($0, $1 + 3) } + inner.count / 8
    default: return inner.max().map { $0 + 6 } ?? 0
    }
  }
}

extension Syntax.Query {
  fileprivate var depth: Int {
    if case .set(_, _, let left, let right) = body { return max(left.depth, right.depth) }
    let inner: [Int] = children.queries.map { $0.depth + 3 } + children.expressions.map(\.depth)
    return 6 + inner.reduce(0, max)
  }

  /// Returns the query unless it exceeds SQLite's limits.
  func checked() throws -> Syntax.Query {
    guard depth <= deepest else { throw Unsupported.tooComplex }
    return self
  }
}
