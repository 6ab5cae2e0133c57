// Splits SQL in PostgreSQL's dialect into the texts that a server gets.

import SQLSyntax

/// One statement as the user wrote it, without psql's commands.
struct OriginalStatement: Sendable {
  let kind: Syntax.Statement.Kind
  /// Its first byte in the source text.
  let offset: Int
  private let bytes: [UInt8]
  private let parameters: [Lexeme]

  static func all(in text: String) throws -> [OriginalStatement] {
    let source = [UInt8](text.utf8)
    var (parser, all): (SQLParser, [OriginalStatement]) = (SQLParser(source), [])
    while let statement = try parser.next() {
      all.append(
        OriginalStatement(
          kind: statement.kind, offset: statement.range.lowerBound,
          bytes: blankingPsqlCommands(in: Array(source[statement.range])),
          parameters: statement.parameters))
    }
    return all
  }

  /// The names of the parameters that it uses.
  var parameterNames: [String] { parameters.map(\.text) }

  /// Returns its text, in which each `:name` is replaced by the SQL that `values` has for it.
  func text(_ values: [String: String] = [:]) -> String {
    var text: [UInt8] = bytes
    for parameter in parameters.reversed() {
      guard let value = values[parameter.text] else { continue }
      text.replaceSubrange(
        parameter.range.lowerBound - offset..<parameter.range.upperBound - offset, with: value.utf8)
    }
    return String(decoding: text, as: UTF8.self)
  }

  /// The parser also skips a command in the middle of a statement. A backslash begins a command unless it is in a string, a name or a
  /// comment, which is the case if the parser does not object to an unknown command in its place.
  private static func blankingPsqlCommands(in statement: [UInt8]) -> [UInt8] {
    var bytes: [UInt8] = statement
    for start in bytes.indices where bytes[start] == UInt8(ascii: "\\") {
      let line: ArraySlice<UInt8> = bytes[start...].prefix { $0 != UInt8(ascii: "\n") }
      guard
        ["\\restrict", "\\unrestrict", "\\connect"].contains(where: { line.starts(with: $0.utf8) })
      else { continue }
      var parser = SQLParser(Array(bytes[...start]) + [UInt8(ascii: "?")])
      do { _ = try parser.next() } catch {
        guard (error as? SQLFailure)?.offset == start else { continue }
        bytes.replaceSubrange(line.indices, with: line.map { _ in UInt8(ascii: " ") })
      }
    }
    return bytes
  }
}
