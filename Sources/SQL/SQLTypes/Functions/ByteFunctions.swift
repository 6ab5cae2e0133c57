// Conversions between bytes and text.

import SQLSyntax
import Support

extension Builtin {
  static let encodings: [Builtin] = [
    Builtin("encode(bytea, text) text") {
      .text(try isBase64($0[1]) ? base64($0[0].bytes) : hexadecimal($0[0].bytes))
    },
    Builtin("decode(text, text) bytea") {
      .bytes(
        try isBase64($0[1])
          ? bytes(fromBase64: $0[0].text) : SQLType.Kind.bytes(fromHexadecimal: $0[0].text))
    },
    Builtin("convert_to(text, text) bytea", .stable) {
      try requireUTF8($0[1])
      return .bytes(Array($0[0].text.utf8))
    },
    Builtin("convert_from(bytea, text) text", .stable) {
      try requireUTF8($0[1])
      let text: String = String(decoding: $0[0].bytes, as: UTF8.self)
      guard text.utf8.elementsEqual($0[0].bytes), !text.utf8.contains(0) else {
        throw SQLFailure("invalid byte sequence for encoding \"UTF8\"")
      }
      return .text(text)
    },
    Builtin("sha256(bytea) bytea") { .bytes(SHA256.digest($0[0].bytes)) },
  ]

  private static let base64Digits: [UInt8] = Array(
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

  private static func requireUTF8(_ name: SQLValue) throws {
    guard ["utf8", "utf-8"].contains(name.text.lowercased()) else {
      throw SQLFailure.unsupported("the encoding \(name.text)")
    }
  }

  private static func isBase64(_ format: SQLValue) throws -> Bool {
    guard ["hex", "base64"].contains(format.text.lowercased()) else {
      throw SQLFailure.unsupported("the encoding \(format.text)")
    }
    return format.text.lowercased() == "base64"
  }

  /// A line break follows each 57 bytes.
  private static func base64(_ bytes: [UInt8]) -> String {
    var text: [UInt8] = []
    for start in stride(from: 0, to: bytes.count, by: 3) {
      let group: ArraySlice<UInt8> = bytes[start...].prefix(3)
      let bits: Int = (group + [0, 0]).prefix(3).reduce(0) { $0 << 8 | Int($1) }
      for index in 0..<4 {
        text.append(index > group.count ? 61 : base64Digits[bits >> (18 - 6 * index) & 63])
      }
      if group.endIndex % 57 == 0 { text.append(10) }
    }
    return String(decoding: text, as: UTF8.self)
  }

  private static func bytes(fromBase64 text: String) throws -> [UInt8] {
    let symbols: [UInt8] = text.utf8.filter { ![9, 10, 13, 32].contains($0) }
    let digits: [Int] = symbols.compactMap { base64Digits.firstIndex(of: $0) }
    let padding: Int = symbols.count { $0 == 61 }
    guard symbols.count % 4 == 0, digits.count + padding == symbols.count else {
      throw SQLFailure("invalid base64 data")
    }
    guard padding <= 2, !symbols.dropLast(padding).contains(61) else {
      throw SQLFailure.unsupported("padding inside base64 data")
    }
    return (0..<digits.count * 3 / 4).map { index in
      let (first, skipped): (Int, Int) = (index * 8).quotientAndRemainder(dividingBy: 6)
      return UInt8(truncatingIfNeeded: (digits[first] << 6 | digits[first + 1]) >> (4 - skipped))
    }
  }
}
