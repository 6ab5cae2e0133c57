// Literals, conversions and calls.

import SQLSyntax
import SQLTypes

extension Binder {
  func bind(_ expression: Syntax.Expression, allowsSet: Bool = false) throws -> BoundExpression {
    let (firstReference, earlierCalls) = (references.count, volatileCalls)
    var bound = try SQLFailure.locating(at: expression.offset) { try node(expression) }
    guard allowsSet || !bound.isSet else {
      throw SQLFailure.unsupported("a set-returning function in this place", at: expression.offset)
    }
    (bound.offset, bound.isVolatile) = (expression.offset, volatileCalls > earlierCalls)
    bound.slots = Set(references[firstReference...].map(\.slot)).sorted()
    if let groups = scope.grouping?.fingerprints, !groups.isEmpty,
      groups.contains(try fingerprint(expression))
    {
      markGrouped(from: firstReference)
    }
    return bound
  }

  func bind(
    _ expression: Syntax.Expression, as kind: SQLType.Kind, in context: CastContext = .implicit
  ) throws -> BoundExpression {
    try coerce(bind(expression), to: SQLType(kind), in: context)
  }

  private func node(_ expression: Syntax.Expression) throws -> BoundExpression {
    let (operands, offset) = (expression.operands, expression.offset)
    switch expression.kind {
    case .null: return BoundExpression(constant: .null, SQLType(.unknown))
    case .boolean(let truth): return BoundExpression(constant: .boolean(truth), SQLType(.boolean))
    case .string(let text): return BoundExpression(constant: .text(text), SQLType(.unknown))
    case .number(let digits):
      let kind: SQLType.Kind =
        Int32(digits) != nil ? .integer : Int64(digits) != nil ? .bigint : .numeric
      return BoundExpression(constant: try kind.value(from: digits), SQLType(kind))
    case .defaultValue: throw SQLFailure("DEFAULT is not allowed here")
    case .parameter(let name):
      guard let parameter = variable([isProcedural ? ":" + name : name]) else {
        throw SQLFailure.missing(
          "parameter or earlier result column", name, among: variables.map(\.name), at: offset)
      }
      return parameter
    case .star([]): throw SQLFailure("* is not allowed here")
    case .column(let parts), .star(let parts): return try name(parts, at: offset)
    case .cast(let name): return try cast(operands[0], to: name)
    case .call(let call):
      do { return try self.call(call, expression) } catch {
        guard let opaque = try unknownCall(call.name, operands) else { throw error }
        return opaque
      }
    case .replacing: return try replacing(operands)
    case .subqueryColumn(let query, let index, let count):
      return try scalar(query, column: index, of: count)
    case .operation(let symbol) where operands.count == 2:
      if let test = try insertionTest(symbol, operands) { return test }
      let first = references.count
      let bound = try compare(symbol, columns(of: operands[0]), columns(of: operands[1]))
      if ["<", "<=", ">", ">="].contains(symbol) {
        usage.rangedColumns.formUnion(origins(from: first))
      }
      return bound
    case .operation(let symbol): return try apply(symbol, [bind(operands[0])])
    case .and: return try logic(operands, decidedBy: false) { try bind($0, as: .boolean) }
    case .or: return try logic(operands, decidedBy: true) { try bind($0, as: .boolean) }
    case .not:
      return try transform(bind(operands[0], as: .boolean)) {
        $0.isNull ? .null : .boolean(!$0.isTrue)
      }
    case .isTruth(let truth):
      return try transform(bind(operands[0], as: .boolean)) { .boolean($0 == .boolean(truth)) }
    case .isNull(let isNull):
      return try nullTest(bind(operands[0]), isNull: isNull)
        .logged(as: condition(.equality, expression))
    case .isDistinct:
      return try distinctness(columns(of: operands[0]), columns(of: operands[1]))
        .logged(as: condition(.equality, expression))
    case .choice(let hasSubject): return try choice(operands, hasSubject: hasSubject)
    case .array: return try array(operands, of: nil)
    case .row: return try row(operands)
    case .field(let name): return try field(name, of: bind(operands[0]))
    case .element, .slice: return try part(operands)
    case .member: return try membership(operands[0], in: operands.dropFirst())
    case .quantified(let symbol, let isAll, let query):
      return try quantified(symbol, isAll: isAll, operands, query)
    case .subquery(let query): return try scalar(query)
    case .exists(let query): return try existence(query)
    case .arrayOf(let query): return try array(of: query)
    case .collate(let name): throw SQLFailure.unsupported("the collation \"\(name)\"")
    case .blob: throw SQLFailure.unsupported("a hexadecimal literal")
    case .unparsed(let failure): throw failure
    }
  }

  /// Creates an expression, and evaluates it at once if its operands are constant.
  func folding(
    _ type: SQLType, _ operands: [BoundExpression], _ evaluate: @escaping BoundExpression.Evaluation
  ) throws -> BoundExpression {
    var bound = BoundExpression(type, evaluate)
    if operands.allSatisfy({ $0.constant != nil }) {
      do {
        bound = BoundExpression(constant: try evaluate(scratch), type)
      } catch let failure as SQLFailure where failure.kind == .error {
        planFailure = planFailure ?? failure
      }
    }
    (bound.slots, bound.isVolatile) = (
      operands.flatMap(\.slots), operands.contains(where: \.isVolatile)
    )
    bound.offset = operands.first?.offset ?? 0
    return bound
  }

  func transform(
    _ operand: BoundExpression, to type: SQLType = SQLType(.boolean),
    _ body: @escaping @Sendable (SQLValue) throws -> SQLValue
  ) throws -> BoundExpression {
    let evaluate = operand.evaluate
    return try folding(type, [operand]) { try body(evaluate($0)) }
  }

  // MARK: Conversions

  func coerce(_ bound: BoundExpression, to target: SQLType, in context: CastContext) throws
    -> BoundExpression
  {
    let source = bound.type
    if source == target { return bound }
    if source.kind == .unknown, let index = bound.parameter, usage.inferredTypes[index] == nil {
      usage.inferredTypes[index] = target.kind
    }
    if let packed = try composite(bound, as: target) { return packed }
    return try SQLFailure.locating(at: bound.offset) {
      var result = bound
      let isNull = source.kind == .unknown && bound.constant?.isNull == true
      guard isNull || source.kind.converts(to: target.kind, in: context) else {
        throw SQLFailure(
          context == .explicit
            ? "cannot cast type \(source) to \(target)" : "expected type \(target), found \(source)"
        )
      }
      let plain = SQLType(target.kind)
      if source.kind == .unknown, let literal = bound.constant {
        result = BoundExpression(
          constant: try target.kind.converted(literal, from: .unknown), plain)
      } else if source.kind == target.kind || source.kind == .varchar && target.kind == .text {
        // A column stays recognizable, and retains the modifiers that say how it is stored.
        (result.type.kind, result.type.domain) = (target.kind, nil)
        if source.kind != target.kind { result.type.precision = nil }
      } else if source.kind.isOpaque, target.kind == .boolean {
        result = BoundExpression(plain) {
          try bound.evaluate($0).isNull ? .null : $0.session.guess()
        }
      } else {
        result = try transform(bound, to: plain) {
          try target.kind.converted($0, from: source.kind)
        }
      }
      if target.precision != nil {
        result = try transform(result, to: target) {
          try target.fitted($0, truncates: context == .explicit)
        }
      }
      result.offset = bound.offset
      return try checkingDomain(of: target, result)
    }
  }

  private func checkingDomain(of type: SQLType, _ value: BoundExpression) throws -> BoundExpression
  {
    guard let name = type.domain, let domain = schema.domains[name] else { return value }
    var base = type
    base.domain = nil
    let (slot, isNotNull, saved) = (newSlot(), domain.column.isNotNull, (isProcedural, references))
    isProcedural = false
    defer { (isProcedural, references) = saved }
    let checks: [BoundExpression] = try within(nil) {
      add(Relation(name: "", slot: slot, fields: [SQLType.Field("value", base)]))
      return try domain.checks.map { check in
        guard let condition = check.condition else {
          throw SQLFailure("a domain can only have CHECK constraints")
        }
        return try nestedDefinition { try bind(condition, as: .boolean) }
      }
    }
    var checked = BoundExpression(type) { frame in
      let result = try value.evaluate(frame)
      frame.rows[slot] = TableRow([result])
      if isNotNull && result.isNull {
        throw SQLFailure("domain \(name) does not allow null values", condition: .notNull)
      }
      if try frame.values(of: checks).contains(.boolean(false)) {
        throw SQLFailure(
          "value for domain \(name) violates a check constraint", condition: .check,
          cause: .constraint)
      }
      return result
    }
    (checked.slots, checked.isVolatile, checked.offset) = (
      value.slots, value.isVolatile, value.offset
    )
    return checked
  }

  /// Binds a part of the schema, such as a view. A definition that uses itself is an error.
  func nestedDefinition<Result>(_ body: () throws -> Result) throws -> Result {
    definitionDepth += 1
    defer { definitionDepth -= 1 }
    guard definitionDepth <= 8 else {
      throw SQLFailure.unsupported("nesting of more than 8 views, domains or functions")
    }
    do { return try body() } catch var failure as SQLFailure {
      // The position is in the schema's text.
      failure.offset = nil
      throw failure
    }
  }

  private func cast(_ operand: Syntax.Expression, to name: Syntax.TypeName) throws
    -> BoundExpression
  {
    // `nextval` and its kin take the name of a sequence.
    if name.name == "regclass", case .string = operand.kind { return try bind(operand) }
    let type = try schema.type(named: name)
    if schema.declared.types[name.name] != nil || schema.attributes(of: type.element ?? type) != nil
    {
      usage.objects.insert(name.name)
    }
    if case .array = operand.kind, let element = type.element {
      return try coerce(array(operand.operands, of: element), to: type, in: .explicit)
    }
    return try coerce(bind(operand), to: type, in: .explicit)
  }

  /// Converts expressions to their common type.
  func unify(_ all: [BoundExpression]) throws -> [BoundExpression] {
    let type = try commonType(all.map(\.type))
    return try all.map { try coerce($0, to: type, in: .implicit) }.map { bound in
      var bound = bound
      bound.type = type
      return bound
    }
  }

  func commonType(_ types: [SQLType]) throws -> SQLType {
    if types[0].kind != .unknown, types.allSatisfy({ $0 == types[0] }) { return types[0] }
    guard let kind = SQLType.Kind.common(of: types.map(\.kind)) else {
      let known = types.map(\.kind).filter { $0 != .unknown }
      throw SQLFailure(
        "the types \(known[0]) and \(known.last { $0 != known[0] } ?? known[0]) cannot be matched")
    }
    return SQLType(kind)
  }

  // MARK: Calls

  private func call(_ call: Syntax.Call, _ expression: Syntax.Expression) throws -> BoundExpression
  {
    let operands = expression.operands
    if call.window != nil { return try window(call, operands) }
    if Overload.isAggregate(call.name) { return try aggregate(call, operands) }
    guard !call.isDistinct, call.order.isEmpty, call.filter == nil else {
      throw SQLFailure("the aggregate \(call.name) does not exist or is not supported")
    }
    if let bound = try userCall(call, operands) { return bound }
    guard call.argumentNames.isEmpty else {
      throw SQLFailure.unsupported("a named argument of \(call.name)")
    }
    usage.builtins.insert(call.name)
    switch call.name {
    case _ where Builtin.hasOpaqueResult(call.name):
      return opaqueCall(call.name, try operands.map { try bind($0) })
    case _ where Self.tableFunctions.contains(call.name):
      throw SQLFailure.unsupported("\(call.name) outside FROM")
    case "coalesce" where !operands.isEmpty:
      var bound = try firstPresent(operands)
      // A trigger for several events names its row by `coalesce(NEW.id, OLD.id)`.
      let fields = operands.map { operand -> ColumnPlace? in
        if triggerTable != nil, case .column(let parts) = operand.kind {
          variable(parts)?.triggerField
        } else {
          nil
        }
      }
      bound.triggerField = Set(fields).count == 1 ? fields[0] : nil
      return bound
    case "nullif" where operands.count == 2:
      return try nullIfEqual(bind(operands[0]), bind(operands[1]))
    case "greatest" where !operands.isEmpty, "least" where !operands.isEmpty:
      return try extreme(operands, sign: call.name == "least" ? -1 : 1)
    case let name where name.hasPrefix("pg_") && name.contains("_advisory_"): takesLocks = true
    case "nextval", "setval", "currval":
      var name: String = ""
      if let first = operands.first, case .text(let text)? = try bind(first).constant {
        name = try schema.sequence(named: SQLParser.name(in: text)).name
        usage.objects.insert(name)
      }
      if call.name != "currval" { usage.sequences.insert(name) }
      guard call.name == "nextval", !name.isEmpty else { break }
      // The built-in function would parse the name for each row.
      var bound: BoundExpression = try apply(call.name, operands.map { try bind($0) })
      bound.evaluate = { [name] in .integer(try $0.session.nextValue(ofSequence: name)) }
      return bound
    case "timezone" where operands.count == 2:
      // A zone that is not supported is refused even if no row reaches the call.
      let zone = try bind(operands[0])
      if zone.constant != nil {
        _ = try apply(
          call.name, [zone, BoundExpression(constant: .integer(0), SQLType(.timestamp))])
      }
    default: break
    }
    return try apply(call.name, operands.map { try bind($0) })
  }

  /// Chooses a function or an operator, and converts the arguments to its parameters.
  func resolve(_ name: String, _ given: [BoundExpression]) throws -> (Overload, [BoundExpression]) {
    let overload = try Overload(name, given.map(\.type.kind))
    return (
      overload,
      try zip(given, overload.arguments).map { try coerce($0, to: SQLType($1), in: .implicit) }
    )
  }

  func apply(_ name: String, _ given: [BoundExpression]) throws -> BoundExpression {
    if let result = try applyToComposites(name, given) { return result }
    if given.contains(where: \.type.kind.isOpaque) {
      return opaqueCall(name, given)
    }
    let (overload, arguments) = try resolve(name, given)
    let (traits, body, kinds) = (overload.builtin.traits, overload.builtin.body, overload.arguments)
    let (type, isStrict) = (SQLType(overload.result), !traits.contains(.takesNull))
    if isStrict, !traits.contains(.set), arguments.contains(where: { $0.constant?.isNull == true })
    {
      return BoundExpression(constant: .null, type)
    }
    let operands = arguments.map(\.evaluate)
    let logged: Condition? = type.kind == .boolean && given.count == 2 ? test(name, given) : nil
    var evaluate: BoundExpression.Evaluation = { frame in
      let values = try operands.map { try $0(frame) }
      if isStrict, values.contains(where: \.isNull) { return .null }
      if values.contains(where: \.isOpaque) {
        return try frame.session.opaqueResult(
          of: name, values, as: traits.contains(.set) ? .boolean : type.kind)
      }
      let result = try body(Builtin.Arguments(values, kinds: kinds, in: frame.session))
      if let logged, let log = frame.session.log {
        log.note(logged, result.isTrue, comparing: values[0], values[1])
      }
      if case .text(let text) = result { _ = try Builtin.limited(text.utf8.count) }
      if case .list(let elements) = result { _ = try Builtin.limited(elements.count) }
      return result
    }
    if let pair = overload.builtin.pair {
      evaluate = Self.evaluation(of: pair, name, arguments, type.kind, logged)
    }
    if traits.contains(.volatile) { volatileCalls += 1 }
    if !traits.isDisjoint(with: [.stable, .volatile]) { unsteadyCalls += 1 }
    if traits.contains(.volatile) || traits.contains(.stable) && given.isEmpty {
      isImmutable = false
    }
    var bound =
      traits.isDisjoint(with: [.stable, .volatile, .set])
      ? try folding(type, arguments, evaluate) : BoundExpression(type, evaluate)
    (bound.isSet, cost) = (traits.contains(.set), cost + (bound.constant == nil ? 1 : 0))
    guard given.count == 2, ["=", "<", "<=", ">", ">="].contains(name) else { return bound }
    for (own, other) in [(0, 1), (1, 0)] {
      let value: BoundExpression.Evaluation = arguments[other].evaluate
      let found: Equality? = Equality(given[own], comparedAs: kinds[own], from: [given[other]]) {
        [try value($0)]
      }
      guard var limit = found else { continue }
      limit.value = value
      if name == "=" {
        bound.equalities.append(limit)
      } else {
        bound.bounds.append(ColumnBound(limit: limit, isLower: name.hasPrefix(">") == (own == 0)))
      }
    }
    guard name == "=" else { return bound }
    bound.joinKeys = JoinKey.all(of: given, as: arguments)
    return bound
  }

  /// The same as a call of any other function, without its allocations.
  private static func evaluation(
    of pair: @escaping Builtin.Pair, _ name: String, _ operands: [BoundExpression],
    _ kind: SQLType.Kind, _ logged: Condition?
  ) -> BoundExpression.Evaluation {
    let (first, second) = (operands[0].evaluate, operands[1].evaluate)
    return { frame in
      let (left, right): (SQLValue, SQLValue) = (try first(frame), try second(frame))
      if left.isNull || right.isNull { return .null }
      if left.isOpaque || right.isOpaque {
        return try frame.session.opaqueResult(of: name, [left, right], as: kind)
      }
      let result: SQLValue = try pair(left, right)
      if let logged { frame.session.log?.note(logged, result.isTrue, comparing: left, right) }
      return result
    }
  }
}
