// Splits SQL in PostgreSQL's dialect into the texts that a server gets.

import SQLSyntax

/// One statement as the user wrote it, without psql's commands.
struct OriginalStatement: Sendable {
  let kind: Syntax.Statement.Kind
  /// Its first byte in the source text.
  let offset: Int
  private let bytes: [UInt8]
  private let parameters: [Lexeme]

  /// - Parameters:
  ///   - statement: Its tree.
  ///   - bytes: Its text.
  init(_ statement: Syntax.Statement, bytes: [UInt8]) {
    (kind, offset, parameters) = (statement.kind, statement.range.lowerBound, statement.parameters)
    self.bytes = bytes
  }

  /// A command of psql is a statement of its own, because the dialect refuses one anywhere else.
  static func all(in text: String) throws -> [OriginalStatement] {
    let source = [UInt8](text.utf8)
    var (parser, all): (SQLParser, [OriginalStatement]) = (SQLParser(source), [])
    while let statement = try parser.next() {
      if statement.text.tokens.contains(where: { $0.kind == .command }) { continue }
      all.append(OriginalStatement(statement, bytes: Array(source[statement.range])))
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
}
