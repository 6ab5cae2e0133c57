// Puts the rows of the files that `COPY` names into its SQL, so that a scenario is complete without them.

import Foundation
import Relational
import SQLSyntax

enum RowFiles {
  /// Whether a path names a table of comma- or tab-separated values.
  static func isTable(_ path: String) -> Bool {
    [".csv", ".tsv", ".csv.gz", ".tsv.gz"].contains(where: path.lowercased().hasSuffix)
  }

  /// Replaces each `\copy ... FROM 'FILE'` and `COPY ... FROM 'FILE'` with a `COPY` that has the file's rows.
  ///
  /// - Parameter folder: The base of relative paths. It is empty or ends with a slash.
  static func including(in sql: String, from folder: String) throws(SQLError) -> String {
    let bytes = Array(sql.utf8)
    var splitter = StatementSplitter(bytes, dialect: .postgres)
    var lines = SourceLines(bytes)
    var (result, done): (String, Int) = ("", 0)
    func text(_ range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }
    while let statement = try? splitter.next() {
      let first = statement.tokens[0]
      let isCommand = first.kind == .command && first.text.lowercased() == "\\copy"
      guard isCommand || first.key == "copy" else { continue }
      let end =
        isCommand
        ? bytes[first.offset...].firstIndex(of: 10) ?? bytes.count : statement.range.upperBound
      let rest = first.range.upperBound..<end
      guard let source = source(in: text(rest), isCommand: isCommand) else { continue }
      let path = source.file.hasPrefix("/") ? source.file : folder + source.file
      let rows: String
      do { rows = try SQLFile.read(path, isSQL: false) } catch {
        throw SQLError(at: first.offset, in: sql, "\(path): \(error.message)")
      }
      result += text(done..<first.offset) + copy(source.statement, rows, from: path)
      result += "\n" + SQLSource.originComment(file: nil, line: lines.position(of: end).line)
      done = end
    }
    return done == 0 ? sql : result + text(done..<bytes.count)
  }

  /// Returns the file of a `COPY`, and its clauses with `stdin` in the file's place. Nil if it reads no file.
  private static func source(in clauses: String, isCommand: Bool) -> (
    file: String, statement: String
  )? {
    let bytes = Array(clauses.utf8)
    let tokens = Lexeme.all(in: clauses, dialect: .postgres).prefix {
      $0.kind != .terminator && $0.kind != .end
    }
    guard let from = tokens.firstIndex(where: { $0.key == "from" }), from + 1 < tokens.count,
      let last = tokens.last,
      !tokens[..<from].contains(where: { $0.key == "select" })
    else { return nil }
    let name = tokens[from + 1]
    // psql also takes a path without quotes.
    let isBare =
      isCommand && name.kind != .string && !["stdin", "pstdin", "program"].contains(name.key)
    guard isBare || name.kind == .string else { return nil }
    let range = isBare ? bytes[name.offset...].prefix { $0 > 32 && $0 != 59 }.indices : name.range
    let options = bytes[range.upperBound..<max(range.upperBound, last.range.upperBound)]
    return (
      isBare ? String(decoding: bytes[range], as: UTF8.self) : name.text,
      String(decoding: bytes[..<range.lowerBound] + "stdin".utf8 + options, as: UTF8.self)
    )
  }

  private static func copy(_ clauses: String, _ rows: String, from path: String) -> String {
    let ending = rows.isEmpty || rows.utf8.last == 10 ? "" : "\n"
    return "COPY \(clauses);" + SQLSource.originComment(file: path, line: 1) + rows + ending + "\\."
  }
}
