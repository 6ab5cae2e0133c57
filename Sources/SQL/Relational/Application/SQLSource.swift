// SQL that a user wrote, and errors that point into it.

import Histories
import SQLSyntax
import Simulation

/// An error at a line and column of some SQL, both counted from 1.
package struct SQLError: Error, Sendable {
  package let line: Int
  package let column: Int
  package let message: String
  package var cause: Problem.Cause?

  package init(line: Int = 1, column: Int = 1, _ message: String) {
    (self.line, self.column, self.message) = (line, column, message)
  }

  /// An error at a byte of `sql`.
  package init(at offset: Int, in sql: String, _ message: String) {
    var lines = SourceLines(Array(sql.utf8))
    let (line, column) = lines.position(of: offset)
    self.init(line: line, column: column, message)
  }
}

/// The SQL of a setting.
package struct SQLSource: Sendable {
  package let text: String
  /// The file that it was read from, or nil if the scenario has the SQL itself.
  package let file: String?
  package let mark: Mark
  /// The steps of a script that it is made of. Empty for any other SQL.
  private(set) var parts: [SQLSource] = []
  private static let separator: String = "\n;\n"

  /// The steps of one transaction.
  package init(joining parts: [SQLSource]) {
    self.init(parts.map(\.text).joined(separator: Self.separator), mark: parts[0].mark)
    self.parts = parts
  }

  /// The position of the part that has a byte.
  func part(at offset: Int) -> Int {
    var end: Int = 0
    return parts.firstIndex { part in
      end += part.text.utf8.count + Self.separator.utf8.count
      return offset < end
    } ?? 0
  }

  package init(_ text: String, file: String? = nil, mark: Mark) {
    (self.text, self.file, self.mark) = (text, file, mark)
  }

  package init?(_ setting: Setting, named name: String, _ problems: Problems) {
    guard let text = setting.sqlText(named: name, problems) else { return nil }
    let file: String? =
      if case .scalar(let path, _) = setting["file"]?.content { path } else { nil }
    self.init(text, file: file, mark: setting.mark)
  }

  /// Whether a text is one line that ends in `.sql`, and has none of the signs of a statement.
  package static func looksLikeFileName(_ text: String) -> Bool {
    text.hasSuffix(".sql") && !text.utf8.contains(where: "\n;=*".utf8.contains)
      && !text.contains("-- ")
  }

  /// Reports an error at its position in the SQL file, or else in the scenario.
  package func report(_ error: SQLError, _ problems: Problems) {
    guard file != nil || !Self.looksLikeFileName(text) else {
      return problems.report(
        mark,
        "sql: takes the statements themselves, and no file. In a transaction, pgbench: takes the file of a script"
      )
    }
    var line: Int = error.line
    for part in parts {
      let count: Int = (part.text + Self.separator).utf8.count { $0 == UInt8(ascii: "\n") }
      if line <= count {
        return part.report(SQLError(line: line, column: error.column, error.message), problems)
      }
      line -= count
    }
    let place = origin(ofLine: error.line)
    if let file = place.file {
      problems.report(mark, error.message, origin: "\(file):\(place.line):\(error.column)")
    } else {
      let own = SQLError(line: place.line, column: error.column, error.message)
      problems.report(position(of: own, text: error.line, in: problems.source), error.message)
    }
  }

  /// Returns the file and line of one of its lines, or else the line in a setting.
  func place(ofLine line: Int, in setting: String) -> String {
    let place = origin(ofLine: line)
    return place.file.map { "\($0):\(place.line)" } ?? "\(setting), line \(place.line)"
  }

  /// Returns a comment that ends a line, and says where the following lines come from.
  ///
  /// - Parameter file: An included file, or nil for the SQL that included it.
  package static func originComment(file: String?, line: Int) -> String {
    "\(originPrefix)\(line) \(Escape.terminal(file ?? ""))\n"
  }

  private static let originPrefix: String = " -- splitbrain-line "

  private func origin(ofLine line: Int) -> (file: String?, line: Int) {
    let before = text.utf8.split(separator: 10, omittingEmptySubsequences: false).prefix(line - 1)
    for (distance, bytes) in before.reversed().enumerated() where bytes.contains(UInt8(ascii: "-"))
    {
      guard let found = bytes.firstRange(of: Self.originPrefix.utf8) else { continue }
      let words = bytes[found.upperBound...].split(separator: 32, maxSplits: 1).map {
        String(decoding: $0, as: UTF8.self)
      }
      if let first = words.first.flatMap({ Int32($0) }), first > 0 {
        return (words.count > 1 ? words[1] : file, Int(first) + distance)
      }
    }
    return (file, line)
  }

  /// YAML removes indentation and quotes, so the line of the error is searched for in the scenario's text.
  ///
  /// - Parameter index: The error's line in `text`, which counts the lines of included files too.
  private func position(of error: SQLError, text index: Int, in scenario: [UInt8]) -> Mark {
    let own = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    let lines = scenario.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    guard mark.line > 0, mark.line <= lines.count, index <= own.count else { return mark }
    let isBlock =
      String(decoding: lines[mark.line - 1], as: UTF8.self).unicodeScalars
      .dropFirst(mark.column - 1).first == "|"
    let line = isBlock ? mark.line + error.line : mark.line
    let wanted = own[index - 1]
    guard line <= lines.count, !wanted.isEmpty,
      let found = lines[line - 1].firstRange(of: Array(wanted))
    else { return mark }
    let before = String(decoding: lines[line - 1][..<found.lowerBound], as: UTF8.self)
    return Mark(line: line, column: before.unicodeScalars.count + error.column)
  }
}
