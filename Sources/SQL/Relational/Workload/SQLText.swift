// Names and values as SQL text.

import Histories
import SQLSyntax

extension String {
  /// The text in a range of its UTF-8 bytes.
  package subscript(bytes range: Range<Int>) -> String {
    String(decoding: utf8.dropFirst(range.lowerBound).prefix(range.count), as: UTF8.self)
  }
}

extension Datum {
  /// This value as a SQL literal.
  package var literal: String {
    switch self {
    case .null: "NULL"
    case .text(let text): text.sqlString
    case .real(let real) where real.isInfinite: real < 0 ? "-9e999" : "9e999"
    case .integer, .real, .blob: description
    }
  }
}
