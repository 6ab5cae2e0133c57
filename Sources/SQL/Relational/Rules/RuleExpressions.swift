// The expressions whose values a rule's query can follow from state to state.

import SQLSyntax

extension Syntax.Expression {
  /// The functions whose results depend on their arguments alone.
  private static let pureFunctions: Set<String> = [
    "abs", "array_length", "btrim", "cardinality", "ceil", "ceiling", "char_length", "coalesce",
    "concat", "date_part", "date_trunc", "daterange", "extract", "floor", "greatest", "ifnull",
    "iif", "instr",
    "int4range", "int8range", "isempty", "jsonb_array_length", "jsonb_typeof", "least", "left",
    "length", "lower", "ltrim",
    "md5", "mod", "nullif", "num_nonnulls", "num_nulls", "octet_length", "power", "replace",
    "right", "round", "rtrim", "sign", "split_part", "sqrt", "starts_with", "substr", "substring",
    "trim", "trunc", "tsrange", "tstzrange", "typeof", "upper",
  ]
  /// PostgreSQL's functions that read the clock.
  private static let clocks: Set<String> = [
    "clock_timestamp", "now", "statement_timestamp", "transaction_timestamp",
  ]
  private static let aggregates: Set<String> = [
    "array_agg", "avg", "bool_and", "bool_or", "count", "every", "group_concat", "max", "min",
    "string_agg", "sum", "total",
  ]

  /// Whether its value depends on its operands alone.
  var isPure: Bool {
    switch kind {
    case .null, .boolean, .number, .string, .blob, .operation, .and, .or, .not, .isDistinct,
      .isNull, .isTruth, .cast, .choice, .array, .row, .element, .slice, .member, .collate:
      true
    case .quantified(_, _, let query): query == nil
    case .call(let call): Self.pureFunctions.contains(call.name) && call.window == nil
    default: false
    }
  }

  var readsClock: Bool { functionName.map(Self.clocks.contains) == true }

  var isAggregate: Bool {
    guard case .call(let call) = kind else { return false }
    return Self.aggregates.contains(call.name) && call.window == nil
  }

  /// Whether it reads no table, other than through its columns and its subqueries.
  var isRepeatable: Bool {
    guard case .call = kind else { return true }
    return isPure || isAggregate || readsClock
  }
}
