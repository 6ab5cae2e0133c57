// Names and values as SQL text.

import Histories

extension String {
  /// The text in a range of its UTF-8 bytes.
  package subscript(bytes range: Range<Int>) -> String {
    String(decoding: utf8.dropFirst(range.lowerBound).prefix(range.count), as: UTF8.self)
  }

  /// This name as a quoted SQL identifier.
  package var quotedName: String { Escape.sqlName(self) }
}

extension Datum {
  /// This value as a SQL literal.
  package var literal: String {
    switch self {
    case .null: "NULL"
    case .text(let text) where !text.utf8.contains(UInt8(ascii: "'")): "'" + text + "'"
    case .text(let text):
      "'" + text.unicodeScalars.map { $0 == "'" ? "''" : String($0) }.joined() + "'"
    case .real(let real) where real.isInfinite: real < 0 ? "-9e999" : "9e999"
    case .integer, .real, .blob: description
    }
  }
}
