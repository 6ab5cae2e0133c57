// Relative weights, as in `mix: {read: 80, write: 20}`. 80% is the weight 80, and 33.3% is the weight 33.3.

/// The weight of one choice among several.
package struct Weight: Sendable {
  package static let largest = 1_000_000
  private static let one = 1_000_000

  /// The weight times a million. Further decimals are dropped.
  package let millionths: Int
  package let isPercentage: Bool

  package init(_ whole: Int) { (millionths, isPercentage) = (whole * Self.one, false) }

  /// Returns nil unless the setting is a number or a percentage from 0 to `largest`.
  package init?(_ setting: Setting) {
    guard case .scalar(let text, _) = setting.content else { return nil }
    isPercentage = text.hasSuffix("%")
    guard let millionths = Self.millionths(isPercentage ? String(text.dropLast()) : text),
      (0...Self.largest * Self.one).contains(millionths),
      // "1.000" is one thousand in much of the world.
      !text.hasSuffix(".000")
    else { return nil }
    self.millionths = millionths
  }

  /// Parses a weight, and reports an invalid one.
  package init?(_ setting: Setting, _ name: String, _ problems: Problems) {
    guard let weight = Weight(setting) else {
      problems.report(
        setting.mark,
        "\(name): expected a weight from 0 to \(Self.largest), such as 80 or 80%, found \(setting.kind)"
      )
      return nil
    }
    self = weight
  }

  private static func millionths(_ number: String) -> Int? {
    if let whole = Quantity.integer(number) {
      return (0...largest).contains(whole) ? whole * one : nil
    }
    // A program that prints 100 / 3 writes more digits than `split` accepts.
    let isDecimal = number.allSatisfy { $0.isNumber || $0 == "." }
    guard
      let (mantissa, scale, unit) = Quantity.split(isDecimal ? String(number.prefix(15)) : number),
      unit.isEmpty, let result = Quantity.scaled(mantissa, scale - 6, 1),
      (result == 0) == (mantissa == 0)
    else { return nil }
    return Int(result)
  }

  /// Returns integers in the same proportion, for random draws. Whole weights are unchanged.
  package static func integers(_ weights: [Weight]) -> [Int] {
    var unit = one
    while weights.contains(where: { $0.millionths % unit != 0 }) { unit /= 10 }
    return weights.map { $0.millionths / unit }
  }
}
