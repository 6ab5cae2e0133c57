// Subscripts of arrays and of `jsonb`.

import SQLSyntax
import SQLTypes

extension Binder {
  /// `array[i]` or `array[i:j]`.
  func part(_ operands: [Syntax.Expression]) throws -> BoundExpression {
    let array = try bind(operands[0])
    if array.type.kind == .jsonb, operands.count == 2 {
      return try apply("jsonb_extract_path", [array, key(operands[1])])
    }
    guard let element = array.type.element else {
      throw SQLFailure.unsupported("a subscript of the type \(array.type)")
    }
    let all =
      [array] + (try operands.dropFirst().map { try bind($0, as: .integer, in: .assignment) })
    // The subscripts of `TG_ARGV` start at 0.
    let first = if case .column(["tg_argv"]) = operands[0].kind, isProcedural { 0 } else { 1 }
    return try folding(all.count == 2 ? element : array.type, all) { frame in
      let values = try frame.values(of: all)
      if values.contains(where: \.isNull) { return .null }
      let (lower, upper) = (
        Int(values[1].integer) - first, Int(values[values.count - 1].integer) - first
      )
      let part = values[0].list.prefix(max(0, upper + 1)).dropFirst(max(0, lower))
      return values.count == 2 ? part.first ?? .null : .list(Array(part))
    }
  }

  /// `SET column[subscript] = value`.
  func replacing(_ operands: [Syntax.Expression]) throws -> BoundExpression {
    let whole = try bind(operands[0])
    if whole.type.kind == .jsonb {
      let all = try [whole, bind(operands[1], as: .jsonb)] + operands[2...].map(key)
      return BoundExpression(SQLType(.jsonb)) { frame in
        let values = try frame.values(of: all)
        return try values[0].assigning(values[1], at: values[2...])
      }
    }
    guard let element = whole.type.element, operands.count == 3 else {
      throw SQLFailure.unsupported("this subscript of the type \(whole.type)")
    }
    let all = try [
      whole, bind(operands[1], as: element.kind, in: .assignment),
      bind(operands[2], as: .integer, in: .assignment),
    ]
    return BoundExpression(SQLType(whole.type.kind)) { frame in
      let values = try frame.values(of: all)
      guard !values[2].isNull else { throw SQLFailure("an array subscript must not be null") }
      var (list, position) = (values[0].list, try Builtin.limited(values[2].integer))
      guard position == 1 || position > 1 && !list.isEmpty else {
        throw SQLFailure.unsupported("an array whose first subscript is not 1")
      }
      list += repeatElement(.null, count: max(0, position - list.count))
      list[position - 1] = values[1]
      return .list(list)
    }
  }

  /// Returns a subscript of `jsonb` as a step of a path.
  private func key(_ syntax: Syntax.Expression) throws -> BoundExpression {
    let bound = try bind(syntax)
    let isPosition: Bool = bound.type.kind.converts(to: .integer, in: .implicit)
    return try coerce(bound, to: SQLType(.text), in: isPosition ? .explicit : .implicit)
  }
}
