// Quotes names and strings for SQL.

package enum PostgreSQLNames {
  /// The words that cannot be the name of a column or table without quotes.
  package static let reserved: Set<String> = Set(
    """
    all analyse analyze and any array as asc asymmetric authorization binary both case cast check \
    collate collation column concurrently constraint create cross current_catalog current_date \
    current_role current_schema current_time current_timestamp current_user default deferrable desc \
    distinct do else end except false fetch for foreign freeze from full grant group having ilike in \
    initially inner intersect into is isnull join lateral leading left like limit localtime \
    localtimestamp natural not notnull null offset on only or order outer overlaps placing primary \
    references returning right select session_user similar some symmetric table tablesample then to \
    trailing true union unique user using variadic verbose when where window with
    """.split(separator: " ").map(String.init))

  /// Whether PostgreSQL reads a name in the same way without quotes.
  package static func isPlain(_ name: String) -> Bool {
    // These words are not reserved, but start a clause or an expression in some places.
    let special: [String] = [
      "values", "set", "exclude", "time", "timestamp", "interval", "position", "row", "exists",
      "between", "partition", "if",
    ]
    return name.utf8.first.map { $0 &- 97 < 26 } == true
      && name.utf8.allSatisfy { $0 &- 97 < 26 || $0 &- 48 < 10 || $0 == 95 }
      && !reserved.contains(name) && !special.contains(name)
  }
}

extension String {
  /// This name as a quoted SQL identifier.
  package var quotedName: String { quoted(with: "\"") }

  /// This name in SQL, with quotes only if PostgreSQL needs them.
  package var sqlName: String { PostgreSQLNames.isPlain(self) ? self : quotedName }

  /// The same for a name that may have a schema.
  package var sqlPath: String {
    split(separator: ".", maxSplits: 1).map { String($0).sqlName }.joined(separator: ".")
  }

  package var sqlString: String { quoted(with: "'") }

  private func quoted(with mark: Unicode.Scalar) -> String {
    let quote = String(mark)
    guard utf8.contains(UInt8(ascii: mark)) else { return quote + self + quote }
    return quote + unicodeScalars.map { $0 == mark ? quote + quote : String($0) }.joined() + quote
  }
}
