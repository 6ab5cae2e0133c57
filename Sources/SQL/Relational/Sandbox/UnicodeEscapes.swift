// The function `unistr()` of SQLite 3.50 and later, whose `.dump` writes control characters with it.

import CSQLite

/// Decodes `\XXXX`, `\uXXXX`, `\+XXXXXX`, `\UXXXXXXXX` and `\\`.
enum UnicodeEscapes {
  private static let backslash: UInt8 = UInt8(ascii: "\\")
  /// The number of digits after each prefix.
  private static let lengths: [UInt8: Int] = [
    UInt8(ascii: "u"): 4, UInt8(ascii: "+"): 6, UInt8(ascii: "U"): 8,
  ]

  static func define(on handle: OpaquePointer) {
    sqlite3_create_function_v2(
      handle, "unistr", 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_INNOCUOUS, nil,
      { context, _, arguments in
        guard let start = sqlite3_value_text(arguments?[0]) else { return }
        let count: Int = Int(sqlite3_value_bytes(arguments?[0]))
        let escaped: [UInt8] = Array(UnsafeBufferPointer(start: start, count: count))
        guard let bytes = UnicodeEscapes.decoded(escaped) else {
          return sqlite3_result_error(context, "invalid Unicode escape", -1)
        }
        let text: [CChar] = bytes.map(CChar.init(truncatingIfNeeded:)) + [0]
        sqlite3_result_text(
          context, text, Int32(bytes.count), unsafeBitCast(-1, to: sqlite3_destructor_type.self))
      }, nil, nil, nil)
  }

  /// Returns nil if an escape is incomplete, or is no character. SQLite would encode a surrogate as invalid UTF-8.
  private static func decoded(_ text: [UInt8]) -> [UInt8]? {
    var (rest, result): (ArraySlice<UInt8>, [UInt8]) = (text[...], [])
    while let byte = rest.popFirst() {
      guard byte == backslash, rest.first != backslash else {
        result.append(byte)
        if byte == backslash { rest.removeFirst() }
        continue
      }
      let prefixed: Int? = rest.first.flatMap { lengths[$0] }
      if prefixed != nil { rest.removeFirst() }
      let length: Int = prefixed ?? 4
      let digits: String = String(decoding: rest.prefix(length), as: UTF8.self)
      guard rest.count >= length, digits.allSatisfy(\.isHexDigit),
        let scalar = UInt32(digits, radix: 16).flatMap({ Unicode.Scalar($0) })
      else { return nil }
      result += String(scalar).utf8
      rest.removeFirst(length)
    }
    return result
  }
}
