// Conversions between types, and the limits that type modifiers set.

import SQLSyntax

/// The places where a cast can happen. Each allows the casts of those before it.
package enum CastContext: Comparable, Sendable { case implicit, assignment, explicit }

extension SQLType.Kind {
  private static let numbers: [SQLType.Kind] = [
    .smallint, .integer, .bigint, .numeric, .real, .double,
  ]

  /// Whether PostgreSQL has a cast to another type.
  package func converts(to target: SQLType.Kind, in context: CastContext = .implicit) -> Bool {
    self == target || leastContext(to: target).map { $0 <= context } == true
  }

  private func leastContext(to target: SQLType.Kind) -> CastContext? {
    if category == .number, target.category == .number {
      return Self.numbers.first { $0 == self || $0 == target } == self ? .implicit : .assignment
    }
    switch (self, target) {
    case (.uncomputed, _), (.unknown, .opaque), (.unknown, .array(.opaque)): return .implicit
    case (.record, _), (_, .record): return nil
    case _ where isOpaque || target.isOpaque:
      return isString || !target.isOpaque && !target.isString ? .explicit : .assignment
    case (.unknown, _), (.date, .timestamp), (.date, .timestamptz), (.timestamp, .timestamptz),
      (.cidr, .inet):
      return .implicit
    case (.timestamptz, .timestamp), (.timestamp, .date), (.timestamptz, .date),
      (.timestamp, .time),
      (.timestamptz, .time), (.json, .jsonb), (.jsonb, .json), (.inet, .cidr), (.citext, .char),
      (_, .citext):
      return .assignment
    case (.integer, .boolean), (.boolean, .integer), (.jsonb, .boolean): return .explicit
    case (.jsonb, _) where target.category == .number: return .explicit
    case (.array(let element), .array(let other)): return element.leastContext(to: other)
    default:
      return target.isString ? (isString ? .implicit : .assignment) : isString ? .explicit : nil
    }
  }

  /// Casts a value to this type. The cast must exist.
  package func converted(_ value: SQLValue, from source: SQLType.Kind) throws -> SQLValue {
    if value.isNull || source == self || value.isOpaque { return value }
    switch (source, self) {
    case (.opaque, .opaque): return value
    case (.opaque, _),
      (_, .opaque) where source != .unknown && !source.isString:
      return SQLValue(opaqueResultOf: description, [value])
    case (.array(let element), .array(let own)):
      return .list(try value.list.map { try own.converted($0, from: element) })
    case (.char, _) where isString: return try self.value(from: value.trimmed)
    case (.inet, _) where isString:
      return try self.value(from: NetworkAddress(value).text(showsFullLength: true))
    case (.inet, .cidr): return NetworkAddress(value).network.value
    case (.boolean, _) where isString: return try self.value(from: "\(value.isTrue)")
    case (.boolean, _): return .integer(value.isTrue ? 1 : 0)
    case (.integer, .boolean): return .boolean(value.integer != 0)
    case _ where source.category == .time && category == .time && value.isInfinite:
      return self == .time ? .null : value
    case (.date, .timestamp), (.date, .timestamptz):
      return .integer(value.integer * Microseconds.day)
    case (.timestamp, .timestamptz), (.timestamptz, .timestamp), (.cidr, .inet): return value
    case (.timestamp, .date), (.timestamptz, .date):
      return .integer(floorDivide(value.integer, Microseconds.day))
    case (.timestamp, .time), (.timestamptz, .time): return .integer(CivilTime(value.integer).time)
    case (.jsonb, _) where self == .boolean || category == .number:
      switch value.document {
      case .null: return .null
      case .boolean(let truth) where self == .boolean: return .boolean(truth)
      case .number(let number) where self != .boolean:
        return try converted(.numeric(number), from: .numeric)
      case let other: throw SQLFailure("cannot cast jsonb \(other.typeName) to type \(self)")
      }
    case _ where source.category == .number && category == .number:
      return try number(value, from: source)
    default: return try self.value(from: source.text(of: value))
    }
  }

  private func number(_ value: SQLValue, from source: SQLType.Kind) throws -> SQLValue {
    switch (value, self) {
    case (.integer(let whole), .numeric): return .numeric(ExactNumber(whole))
    case (.integer(let whole), .real): return .float(Double(Float(whole)))
    case (.integer(let whole), .double): return .float(Double(whole))
    case (.float(let float), .numeric):
      return .numeric(ExactNumber(float, significantDigits: source == .real ? 6 : 15))
    case (.float(let float), .real), (.float(let float), .double):
      return try checked(float, canBeZero: float == 0)
    case (.float(let float), _): return try checked(Int64(exactly: float.rounded(.toNearestOrEven)))
    case (.numeric(let exact), .real), (.numeric(let exact), .double):
      let text = exact.description
      let float = self == .real ? Float(text).map(Double.init) : Double(text)
      return try checked(float ?? .infinity, canBeZero: exact.sign == 0)
    case (.numeric(let exact), _): return try checked(exact.rounded(to: 0).unscaled)
    default: return try checked(value.integer)
    }
  }

  /// Returns an integer of this type. Nil stands for an overflow.
  package func checked(_ value: Int64?) throws -> SQLValue {
    guard let value, range?.contains(value) == true else { throw SQLFailure.outOfRange(self) }
    return .integer(value)
  }

  /// Returns a float of this type.
  func checked(_ value: Double, canBeZero: Bool = true) throws -> SQLValue {
    let result = self == .real ? Double(Float(value)) : value
    guard result.isFinite, canBeZero || result != 0 else { throw SQLFailure.outOfRange(self) }
    return .float(result)
  }
}

extension SQLType {
  /// Rounds or pads a value as the modifiers demand.
  ///
  /// - Parameter truncates: Whether text that is too long is cut off, as in an explicit cast.
  package func fitted(_ value: SQLValue, truncates: Bool = false) throws -> SQLValue {
    guard let precision, !value.isNull, !value.isOpaque else { return value }
    if let element {
      return .list(try value.list.map { try element.fitted($0, truncates: truncates) })
    }
    switch kind {
    case .numeric:
      let rounded = value.numeric.rounded(to: scale)
      guard rounded.fits(precision: precision) else { throw SQLFailure("numeric field overflow") }
      return .numeric(rounded)
    case .varchar where value.text.utf8.count <= precision: return value
    case .varchar, .char:
      let scalars = value.text.unicodeScalars
      guard truncates || scalars.dropFirst(precision).allSatisfy({ $0 == " " }) else {
        throw SQLFailure("value too long for type \(self)")
      }
      let text = String(scalars.prefix(precision))
      return kind == .varchar
        ? .text(text)
        : .padded(text + String(repeating: " ", count: max(0, precision - scalars.count)))
    case _ where value.isInfinite: return value
    default:
      let unit = (precision..<6).reduce(Int128(1)) { unit, _ in unit * 10 }
      func round(_ time: Int128) -> Int128 { (abs(time) + unit / 2) / unit * unit * time.signum() }
      if case .interval(let span) = value {
        let time = Int128(span.time)
        return .interval(try span.adding(TimeSpan(time: round(time) - time)))
      }
      // PostgreSQL rounds halves away from its epoch, which is the year 2000.
      let epoch = Int128(kind == .time ? 0 : 10_957 * Microseconds.day)
      return .integer(
        try CivilTime.checked(timestamp: round(Int128(value.integer) - epoch) + epoch))
    }
  }
}
