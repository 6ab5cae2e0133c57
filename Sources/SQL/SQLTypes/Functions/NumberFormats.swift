// The function `to_char` for numbers.

import SQLSyntax

extension ExactNumber {
  /// Supports `FM`, and then the digits `9` and `0` with commas and one point.
  func formatted(_ format: String) throws -> String {
    var scanner = TextScanner(format)
    let isCompact: Bool = scanner.accept("FM") || scanner.accept("fm")
    let whole: [Character] = Array(scanner.take { $0 == 48 || $0 == 57 || $0 == 44 })
    let hasPoint: Bool = scanner.accept(".")
    let fraction: [Character] = Array(scanner.take { $0 == 48 || $0 == 57 })
    guard scanner.isAtEnd, whole.first ?? "," != ",", whole.last != ",",
      hasPoint != fraction.isEmpty, format.utf8.count < 100
    else { throw SQLFailure.unsupported("the format \"\(format)\" of to_char") }

    let number: ExactNumber = rounded(to: fraction.count)
    let halves: [Substring] = (number.sign < 0 ? number.negated : number).description
      .split(separator: ".")
    var (digits, decimals) = (halves[0], halves.count > 1 ? halves[1] : "")
    let needed: Int = isCompact ? (fraction.lastIndex(of: "0") ?? -1) + 1 : fraction.count
    while decimals.count > needed, decimals.last == "0" { decimals.removeLast() }
    if digits == "0", !decimals.isEmpty { digits = "" }
    // A 0 forces every digit from there on.
    let firstForced: Int = whole.firstIndex(of: "0") ?? whole.count
    var text: [Character] = []
    for position in whole.indices.reversed() where !digits.isEmpty || position >= firstForced {
      text.insert(whole[position] == "," ? "," : digits.popLast() ?? "0", at: 0)
    }
    guard digits.isEmpty else { throw SQLFailure.unsupported("a number that overflows its format") }
    let signed: String = (number.sign < 0 ? "-" : "") + String(text)
    let padding = String(repeating: " ", count: isCompact ? 0 : whole.count + 1 - signed.count)
    return padding + signed + (hasPoint ? "." + decimals : "")
  }
}
