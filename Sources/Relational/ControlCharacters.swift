// Users' data can contain characters that move a terminal's cursor.

extension String {
  /// The text with its control characters written as escapes, such as `\n`.
  package var withoutControlCharacters: String {
    func isControl(_ scalar: Unicode.Scalar) -> Bool {
      scalar.value < 0x20 || (0x7f...0x9f).contains(scalar.value)
    }
    guard unicodeScalars.contains(where: isControl) else { return self }
    return unicodeScalars.map { isControl($0) ? $0.escaped(asASCII: true) : String($0) }.joined()
  }
}
