// Calls whose results cannot be computed, and the decisions that would depend on them.

import SQLSchema
import SQLSyntax
import SQLTypes

extension Binder {
  /// What a call of a function that is not supported gives.
  enum UnknownCalls {
    case refused
    /// An opaque value that depends on the arguments, as in a generated column.
    case immutable
    /// Another opaque value each time, as in a default.
    case volatile
  }

  private static let conditions: Set<String> = [
    "=", "<>", "<", "<=", ">", ">=", "@@", "@>", "<@", "&&", "?", "?|", "?&", "~", "~=",
  ]

  /// Binds a function or an operator with an opaque result. A NULL argument gives NULL, unless a built-in function takes it.
  func opaqueCall(_ name: String, _ arguments: [BoundExpression], isVolatile: Bool = false)
    -> BoundExpression
  {
    let kind: SQLType.Kind = Self.conditions.contains(name) ? .boolean : .uncomputed
    let isStrict: Bool = !Builtin.takesNull(name)
    usage.hasOpaqueCall = true
    if isVolatile { (volatileCalls, isImmutable) = (volatileCalls + 1, false) }
    return BoundExpression(SQLType(kind)) { frame in
      var values: [SQLValue] = try frame.values(of: arguments)
      if isStrict, values.contains(where: \.isNull) { return .null }
      if isVolatile { values.append(.integer(Int64(truncatingIfNeeded: frame.session.random()))) }
      return try frame.session.opaqueResult(of: name, values, as: kind)
    }
  }

  /// Returns nil unless a call that has failed to bind can have an opaque result instead.
  func unknownCall(_ name: String, _ operands: [Syntax.Expression]) throws -> BoundExpression? {
    // A built-in function with the wrong arguments is a mistake.
    guard unknownCalls != .refused, !schema.declared.mayWrite(function: name),
      schema.declared.functions[name] != nil || !Builtin.exists(name, argumentCount: operands.count)
    else { return nil }
    return opaqueCall(
      name, try operands.map { try bind($0) }, isVolatile: unknownCalls == .volatile)
  }
}

extension SQLSession {
  /// The result of a call with an opaque argument. A truth value is never opaque, because a decision follows from it.
  func opaqueResult(of name: String, _ values: [SQLValue], as kind: SQLType.Kind) throws -> SQLValue
  {
    guard kind == .boolean else { return SQLValue(opaqueResultOf: name, values) }
    guard name == "=" || name == "<>", values[0] == values[1] else { return try guess() }
    return .boolean(name == "=")
  }
}

extension DeclaredSchema {
  /// Whether a function of the schema, or one that it calls, could change rows. Its body need not be supported.
  package func mayWrite(function name: String) -> Bool {
    var (pending, seen): ([String], Set<String>) = ([name], [name])
    while let function = pending.popLast().flatMap({ functions[$0] }) {
      guard function.volatility == .volatile, !["c", "internal"].contains(function.language) else {
        continue
      }
      guard ["sql", "plpgsql"].contains(function.language), function.body != nil else {
        return true
      }
      let words: Set<String> = Set(function.names)
      guard
        words.isDisjoint(with: [
          "insert", "update", "delete", "merge", "truncate", "execute", "call",
        ])
      else { return true }
      pending += functions.keys.filter { other in
        words.contains(String(other.split(separator: ".").last ?? ""))
          && seen.insert(other).inserted
      }
    }
    return false
  }
}
