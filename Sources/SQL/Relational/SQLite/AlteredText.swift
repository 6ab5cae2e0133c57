// The texts of a SQLite database file that SQL in UTF-8 cannot restore. A scenario holds the file as
// SQL, so a comment there names each such column, and the loader makes it a gap.

import Histories
import Simulation

/// A column whose texts differ from those of the file.
struct AlteredText {
  enum Change: String {
    /// Its invalid bytes are replaced.
    case repaired
    /// It sorts by its UTF-8 bytes, and the file's texts by their UTF-16 bytes.
    case reordered
  }

  private static let prefix: String = "-- splitbrain-altered "

  let table: String
  let column: String
  let change: Change

  var subject: String {
    "a text in \(table).\(column) is \(change == .repaired ? "not valid UTF-8" : "in UTF-16")"
  }

  /// A line of SQL. The names are hexadecimal, because they can contain anything.
  var comment: String {
    let names: [String] = [table, column].map {
      $0.utf8.map { String($0, radix: 16) }.joined(separator: ".")
    }
    return "\(Self.prefix)\(change.rawValue) \(names.joined(separator: " "))\n"
  }

  var gap: SQLGap {
    var gap = SQLGap(
      .named("workload"), kind: "value",
      reason: change == .repaired
        ? "Its invalid bytes are replaced. Store it as a blob."
        : "A run compares texts by their UTF-8 bytes, which gives another order.", tables: [table])
    (gap.subject, gap.column) = (subject, column)
    return gap
  }

  /// Returns those that the comments of some SQL name.
  static func all(in sql: String) -> [AlteredText] {
    sql.utf8.split(separator: UInt8(ascii: "\n")).filter { $0.starts(with: prefix.utf8) }.compactMap
    { line in
      let words: [Substring] = String(decoding: line.dropFirst(prefix.utf8.count), as: UTF8.self)
        .split(separator: " ")
      guard words.count == 3, let change = Change(rawValue: String(words[0])) else { return nil }
      let names: [String] = words.dropFirst().map { word in
        String(
          decoding: word.split(separator: ".").compactMap { UInt8($0, radix: 16) }, as: UTF8.self)
      }
      return AlteredText(table: names[0], column: names[1], change: change)
    }
  }
}
