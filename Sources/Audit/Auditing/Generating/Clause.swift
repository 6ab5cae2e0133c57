// A condition or a term as the generator of rows needs it: its tree, with the names and constants in it.

import SQLSyntax

/// An expression on the rows of one table.
struct Clause: Sendable, Hashable {
  /// For messages, and for SQLite to evaluate.
  private(set) var text: String
  private(set) var syntax: Syntax.Expression
  let outline: Outline

  init(_ text: String, _ syntax: Syntax.Expression) {
    (self.text, self.syntax, outline) = (text, syntax, Outline([syntax]))
  }

  init(_ syntax: Syntax.Expression) { self.init(SQLDialect.postgres.text(syntax), syntax) }

  var isNotNull: Clause { inside(.isNull(false), "(\(text)) IS NOT NULL") }
  var negated: Clause { inside(.not, "NOT (\(text)\n)") }

  func has(truth: Bool) -> Clause { inside(.isTruth(truth), "(\(text)\n) IS \(truth)") }

  private func inside(_ kind: Syntax.Expression.Kind, _ text: String) -> Clause {
    var outer: Clause = self
    (outer.text, outer.syntax) = (text, Syntax.Expression(kind, [syntax]))
    return outer
  }

  static func == (left: Clause, right: Clause) -> Bool { left.text == right.text }

  func hash(into hasher: inout Hasher) { hasher.combine(text) }
}

extension [Clause] {
  var outline: Outline { reduce(Outline()) { $0 + $1.outline } }
}
