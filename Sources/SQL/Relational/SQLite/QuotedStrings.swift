// SQLite takes a name in double quotes for a string if no column has that name. A misspelt column then gives no error.

import Histories
import SQLSyntax
import Simulation
import Storage

extension GuardedStatement {
  /// Returns the double-quoted texts that SQLite reads as strings.
  ///
  /// - Throws: `SQLiteError` if one of them is nearly the name of a column in a table that the statement names.
  static func quotedStrings(in sql: String, _ tables: [SQLTable], on connection: Connection) throws
    -> [String]
  {
    let (bytes, tokens) = (Array(sql.utf8), Lexeme.all(in: sql, dialect: .sqlite))
    let quoted: [Lexeme] = tokens.filter {
      bytes[$0.range.lowerBound] == UInt8(ascii: "\"") && !$0.text.contains(where: "\"`".contains)
    }
    // Text in backticks is always a name.
    func areNames(_ tokens: [Lexeme]) -> Bool {
      var bytes = bytes
      for token in tokens {
        bytes[token.range.lowerBound] = UInt8(ascii: "`")
        bytes[token.range.upperBound - 1] = UInt8(ascii: "`")
      }
      return (try? connection.prepare(String(decoding: bytes, as: UTF8.self))) != nil
    }
    guard !quoted.isEmpty, !areNames(quoted) else { return [] }
    let strings: [Lexeme] = quoted.filter { !areNames([$0]) }
    let columns: [String] = tokens.filter(\.isName).compactMap { tables.table(named: $0.text) }
      .flatMap { tables[$0].declaredColumns.map(\.name) }
    for string in strings {
      guard let column = columns.first(where: { isMisspelling(string.text, of: $0) }) else {
        continue
      }
      throw SQLiteError(
        refusing:
          "no such column: \(string.text); did you mean \(column)? For a string, use single quotes",
        at: string.range.lowerBound)
    }
    return strings.map(\.text)
  }

  private static func isMisspelling(_ text: String, of column: String) -> Bool {
    let length: Int = max(text.count, column.count)
    let distance: Int = editDistance(text.lowercased(), column.lowercased())
    return length > 2 && (1...(length < 8 ? 1 : 2)).contains(distance)
  }
}
