// Names and values as SQL text.

import Histories
import SQLSyntax

extension String {
  /// The text in a range of its UTF-8 bytes.
  package subscript(bytes range: Range<Int>) -> String {
    String(decoding: utf8.dropFirst(range.lowerBound).prefix(range.count), as: UTF8.self)
  }

  /// This name as a quoted SQL identifier.
  package var quotedName: String { Escape.sqlName(self) }

  /// This name in SQL, with quotes only if PostgreSQL needs them.
  package var sqlName: String { SQLParser.isPlainName(self) ? self : quotedName }

  /// The same for a name that may have a schema.
  package var sqlPath: String {
    split(separator: ".", maxSplits: 1).map { String($0).sqlName }.joined(separator: ".")
  }

  package var sqlString: String { Datum.text(self).literal }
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
