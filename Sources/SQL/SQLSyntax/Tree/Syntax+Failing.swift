// Which expressions are known to have a value for every row.

extension Syntax.Expression {
  private static let totalOperators: Set<String> = [
    "=", "<>", "<", "<=", ">", ">=", "||", "->", "->>", "#>", "#>>", "@>", "<@", "?", "&&",
  ]
  private static let patternOperators: Set<String> = [
    "~~", "~~*", "!~~", "!~~*", "~", "~*", "!~", "!~*",
  ]
  private static let totalFunctions: Set<String> = [
    "btrim", "cardinality", "char_length", "coalesce", "concat", "date", "date_trunc", "greatest",
    "jsonb_typeof", "least", "left", "length", "lower", "ltrim", "md5", "nullif", "num_nonnulls",
    "replace", "reverse", "right", "rtrim", "setweight", "to_tsvector", "upper",
  ]

  /// False only if no row can make it raise an error.
  package var canFail: Bool {
    guard !isConstant else { return false }
    let isTotal: Bool =
      switch kind {
      case .column, .and, .or, .not, .isDistinct, .isNull, .isTruth, .choice, .member, .collate,
        .element:
        true
      case .operation(let symbol), .quantified(let symbol, _, nil):
        Self.totalOperators.contains(symbol)
          || Self.patternOperators.contains(symbol) && operands.last?.isConstant == true
      case .call(let call): Self.totalFunctions.contains(call.name)
      case .cast(let type): ["text", "varchar"].contains(type.name) && !type.isArray
      default: false
      }
    return !isTotal || operands.contains(where: \.canFail)
  }

  private var isConstant: Bool { Outline([self]).columns.isEmpty }
}
