// Converts the text of a cell for a column in SQLite's dialect.
//
// SQLite stores any text in any column. A sum would then count "1,200" as 1, and a comparison
// would find "true" greater than every number.

import Histories
import SQLSyntax
import Simulation

/// The values that a column's declared type accepts.
struct ColumnReader {
  enum Kind { case boolean, integer, decimal, float, date, blob, text }

  private static let truths: [String: Int64] = [
    "true": 1, "t": 1, "yes": 1, "y": 1, "on": 1, "false": 0, "f": 0, "no": 0, "n": 0, "off": 0,
  ]
  /// A double has this many exact decimal digits.
  static let mostDigits: Int = 15

  let column: SQLTable.Column
  let kind: Kind

  init(_ column: SQLTable.Column) {
    self.column = column
    let name: Substring = column.type.prefix { $0.isLetter }
    kind =
      switch name {
      case "BOOL", "BOOLEAN", "BIT": .boolean
      case "NUMERIC", "DECIMAL", "DEC", "NUMBER", "MONEY": .decimal
      case "DATE", "DATETIME", "TIMESTAMP", "TIMESTAMPTZ": .date
      case "BLOB", "BYTEA": .blob
      case "SERIAL", "BIGSERIAL": .integer
      case _ where name == "INTERVAL" || name.hasSuffix("POINT"): .text
      default: column.affinity == .integer ? .integer : column.affinity == .real ? .float : .text
      }
  }

  var isNumber: Bool { [.boolean, .integer, .decimal, .float].contains(kind) }

  /// - Throws: `SQLFailure` without a position, if the type has no such value.
  func value(of text: String) throws -> Datum {
    if kind == .text || kind == .blob { return .text(text) }
    let word: String = text.trimmingSpaces
    if kind != .date, let whole = Int64(word) { return .integer(whole) }
    let real: Double? = Self.number(word)
    func refusal(_ expected: String) -> SQLFailure {
      SQLFailure("expected \(expected), found \"\(text.cut(to: 60))\"")
    }
    switch kind {
    case .boolean, .integer:
      if let truth = Self.truths[word.lowercased()], kind == .boolean || word.count > 3 {
        return .integer(truth)
      }
      // The point in 1.000 can separate thousands.
      guard let real, abs(real) < 1e15, let whole = Int64(exactly: real), !word.hasSuffix(".000")
      else { throw refusal(kind == .boolean ? "true or false" : "an integer of up to 64 bits") }
      return .integer(whole)
    case .decimal, .float:
      guard let real else { throw refusal("a number") }
      return Int64(Self.withoutTrailingZeros(word)).map(Datum.integer) ?? rounded(real, word)
    case .date:
      let bytes: [UInt8] = Array(word.utf8.prefix(8))
      // SQLite counts Julian days or seconds. A spreadsheet counts days since 1900.
      guard
        real.map({ $0 == 0 || $0 > 1e6 }) == true
          || bytes.count == 8 && bytes[4] == 45 && bytes[7] == 45
      else {
        throw refusal("a date such as 2026-03-01")
      }
      return .text(word)
    case .text, .blob: return .text(text)
    }
  }

  /// Whether a number that `value` accepts is exact on its server, and loses digits as a double.
  func losesDigits(of text: String) -> Bool {
    guard kind == .decimal, text.utf8.count > Self.mostDigits else { return false }
    let word: Substring = Self.withoutTrailingZeros(text.trimmingSpaces)
    let parts: [Substring] = word.split(separator: ".", omittingEmptySubsequences: false)
    let digits = (parts[0] + parts.dropFirst().joined().prefix(column.scale ?? .max))
      .filter(\.isNumber).drop { $0 == "0" }
    return Int64(word) == nil && digits.count > Self.mostDigits
  }

  private static func number(_ word: String) -> Double? {
    guard word.utf8.allSatisfy("0123456789.eE+-".utf8.contains) else { return nil }
    return Double(word).flatMap { $0.isFinite ? $0 : nil }
  }

  private static func withoutTrailingZeros(_ word: String) -> Substring {
    guard word.contains("."), !word.contains(where: \.isLetter) else { return word[...] }
    var rest: Substring = word[...]
    while rest.last == "0" { rest.removeLast() }
    return rest.last == "." ? rest.dropLast() : rest
  }

  /// Rounds by the decimal digits, because the double that is nearest to 1.005 is below it.
  private func rounded(_ real: Double, _ word: String) -> Datum {
    guard !word.contains(where: \.isLetter) else { return column.rounded(.real(real)) }
    let extra: Substring = word.drop { $0 != "." }.dropFirst(1 + (column.scale ?? word.count))
    guard let scale = column.scale, let next = extra.first else { return .real(real) }
    let unit: Double = Double("\(real < 0 ? "-" : "")1e-\(scale)") ?? 0
    let truncated: Double = Double(word.dropLast(extra.count)) ?? 0
    return column.rounded(.real(truncated + (next >= "5" ? unit : 0)))
  }
}

extension [UInt8] {
  /// Decodes hexadecimal digits. An odd number of them has an implied leading zero.
  init?(hexadecimal text: some StringProtocol) {
    let digits: [Int] = text.compactMap(\.hexDigitValue)
    guard digits.count == text.utf8.count else { return nil }
    let even: [Int] = digits.count % 2 == 0 ? digits : [0] + digits
    self = stride(from: 0, to: even.count, by: 2).map { UInt8(even[$0] * 16 + even[$0 + 1]) }
  }
}
