// Numbers with a fraction or an exponent. They are compared as values, so equal numbers must have one text: 7.50 and
// 75e-1 are 7.5, and 7.0 is the integer 7, as many tools write it. No Double on the way: it would make numbers equal
// that differ in their last digit.

extension DataValue.Kind {
  /// The number that a text like "-7.50e3M" is; the text itself if it is none.
  package init(decimal text: String) {
    self = DataValue.Kind.number(text) ?? .decimal(text)
  }

  private static func number(_ text: String) -> DataValue.Kind? {
    var rest = Substring(text)
    let isNegative = rest.first == "-"
    if isNegative || rest.first == "+" { rest.removeFirst() }
    // Clojure's mark of exact decimals.
    if rest.last == "M" { rest.removeLast() }
    let parts = rest.split(omittingEmptySubsequences: false) { $0 == "e" || $0 == "E" }
    let mantissa = parts[0].split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count <= 2, mantissa.count <= 2,
      var exponent = parts.count == 2 ? Int32(parts[1]).map(Int.init) : 0
    else { return nil }
    var digits = mantissa.joined()
    guard !digits.isEmpty, digits.utf8.allSatisfy({ $0 &- 0x30 < 10 }) else { return nil }
    exponent -= mantissa.count == 2 ? mantissa[1].count : 0
    while digits.last == "0" {
      digits.removeLast()
      exponent += 1
    }
    digits = String(digits.drop { $0 == "0" })
    guard !digits.isEmpty else { return .integer(0) }
    let sign = isNegative ? "-" : ""
    if exponent >= 0, exponent < 19,
      let integer = Int64(sign + digits + String(repeating: "0", count: exponent))
    {
      return .integer(integer)
    }
    // Where the point is among the digits.
    let point = digits.count + exponent
    let text: String
    if exponent >= 0 || point < -5 {
      let fraction = digits.count > 1 ? ".\(digits.dropFirst())" : ""
      text = "\(digits.prefix(1))\(fraction)e\(point - 1)"
    } else if point > 0 {
      text = "\(digits.prefix(point)).\(digits.dropFirst(point))"
    } else {
      text = "0." + String(repeating: "0", count: -point) + digits
    }
    return .decimal(sign + text)
  }
}
