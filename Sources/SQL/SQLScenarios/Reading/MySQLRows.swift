// Separates the rows of a MySQL dump from its schema, and writes them in SQLite's dialect, in which such a scenario runs.

import Relational
import SQLSyntax

/// The two parts of a MySQL file. Each statement stays on its line.
struct MySQLRows {
  /// `load` is among them so that SQLite refuses it.
  private static let verbs: Set<String> = ["insert", "replace", "update", "delete", "load"]

  /// The text without the statements that change rows.
  private(set) var schema: String = ""
  /// Those statements, for SQLite.
  private(set) var rows: String = ""
  private(set) var isEmpty: Bool = true

  /// - Throws: If the text has a trigger that its rows would fire here, but did not fire in MySQL.
  init(_ text: String) throws(SQLError) {
    let bytes = Array(text.utf8)
    var splitter = StatementSplitter(bytes, dialect: .mysql)
    var done: Int = 0
    func lineFeeds(_ range: Range<Int>) -> String {
      String(repeating: "\n", count: bytes[range].count { $0 == 10 })
    }
    do {
      while let statement = try splitter.next() {
        let (tokens, range) = (statement.tokens, statement.range)
        if !isEmpty, tokens[0].key == "create",
          tokens.prefix(8).contains(where: { $0.key == "trigger" })
        {
          throw SQLFailure(
            "rows cannot load from a file that creates a trigger after them", at: range.lowerBound)
        }
        guard Self.verbs.contains(tokens[0].key) else { continue }
        schema += String(decoding: bytes[done..<range.lowerBound], as: UTF8.self) + lineFeeds(range)
        for (index, token) in tokens.enumerated() {
          rows +=
            lineFeeds(done..<token.range.upperBound) + " " + Self.text(at: index, in: tokens, bytes)
          done = token.range.upperBound
        }
        rows += ";"
        isEmpty = false
      }
    } catch { throw SQLError(error, in: text) }
    schema += String(decoding: bytes[done...], as: UTF8.self)
  }

  /// Whether a file of rows for a MySQL schema is MySQL's too. Otherwise it is SQLite's.
  static func recognizes(_ text: String) -> Bool {
    SQLDialect.detect(text) == .mysql || text.prefix(4_000).lowercased().contains("into `")
  }

  private static func text(at index: Int, in tokens: [Lexeme], _ bytes: [UInt8]) -> String {
    let (token, next) = (tokens[index], tokens.dropFirst(index + 1).first)
    // The table's name loses its database.
    let isName: Bool = tokens[..<index].suffix(2).contains { $0.key == "into" }
    if isName, token.key == "." || next?.key == "." { return "" }
    switch token.kind {
    case .string where token.text.utf8.contains { $0 < 32 }:
      let digits = token.text.utf8.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }
      return "CAST(x'\(digits.joined())' AS TEXT)"
    case .string: return RowFiles.quoted(token.text, "'")
    case .quotedName: return RowFiles.quoted(token.text, "\"")
    case .blob: return "x'\(token.text)'"
    case .number: return token.text
    // A character set can precede a string, as in `_utf8mb4'a'`.
    case .word where token.text.hasPrefix("_utf8") && next?.kind == .string: return ""
    case .word where index == 1 && token.key == "ignore": return "OR IGNORE"
    case .word where token.key == "value" && next?.key == "(": return "VALUES"
    default: return String(decoding: bytes[token.range], as: UTF8.self)
    }
  }
}
