// Users' text as a literal block of YAML.

extension Escape {
  /// A literal block, or a quoted scalar if a block cannot hold the text. It has no final line feed.
  package static func yamlBlock(_ text: String, indent: Int) -> String {
    guard text.fitsYAMLBlock else { return json(text) }
    return "|\n" + text.indentingLines(by: indent)
  }
}

extension String {
  /// Whether a literal block can hold the text unchanged, also when it is printed to a terminal. YAML would take leading spaces
  /// for indentation.
  package var fitsYAMLBlock: Bool {
    unicodeScalars.first { $0 != "\n" }?.properties.isWhitespace == false
      && !unicodeScalars.contains { $0 == "\r" || $0 == "\u{feff}" }
      && Escape.terminal(self, keepsLines: true) == self
  }

  /// The text with spaces before each line that is not empty, and without the line feed of its last line.
  package func indentingLines(by count: Int) -> String {
    var bytes: [UInt8] = []
    for byte in utf8 {
      if byte != 10, bytes.last ?? 10 == 10 { bytes += repeatElement(32, count: count) }
      bytes.append(byte)
    }
    return String(decoding: bytes.dropLast(bytes.last == 10 ? 1 : 0), as: UTF8.self)
  }
}
