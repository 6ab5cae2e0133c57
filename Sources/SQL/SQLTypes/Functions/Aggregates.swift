// Aggregate functions. Each argument is the list of its values in all rows.

extension Builtin {
  static let aggregates: [Builtin] = extremes + sums + spreads + collections

  private static let extremes: [Builtin] =
    orderedTypes.flatMap { type -> [Builtin] in
      [("min", -1), ("max", 1)].map { name, sign in
        // The last of equal values wins, as 1.0 does against 1.00.
        aggregate("\(name)(\(type)) \(type)", .resumes) { values in
          values.dropFirst().reduce(values[0]) { $0.compare($1).signum() == sign ? $0 : $1 }
        }
      }
    } + [
      aggregate("bool_and(boolean) boolean", .resumes) { .boolean($0.allSatisfy(\.isTrue)) },
      aggregate("every(boolean) boolean", .resumes) { .boolean($0.allSatisfy(\.isTrue)) },
      aggregate("bool_or(boolean) boolean", .resumes) { .boolean($0.contains(where: \.isTrue)) },
    ]

  private static let sums: [Builtin] =
    ["smallint", "integer", "bigint", "numeric"].map { type in
      aggregate("avg(\(type)) numeric") {
        .numeric(try exactSum($0).divided(by: ExactNumber(Int64($0.count))))
      }
    } + [
      Builtin("count(any) bigint", .aggregate) { .integer(Int64($0[0].list.count)) },
      aggregate("sum(smallint) bigint", .resumes) { .integer($0.reduce(0) { $0 + $1.integer }) },
      aggregate("sum(integer) bigint", .resumes) { .integer($0.reduce(0) { $0 + $1.integer }) },
      aggregate("sum(bigint) numeric", .resumes) { .numeric(exactSum($0)) },
      aggregate("sum(numeric) numeric", .resumes) { .numeric(exactSum($0)) },
      aggregate("sum(real) real", .resumes) { try floatSum($0, .real) },
      aggregate("sum(double) double", .resumes) { try floatSum($0, .double) },
      aggregate("sum(interval) interval", .resumes) { .interval(try intervalSum($0)) },
      aggregate("avg(double) double") {
        .float(try floatSum($0, .double).float / Double($0.count))
      },
      aggregate("avg(interval) interval") { values in
        .interval(try intervalSum(values).scaled { $0 / Double(values.count) })
      },
    ]

  private static let spreads: [Builtin] =
    ["variance", "var_samp", "var_pop", "stddev", "stddev_samp", "stddev_pop"].flatMap {
      name -> [Builtin] in
      let (isRoot, lost): (Bool, Int) = (name.hasPrefix("stddev"), name.hasSuffix("pop") ? 0 : 1)
      let exact: [Builtin] = ["smallint", "integer", "bigint", "numeric"].map { type in
        aggregate("\(name)(\(type)) numeric") {
          guard $0.count > lost else { return .null }
          let variance: ExactNumber = try exactVariance($0, degrees: $0.count - lost)
          return .numeric(isRoot ? variance.squareRoot : variance)
        }
      }
      let float: Builtin = aggregate("\(name)(double) double") {
        guard $0.count > lost else { return .null }
        let variance: Double = squaredDeviations($0) / Double($0.count - lost)
        return try SQLType.Kind.double.checked(isRoot ? variance.squareRoot() : variance)
      }
      return exact + [float]
    }

  private static let collections: [Builtin] = [
    Builtin("array_agg(E) E[]", [.aggregate, .takesNull]) { $0[0].list.isEmpty ? .null : $0[0] },
    Builtin("string_agg(text, text) text", .aggregate) {
      guard let first = $0[0].list.first else { return .null }
      return .text(
        first.text + zip($0[0].list, $0[1].list).dropFirst().map { $1.text + $0.text }.joined())
    },
    Builtin("jsonb_agg(any) jsonb", [.aggregate, .takesNull]) {
      $0[0].list.isEmpty ? .null : try nested(JSONDocument($0[0], .array($0.kinds[0])))
    },
    Builtin("jsonb_object_agg(any, any) jsonb", [.aggregate, .takesNull]) { all in
      let members = try zip(all[0].list, all[1].list).map {
        try JSONDocument.member($0, $1, kinds: all.kinds[...])
      }
      return members.isEmpty ? .null : try nested(JSONDocument(members: members))
    },
  ]

  /// Creates an aggregate of one argument that is NULL without rows.
  private static func aggregate(
    _ signature: String, _ traits: Traits = [],
    _ body: @escaping @Sendable ([SQLValue]) throws -> SQLValue
  ) -> Builtin {
    Builtin(signature, [.aggregate, traits]) { $0[0].list.isEmpty ? .null : try body($0[0].list) }
  }

  private static func exactSum(_ values: [SQLValue]) -> ExactNumber {
    values.reduce(.zero) { sum, value in
      if case .integer(let whole) = value {
        sum.adding(ExactNumber(whole))
      } else {
        sum.adding(value.numeric)
      }
    }
  }

  private static func exactVariance(_ values: [SQLValue], degrees: Int) throws -> ExactNumber {
    let (count, sum): (ExactNumber, ExactNumber) = (
      ExactNumber(Int64(values.count)), exactSum(values)
    )
    let squares: ExactNumber = try values.map { exactSum([$0]) }.reduce(.zero) {
      $0.adding(try $1.multiplied(by: $1))
    }
    let spread: ExactNumber = try count.multiplied(by: squares).adding(
      sum.multiplied(by: sum).negated)
    return spread.sign == 0
      ? .zero : try spread.divided(by: ExactNumber(Int64(values.count * degrees)))
  }

  /// The algorithm of Youngs and Cramer, which rounds as PostgreSQL does.
  private static func squaredDeviations(_ values: [SQLValue]) -> Double {
    var (count, sum, squares): (Double, Double, Double) = (1, values[0].float, 0)
    for value in values.dropFirst() {
      (count, sum) = (count + 1, sum + value.float)
      let deviation: Double = value.float * count - sum
      squares += deviation * deviation / (count * (count - 1))
    }
    return squares
  }

  private static func floatSum(_ values: [SQLValue], _ kind: SQLType.Kind) throws -> SQLValue {
    try values.dropFirst().reduce(values[0]) { try kind.checked($0.float + $1.float) }
  }

  private static func intervalSum(_ values: [SQLValue]) throws -> TimeSpan {
    try values.reduce(TimeSpan()) { try $0.adding($1.interval) }
  }
}
